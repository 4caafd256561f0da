/** Which builds of LXD the members have: the highest one, its revision per architecture. Pure grouping. */
import { trackOf } from '../../observation/release.ts';
import type { PlannerView, ReachedMember } from './view.ts';

export interface Build {
  readonly version: string;
  readonly extensions: number;
  /** Architecture → revision, of the members that have it. */
  readonly revisions: ReadonlyMap<string, string>;
}

/** The build with the most extensions; null when a count is missing or two versions share the highest one. */
export function highestBuild(view: PlannerView): Build | null {
  const home = homeTrack(view);
  const counted = view.reached.flatMap((member) =>
    member.installed === null || member.version === null || isAstray(view, member, home)
      ? []
      : [{ member, version: member.version, extensions: member.installed.extensions }],
  );
  const followed = view.reached.filter((member) => !isAstray(view, member, home));
  if (counted.length !== followed.length) return null;
  const extensions = Math.max(...counted.map((one) => one.extensions));
  const holders = counted.filter((one) => one.extensions === extensions);
  const [version, another] = new Set(holders.map((one) => one.version));
  if (version === undefined || another !== undefined) return null;
  return { version, extensions, revisions: revisionsOf(holders.map(({ member }) => member)) };
}

/**
 * Where members come from several tracks: the one that the cluster belongs to. That is the track whose members serve, or else most of
 * them, as long as the database still has a schema that its LXD knows. Null when there is one track, or no telling.
 */
export function homeTrack(view: PlannerView): string | null {
  const tracked = view.reached.flatMap((member) => {
    const track = member.version === null ? null : trackOf(view.input.releases, member.version);
    return track === null ? [] : [{ member, series: track.series }];
  });
  const groups = groupBy(tracked, ({ series }) => series);
  if (groups.length < 2) return null;
  const schema = view.rows?.databaseSchema ?? null;
  const fitting = groups.filter(([, members]) =>
    members.every(({ member }) => schema !== null && (member.installed?.schema ?? 0) >= schema),
  );
  const serving = fitting.filter(([, members]) => members.some(({ member }) => member.phase === 'serving'));
  const [first, second] = (serving.length > 0 ? serving : fitting).toSorted(([, a], [, b]) => b.length - a.length);
  if (first === undefined || first[1].length === second?.[1].length) return null;
  return first[0];
}

export function groupBy<T>(
  items: readonly T[],
  keyOf: (item: T) => string,
): readonly (readonly [string, readonly [T, ...T[]]])[] {
  const groups = new Map<string, [T, ...T[]]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group === undefined) groups.set(keyOf(item), [item]);
    else group.push(item);
  }
  return [...groups];
}

function revisionsOf(members: readonly ReachedMember[]): ReadonlyMap<string, string> {
  return new Map(
    members.flatMap(({ architecture, revision }) => (revision === null ? [] : [[architecture ?? '', revision]])),
  );
}

/** It came from another track than the cluster's: it goes back, and the others never follow it. */
export function isAstray(view: PlannerView, { version }: ReachedMember, home: string | null): boolean {
  return home !== null && version !== null && trackOf(view.input.releases, version)?.series !== home;
}
