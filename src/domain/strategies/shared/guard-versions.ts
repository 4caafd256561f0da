/**
 * Guards about what runs and what is written: one binary everywhere, its count measured, the same schema in binary, rows and
 * database, and no crossing of tracks. With mixed binaries no value is right: each restart rewrites its own row.
 */
import type { NodeRow } from '../../observation/observation.ts';
import { type Release, type Track, trackOf } from '../../observation/release.ts';
import type { RefusalSays } from '../../message-params/refusals/index.ts';
import { groupBy } from './builds.ts';
import { rollForwardByHand } from './by-hand.ts';
import { latentRows } from './live-rows.ts';
import { whereTrue, when, type Reason } from './reasons.ts';
import { inPhase, isSameBinary, type PlannerView, type ReachedMember } from './view.ts';

export function guardVersions(view: PlannerView): readonly Reason[] {
  return [
    ...guardCounts(view),
    ...guardEquality(view),
    ...guardRunning(view),
    ...guardSchema(view),
    ...guardTrack(view),
  ];
}

/** Of the living alone; schemas and tracks are asked for by the strategy itself. */
export function guardVersionsOfDeadRow(view: PlannerView): readonly Reason[] {
  return [...guardCounts(view), ...guardEquality(view), ...guardRunning(view)];
}

/** The count that is written must have been measured: a release table knows labels, not binaries. */
export function guardCounts(view: PlannerView): readonly Reason[] {
  return [
    ...whereTrue(
      view.reached.filter(({ facts }) => facts.install === 'snap'),
      ({ installed }) => installed === null || installed.source === 'table' || installed.schema === null,
      'unknown-version',
      (members) => ({ of: 'count-unmeasured', members }),
    ),
    ...whereTrue(
      view.reached,
      ({ installed }) => installed?.disagreeing.some(({ source }) => source !== 'table') ?? false,
      'unknown-version',
      (members) => ({ of: 'counts-disagree', members }),
    ),
    ...whereTrue(
      view.reached,
      ({ facts }) => facts.extensionBump !== null && facts.extensionBump !== 0,
      'extension-bump-env',
      (members) => ({ of: 'count-bumped', members }),
    ),
    ...whereTrue(
      view.reached,
      ({ facts }) => facts.leftovers?.lxdDebug ?? false,
      'lxd-debug',
      (members) => ({ of: 'lxd-debug', members }),
    ),
  ];
}

function guardEquality(view: PlannerView): readonly Reason[] {
  const first = view.reached[0];
  const differ =
    first !== undefined && view.reached.some((member) => isMeasured(member) && !isSameBinary(first, member));
  return when(differ && isMeasured(first), 'mixed-binaries', { of: 'binaries-differ', builds: buildsOf(view) });
}

/** A patch would not help against these, and a roll forward would strand the member that comes back: rows first. */
export function guardLatent(view: PlannerView): readonly Reason[] {
  return whereTrue(
    latentRows(view).map(({ member }) => member),
    () => true,
    'latent-skew',
    (members) => ({ of: 'rows-latent', members }),
  );
}

/** Where binaries differ, forward is always allowed and needs no SQL. */
export function guardForward(view: PlannerView): readonly Reason[] {
  const forward = view.binary === null ? rollForwardByHand(view) : null;
  if (forward === null) return [];
  const highest = Math.max(...view.reached.map(({ installed }) => installed?.extensions ?? 0));
  const waiting = inPhase(view, 'waiting');
  const isLower = waiting.every(({ installed }) => (installed?.extensions ?? 0) < highest);
  return [
    ...whereTrue(
      waiting,
      () => true,
      'upgrade-waiting',
      (members) => ({ of: 'wait-for-others', members, areOthersHigher: isLower }),
    ),
    { code: 'roll-forward', says: { of: 'roll-forward', byHand: forward } },
  ];
}

function isMeasured(member: ReachedMember): boolean {
  return member.installed !== null;
}

