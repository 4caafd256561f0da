/**
 * Guards for the strategies that bring members to one build. Mixed binaries are allowed, because these strategies fix
 * them. The schema can never be downgraded, and LXD can be downgraded only within an LTS track.
 */
import { listRetainedBinaries } from '../../domain/diagnosis/facts/installed-binary.ts';
import { listInstalledSeries, findTrack } from '../../domain/observation/release.ts';
import { findClusterTrack, isOffTrack } from './builds.ts';
import { guardFindings, guardHealth } from './guard-health.ts';
import { guardRunning } from './guard-versions.ts';
import { getLocalSchema, listStuckMembers, type VersionChange } from './version-change.ts';
import { refuseMembersIf, refuseIf, type Reason } from './reasons.ts';
import { inPhase, type PlannerContext } from './planner-context.ts';

export function guardVersionChange(context: PlannerContext, change: VersionChange): readonly Reason[] {
  return [
    ...refuseMembersIf(
      change.withoutRevision,
      () => true,
      'unknown-version',
      (members) => ({ of: 'revision-unknown', members, version: change.target.version }),
    ),
    ...refuseMembersIf(inPhase(context, 'stopped'), () => true, 'strategy-not-available', 'start-first'),
    ...guardRunning(context),
    ...guardTargetSchema(context, change),
    ...guardSeries(context, change),
    ...guardHealth(context),
    ...guardSnapd(context, change),
    ...guardStore(change),
    ...guardFindings(context, ['mixed-binaries', 'same-count-different-version']),
  ];
}

/**
 * snapd refuses to refresh a snap that is broken, disabled or in the middle of a change. The plan ends such a change
 * only on a waiting member.
 */
export function guardSnapd({ input }: PlannerContext, { changing }: VersionChange): readonly Reason[] {
  const ended = listStuckMembers(changing);
  const members = changing.map(({ member }) => member);
  const { findings } = input.diagnosis;
  const blocked = findings.flatMap((finding) => (finding.kind === 'refresh-blocked-by-lxd' ? finding.members : []));
  const unusable = members.filter(({ facts }) => facts.snap?.broken === true || facts.snap?.disabled === true);
  return [
    ...refuseMembersIf(
      members,
      (one) => blocked.includes(one.member) && !ended.includes(one),
      'refresh-in-progress',
      'snapd-at-work',
    ),
    ...findings
      .filter(({ kind }) => kind === 'unit-failed-or-disabled')
      .filter((finding) => unusable.some(({ member }) => finding.members.includes(member)))
      .map((finding): Reason => ({ code: 'lxd-missing', says: { of: 'finding', finding, as: 'title' } })),
  ];
}

/** Only a revision that snapd has retained can be installed without the snap store. */
function guardStore({ changing }: VersionChange): readonly Reason[] {
  const downloading = changing
    .filter(({ member, revision }) => !listRetainedBinaries(member.facts).some((one) => one.revision === revision))
    .map(({ member }) => member);
  return refuseMembersIf(downloading, ({ facts }) => facts.storeClosed !== undefined, 'store-closed', 'store-needed');
}

export function guardTargetSchema(
  context: PlannerContext,
  { target, changing, rowsAhead }: VersionChange,
): readonly Reason[] {
  const database = context.rows?.databaseSchema ?? null;
  // Ignore the nodes table rows of members whose version changes. They describe the current build and are rewritten at
  // the member's next start.
  const staying = (context.rows?.rows ?? []).filter(({ id }) => !changing.some(({ member }) => member.row?.id === id));
  const highest = Math.max(database ?? 0, ...staying.map(({ schema }) => schema));
  const local = getLocalSchema(context);
  return [
    ...refuseIf(database === null, 'probe-incomplete', { of: 'schema-unread' }),
    ...refuseIf(highest > target.schema, 'schema-newer', {
      of: 'target-schema-older',
      schema: highest,
      known: target.schema,
    }),
    ...refuseIf(target.localSchema !== null && local > target.localSchema, 'local-schema-newer', {
      of: 'target-local-schema-older',
      schema: local,
      known: target.localSchema ?? 0,
    }),
    ...refuseIf(target.schema > highest && rowsAhead.length > 0, 'schema-inconsistent', { of: 'target-contradicts' }),
  ];
}

/** All members must end up on one known track, and a downgrade is allowed only within an LTS track. */
function guardSeries(context: PlannerContext, { target, changing, rowsAhead }: VersionChange): readonly Reason[] {
  const present = listInstalledSeries(context.input.releases, context.reached);
  const withoutTrack = context.reached.filter(
    ({ version }) => version === null || findTrack(context.input.releases, version) === null,
  );
  const offTrack = context.reached.filter((member) => isOffTrack(context, member, target.series));
  const returnsToTrack = offTrack.length > 0 && offTrack.every((one) => changing.some(({ member }) => member === one));
  const isDowngrade =
    rowsAhead.length > 0 || changing.some(({ member }) => (member.installed?.extensions ?? 0) > target.extensions);
  return [
    ...refuseMembersIf(withoutTrack, () => true, 'unknown-version', 'tracks-unknown'),
    ...refuseIf(
      present.length > 1 && !(returnsToTrack && findClusterTrack(context) === target.series),
      'crossing-tracks',
      {
        of: 'tracks-crossed',
        tracks: present,
      },
    ),
    ...refuseIf(target.series === null, 'unknown-version', { of: 'target-track-unknown' }),
    ...refuseIf(isDowngrade && target.series !== null && !target.lts, 'crossing-tracks', {
      of: 'track-no-lts',
      track: target.series ?? '',
    }),
  ];
}
