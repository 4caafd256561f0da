/**
 * Pure helpers that group members by LXD build and track, and find the newest build with its revision for each
 * architecture.
 */
import { findTrack } from '../../domain/observation/release.ts';
import type { PlannerContext, ReachedMember } from './planner-context.ts';

export interface Build {
  readonly version: string;
  readonly extensions: number;
  /** Maps each architecture to the revision on the members that have this build. */
  readonly revisions: ReadonlyMap<string, string>;
}

/**
 * Returns the build with the most API extensions, or null if a count is missing or two versions share the highest
 * count.
 */
export function findNewestBuild(context: PlannerContext): Build | null {
  const clusterTrack = findClusterTrack(context);
  const counted = context.reached.flatMap((member) =>
    member.installed === null || member.version === null || isOffTrack(context, member, clusterTrack)
      ? []
      : [{ member, version: member.version, extensions: member.installed.extensions }],
  );
  const onTrack = context.reached.filter((member) => !isOffTrack(context, member, clusterTrack));
  if (counted.length !== onTrack.length) return null;
  const extensions = Math.max(...counted.map((one) => one.extensions));
  const newest = counted.filter((one) => one.extensions === extensions);
  const [version, another] = new Set(newest.map((one) => one.version));
  if (version === undefined || another !== undefined) return null;
  return { version, extensions, revisions: mapRevisionsByArchitecture(newest.map(({ member }) => member)) };
}

/**
 * Determines the cluster's own track when its members are on several tracks. Only tracks whose LXD supports the
 * database schema qualify. A track with online members is preferred, then the track with the most members. Returns null
 * if there is only one track or no clear winner.
 */
export function findClusterTrack(context: PlannerContext): string | null {
  const tracked = context.reached.flatMap((member) => {
    const track = member.version === null ? null : findTrack(context.input.releases, member.version);
    return track === null ? [] : [{ member, series: track.series }];
  });
  const groups = groupBy(tracked, ({ series }) => series);
  if (groups.length < 2) return null;
  const schema = context.rows?.databaseSchema ?? null;
  const compatible = groups.filter(([, members]) =>
    members.every(({ member }) => schema !== null && (member.installed?.schema ?? 0) >= schema),
  );
  const serving = compatible.filter(([, members]) => members.some(({ member }) => member.phase === 'serving'));
  const [first, second] = (serving.length > 0 ? serving : compatible).toSorted(([, a], [, b]) => b.length - a.length);
  if (first === undefined || first[1].length === second?.[1].length) return null;
  return first[0];
}

export function groupBy<T>(
  items: readonly T[],
  getKey: (item: T) => string,
): readonly (readonly [string, readonly [T, ...T[]]])[] {
  const groups = new Map<string, [T, ...T[]]>();
  for (const item of items) {
    const group = groups.get(getKey(item));
    if (group === undefined) groups.set(getKey(item), [item]);
    else group.push(item);
  }
  return [...groups];
}

function mapRevisionsByArchitecture(members: readonly ReachedMember[]): ReadonlyMap<string, string> {
  return new Map(
    members.flatMap(({ architecture, revision }) => (revision === null ? [] : [[architecture ?? '', revision]])),
  );
}

/**
 * Whether the member is on a different track than the cluster. Such a member is moved back, and the others never follow
 * it.
 */
export function isOffTrack(context: PlannerContext, { version }: ReachedMember, clusterTrack: string | null): boolean {
  return (
    clusterTrack !== null && version !== null && findTrack(context.input.releases, version)?.series !== clusterTrack
  );
}