export function guardRunning(view: PlannerView): readonly Reason[] {
  return whereTrue(
    view.reached,
    ({ facts, installed, running }) => {
      const counted = facts.process?.extensions ?? running?.extensions ?? null;
      return counted !== null && installed !== null && counted !== installed.extensions;
    },
    'running-differs-from-installed',
    (members) => ({ of: 'another-runs', members }),
  );
}

interface Schemas {
  /** What the common binary knows. */
  readonly schema: number;
  /** Null when it could not be read. */
  readonly database: number | null;
  /** Of the database and of all rows. */
  readonly highest: number;
}

/** Null where there is no common binary, or no table. */
export function schemasOf({ binary, rows }: PlannerView): Schemas | null {
  if (binary === null || rows === null) return null;
  const database = rows.databaseSchema;
  return { schema: binary.schema, database, highest: Math.max(database ?? 0, ...rows.rows.map((row) => row.schema)) };
}

function guardSchema(view: PlannerView): readonly Reason[] {
  const schemas = schemasOf(view);
  if (schemas === null) return [];
  const { schema, database, highest } = schemas;
  return [
    ...when(highest > schema, 'schema-newer', { of: 'database-newer', schema: highest, known: schema }),
    ...when(highest <= schema && view.stale.some((row) => row.schema !== schema), 'schema-inconsistent', {
      of: 'rows-contradict',
      schema,
    }),
    ...when(database === null, 'probe-incomplete', { of: 'schema-unread' }),
  ];
}

/** LXD supports going lower only inside one LTS track. Where the rows come from is told by their counts. */
export function guardTrack(view: PlannerView): readonly Reason[] {
  const { releases } = view.input.releases;
  if (view.binary === null || view.stale.length === 0) return [];
  const { version } = view.binary;
  const own = trackOf(view.input.releases, version);
  if (own === null) return [{ code: 'unknown-version', says: { of: 'track-unknown', version } }];
  if (!own.lts) return [{ code: 'crossing-tracks', says: { of: 'no-lts', version } }];
  const crossed = view.stale.find((row) => cameFromElsewhere(row, own, releases, tracksOf(view)));
  if (crossed === undefined) return [];
  const count = crossed.apiExtensions;
  const isShared = releases.some(({ series, extensions }) => series === own.series && extensions === count);
  return [{ code: 'crossing-tracks', says: { of: 'another-track', extensions: count, track: own.series, isShared } }];
}

/**
 * A release of another track has the row's count and its schema: a count alone proves nothing, since distributions build LXD between two
 * releases. One that several tracks share is decided by the tracks that the snaps follow.
 */
function cameFromElsewhere(
  { apiExtensions, schema }: Pick<NodeRow, 'apiExtensions' | 'schema'>,
  own: Track,
  releases: readonly Release[],
  tracks: readonly string[],
): boolean {
  const matching = releases.filter((release) => release.extensions === apiExtensions && release.schema === schema);
  const elsewhere = matching.filter(({ series }) => series !== own.series);
  if (matching.length === 0 || elsewhere.length === 0) return false;
  if (elsewhere.length === matching.length) return true;
  return tracks.some((track) => elsewhere.some(({ series }) => series === track));
}

function tracksOf(view: PlannerView): readonly string[] {
  return view.reached.flatMap(({ facts }) => facts.snap?.tracking?.split('/')[0] ?? []);
}

/** Who has which, the lowest first. */
function buildsOf(view: PlannerView): Extract<RefusalSays, { readonly of: 'binaries-differ' }>['builds'] {
  const named = view.reached.map(({ member, version, installed }) => {
    return { member, version, extensions: installed?.extensions ?? null };
  });
  return groupBy(named, ({ version, extensions }) => JSON.stringify([version, extensions]))
    .map(([, group]) => {
      const [{ version, extensions }] = group;
      return { version, extensions, members: group.map(({ member }) => member) };
    })
    .toSorted((a, b) => (a.extensions ?? 0) - (b.extensions ?? 0));
}
