/** The impact of bringing members to one build, as shown to approvers. */
import { findFailedRefresh } from '../../domain/diagnosis/shared/snap-state.ts';
import type { PlanEffects } from '../../domain/plan/effects.ts';
import { parseReleaseVersion } from '../../domain/observation/release.ts';
import type {
  PlanBuild,
  IrreversibleParams,
  DowntimeParams,
  RollbackParams,
  PlanWarningParams,
} from '../../domain/plan/plan-params.ts';
import { findClusterTrack, isOffTrack } from '../shared/builds.ts';
import { buildUntouchedInstances, buildCommonWarnings } from '../shared/effects.ts';
import { listStuckMembers, type VersionChange, includesDowngrade } from '../shared/version-change.ts';
import { buildVersionChangeStages } from '../shared/version-change-stages.ts';
import { causesOutage } from '../shared/plan-stops.ts';
import { inPhase, type PlannerContext, type ReachedMember } from '../shared/planner-context.ts';
import { memberNames } from '../../domain/common/ids.ts';

export function buildVersionChangeEffects(context: PlannerContext, change: VersionChange): PlanEffects {
  const { version, extensions } = change.target;
  const to = { version, extensions };
  return {
    outage: buildDowntime(context, change, to),
    instances: buildUntouchedInstances(context),
    instancesStopped: 0,
    irreversible: listIrreversibleChanges(context, change, to),
    rollback: buildRollbackOption(change),
    warnings: [
      ...warnFailedRefreshes(change),
      ...warnStuckChanges(change),
      ...warnUnplannedRefreshes(context, change),
      ...warnPermanentHolds(context, change),
      ...buildCommonWarnings(context, { heldFromNow: listPermanentlyHeld(context, change) }),
    ],
  };
}

function buildDowntime(context: PlannerContext, change: VersionChange, to: PlanBuild): DowntimeParams {
  const { changing, rowFix } = change;
  const members = changing.map(({ member }) => member);
  const hasOutage = causesOutage(context, buildVersionChangeStages(context, change));
  const stays = hasOutage ? [] : inPhase(context, 'serving').filter((member) => !members.includes(member));
  return {
    code: 'moved',
    members: memberNames(members),
    to,
    isPatched: rowFix === 'patch',
    serving: memberNames(stays),
  };
}

function listIrreversibleChanges(
  context: PlannerContext,
  change: VersionChange,
  to: PlanBuild,
): readonly IrreversibleParams[] {
  const { target, rowsAhead, rowFix } = change;
  return [
    ...(includesDowngrade(change) || rowsAhead.length > 0 ? [{ code: 'data', to } as const] : []),
    ...(target.schema > (context.rows?.databaseSchema ?? 0)
      ? [{ code: 'schema', schema: target.schema } as const]
      : []),
    ...(rowFix === 'none'
      ? []
      : [{ code: 'moved-rows', rows: rowsAhead.map(({ name }) => name), to: target.extensions } as const]),
  ];
}

function buildRollbackOption(change: VersionChange): RollbackParams {
  if (!includesDowngrade(change)) return { code: 'higher' };
  const before = change.changing.map(({ member: { member, revision } }) => ({ member, revision }));
  return { code: 'back-up', isPatched: change.rowFix === 'patch', before };
}

/** Warns about members on which a refresh has already failed, because the plan will attempt it again. */
function warnFailedRefreshes({ changing }: VersionChange): readonly PlanWarningParams[] {
  return changing.flatMap(({ member: { member, facts } }) => {
    const failed = findFailedRefresh(facts);
    return failed === null ? [] : [{ code: 'refresh-failed', member, change: failed.id } as const];
  });
}

function warnStuckChanges({ changing }: VersionChange): readonly PlanWarningParams[] {
  const held = listStuckMembers(changing);
  return held.length === 0 ? [] : [{ code: 'change-hangs', members: memberNames(held) }];
}

/**
 * Warns about refreshes outside the plan. LXD refreshes a member whose row in the nodes table is behind the others to
 * the channel's latest revision, even if refreshes are held.
 */
function warnUnplannedRefreshes(context: PlannerContext, { target }: VersionChange): readonly PlanWarningParams[] {
  const clusterTrack = findClusterTrack(context);
  const offTrack = context.reached.filter((member) => isOffTrack(context, member, clusterTrack));
  const others = context.reached.filter((member) => !offTrack.includes(member));
  const wanted = others.map(({ facts }) => facts.snap?.tracking ?? null).find((one) => one !== null) ?? null;
  const { version } = target;
  return [
    ...offTrack.flatMap(({ member, facts }) => {
      const channel = facts.snap?.tracking ?? null;
      return wanted === null || channel === wanted ? [] : [{ code: 'other-channel', member, channel, wanted } as const];
    }),
    {
      code: 'may-refresh',
      channel: wanted,
      version: version === null ? null : (parseReleaseVersion(version) ?? version),
    },
  ];
}

/** Lists the members that get a permanent refresh hold. Releasing it would let snapd undo the downgrade immediately. */
function listPermanentlyHeld(context: PlannerContext, { target }: VersionChange): readonly ReachedMember[] {
  const isDowngrade = context.reached.some(({ installed }) => (installed?.extensions ?? 0) > target.extensions);
  return isDowngrade ? context.reached.filter(({ facts }) => facts.snap?.held === false) : [];
}

function warnPermanentHolds(context: PlannerContext, change: VersionChange): readonly PlanWarningParams[] {
  const held = listPermanentlyHeld(context, change);
  return held.length === 0 ? [] : [{ code: 'hold-stays', members: memberNames(held) }];
}
