/**
 * Guards on LXD versions: all members have the same binary, its API extension count was measured, the binary, the nodes
 * table and the database agree on the schema, and no track boundary is crossed. With mixed binaries no recorded count
 * is correct, because each member rewrites its own row on restart.
 */
import { isSupported, type NodeRow } from '../../domain/observation/observation.ts';
import { type Release, type Track, findTrack } from '../../domain/observation/release.ts';
import type { RefusalParams } from '../../domain/plan/refusal-params.ts';
import { groupBy } from './builds.ts';
import { listLatentSkewRows } from './live-rows.ts';
import { refuseMembersIf, refuseIf, type Reason } from './reasons.ts';
import { haveSameMeasurements, inPhase, type PlannerContext, type ReachedMember } from './planner-context.ts';
import { findRollForward } from './manual-commands.ts';

export function guardVersions(context: PlannerContext): readonly Reason[] {
  return [
    ...guardCounts(context),
    ...guardEquality(context),
    ...guardRunning(context),
    ...guardSchema(context),
    ...guardTrack(context),
  ];
}

/**
 * Checks the versions of the reachable members only, ignoring the dead one. `unblock-dead-row` checks schemas and
 * tracks itself.
 */
export function guardSurvivorVersions(context: PlannerContext): readonly Reason[] {
  return [...guardCounts(context), ...guardEquality(context), ...guardRunning(context)];
}

/**
 * The API extension count to write to the nodes table must be measured from the binary. Lockstep's table of LXD
 * releases describes version labels, which may not match the actual build.
 */
export function guardCounts(context: PlannerContext): readonly Reason[] {
  return [
    ...refuseMembersIf(
      context.reached.filter(({ facts }) => isSupported(facts.install)),
      ({ installed }) => installed === null || installed.source === 'table' || installed.schema === null,
      'unknown-version',
      'count-unmeasured',
    ),
    ...refuseMembersIf(
      context.reached,
      ({ installed }) => installed?.disagreeing.some(({ source }) => source !== 'table') ?? false,
      'unknown-version',
      'counts-disagree',
    ),
    ...refuseMembersIf(
      context.reached,
      ({ facts }) => facts.extensionBump !== null && facts.extensionBump !== 0,
      'extension-bump-env',
      'count-bumped',
    ),
    ...refuseMembersIf(context.reached, ({ facts }) => facts.leftovers?.lxdDebug ?? false, 'lxd-debug', 'lxd-debug'),
  ];
}

/** If snapd does not answer, a binary can be measured, but nothing shows whether it is the same release as the others. */
function guardEquality(context: PlannerContext): readonly Reason[] {
  const measured = context.reached.filter(isMeasured);
  const [first] = measured;
  if (first === undefined) return [];
  const versions = new Set(measured.flatMap(({ version }) => version ?? []));
  if (versions.size > 1 || measured.some((member) => !haveSameMeasurements(first, member)))
    return [{ code: 'mixed-binaries', says: { of: 'binaries-differ', builds: groupMembersByBuild(context) } }];
  return refuseMembersIf(measured, ({ version }) => version === null, 'probe-incomplete', 'release-unread');
}

/**
 * Refuses if an online member's row in the nodes table differs from the version that it runs. Those rows must be
 * corrected first: a patch file would not fix them, and a roll-forward would strand the member that restarts.
 */
export function guardLatentSkew(context: PlannerContext): readonly Reason[] {
  return refuseMembersIf(
    listLatentSkewRows(context).map(({ member }) => member),
    () => true,
    'latent-skew',
    'rows-latent',
  );
}

/**
 * If the binaries differ, refuses in favor of a roll-forward (upgrading the older members to the newest build), which
 * is always allowed and needs no SQL.
 */
export function guardRollForward(context: PlannerContext): readonly Reason[] {
  const forward = context.binary === null ? findRollForward(context) : null;
  if (forward === null) return [];
  const highest = Math.max(...context.reached.map(({ installed }) => installed?.extensions ?? 0));
  const waiting = inPhase(context, 'waiting');
  const areWaitingOlder = waiting.every(({ installed }) => (installed?.extensions ?? 0) < highest);
  return [
    ...refuseMembersIf(
      waiting,
      () => true,
      'upgrade-waiting',
      (members) => ({ of: 'wait-for-others', members, areOthersHigher: areWaitingOlder }),
    ),
    { code: 'roll-forward', says: { of: 'roll-forward', byHand: forward } },
  ];
}

function isMeasured(member: ReachedMember): boolean {
  return member.installed !== null;
}

export function guardRunning(context: PlannerContext): readonly Reason[] {
  return refuseMembersIf(
    context.reached,
    ({ facts, installed, running }) => {
      const counted = facts.process?.extensions ?? running?.extensions ?? null;
      return counted !== null && installed !== null && counted !== installed.extensions;
    },
    'running-differs-from-installed',
    'another-runs',
  );
}

interface SchemaVersions {
  /** The schema version of the members' common binary. */
  readonly schema: number;
  /** The database's schema version, or null if it could not be read. */
  readonly database: number | null;
  /** The highest schema version across the database and all rows of the nodes table. */
  readonly highest: number;
}

/** Returns null if the members have no common binary or the nodes table could not be read. */
export function getSchemaVersions({ binary, rows }: PlannerContext): SchemaVersions | null {
  if (binary === null || rows === null) return null;
  const database = rows.databaseSchema;
  return { schema: binary.schema, database, highest: Math.max(database ?? 0, ...rows.rows.map((row) => row.schema)) };
}

function guardSchema(context: PlannerContext): readonly Reason[] {
  const schemas = getSchemaVersions(context);
  if (schemas === null) return [];
  const { schema, database, highest } = schemas;
  return [
    ...refuseIf(highest > schema, 'schema-newer', { of: 'database-newer', schema: highest, known: schema }),
    ...refuseIf(highest <= schema && context.stale.some((row) => row.schema !== schema), 'schema-inconsistent', {
      of: 'rows-contradict',
      schema,
    }),
    ...refuseIf(database === null, 'probe-incomplete', { of: 'schema-unread' }),
  ];
}

/**
 * LXD supports downgrades only within one LTS track. The track from before the downgrade is inferred from the API
 * extension counts in the nodes table.
 */
export function guardTrack(context: PlannerContext): readonly Reason[] {
  const { releases } = context.input.releases;
  if (context.binary === null || context.stale.length === 0) return [];
  const { version } = context.binary;
  const own = findTrack(context.input.releases, version);
  if (own === null) return [{ code: 'unknown-version', says: { of: 'track-unknown', version } }];
  if (!own.lts) return [{ code: 'crossing-tracks', says: { of: 'no-lts', version } }];
  const crossed = context.stale.find((row) => isFromOtherTrack(row, own, releases, listFollowedTracks(context)));
  if (crossed === undefined) return [];
  const count = crossed.apiExtensions;
  const isShared = releases.some(({ series, extensions }) => series === own.series && extensions === count);
  return [{ code: 'crossing-tracks', says: { of: 'another-track', extensions: count, track: own.series, isShared } }];
}

/**
 * Whether the nodes table row was written by a release from another track. Both the API extension count and the schema
 * must match that release, because distributions also build LXD between releases. If releases on several tracks match,
 * the tracks that the snaps follow decide.
 */
function isFromOtherTrack(
  { apiExtensions, schema }: Pick<NodeRow, 'apiExtensions' | 'schema'>,
  own: Track,
  releases: readonly Release[],
  tracks: readonly string[],
): boolean {
  const matching = releases.filter((release) => release.extensions === apiExtensions && release.schema === schema);
  const otherTrackReleases = matching.filter(({ series }) => series !== own.series);
  if (matching.length === 0 || otherTrackReleases.length === 0) return false;
  if (otherTrackReleases.length === matching.length) return true;
  return tracks.some((track) => otherTrackReleases.some(({ series }) => series === track));
}

function listFollowedTracks(context: PlannerContext): readonly string[] {
  return context.reached.flatMap(({ facts }) => facts.snap?.tracking?.split('/')[0] ?? []);
}

/** Groups the members by build, oldest build first. */
function groupMembersByBuild(
  context: PlannerContext,
): Extract<RefusalParams, { readonly of: 'binaries-differ' }>['builds'] {
  const memberBuilds = context.reached.map(({ member, version, installed }) => {
    return { member, version, extensions: installed?.extensions ?? null };
  });
  return groupBy(memberBuilds, ({ version, extensions }) => JSON.stringify([version, extensions]))
    .map(([, group]) => {
      const [{ version, extensions }] = group;
      return { version, extensions, members: group.map(({ member }) => member) };
    })
    .toSorted((a, b) => (a.extensions ?? 0) - (b.extensions ?? 0));
}
