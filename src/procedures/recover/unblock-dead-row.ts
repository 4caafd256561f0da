/**
 * The `unblock-dead-row` strategy (break-glass) applies when no member is online because one dead member's row in the
 * nodes table differs from all others. It changes that row. The guards prove only that the row is the cause. Only an
 * operator can know that the member will not return.
 *
 * The patch file is written to every surviving member. With one voter gone, the rest need each other for a majority,
 * and a member without its own file could exit during another member's transaction. The members may apply the file at
 * different times, and the SQL statement's `WHERE` condition makes all but the first a no-op.
 */
import type { PatchParams } from '../../domain/plan/step-kinds.ts';
import { isSkewFailure, findNewestFatal, getWaitReason } from '../../domain/diagnosis/facts/log-analysis.ts';
import { findHostLife } from '../../domain/maintenance/signs-of-life.ts';
import type { NodeRow, MemberRow } from '../../domain/observation/observation.ts';
import type { ExcludedMember, PlanEffects } from '../../domain/plan/effects.ts';
import { listRunningInstanceCounts, buildCommonWarnings } from '../shared/effects.ts';
import { guardFindings, guardHealth } from '../shared/guard-health.ts';
import { guardMembers } from '../shared/guard-members.ts';
import { guardTrack, guardSurvivorVersions, getSchemaVersions } from '../shared/guard-versions.ts';
import { findHealingThreshold, withHealingDisabled } from '../shared/healing.ts';
import { requirePatchParams } from '../shared/patch.ts';
import { findCommonBinary, type PlannerContext, inPhase, type ReachedMember } from '../shared/planner-context.ts';
import { notApplicable, refuseMembersIf, refuseIf, dedupeReasons, type Reason } from '../shared/reasons.ts';
import {
  buildAwaitConsumedStage,
  buildAwaitReadyStage,
  buildBackupStage,
  READY_TIMEOUT_S,
  buildRemovePatchStage,
  getPlanRunId,
  buildWritePatchStage,
  type StageDraft,
} from '../shared/stage-drafts.ts';
import { buildCommonBinaryTargets, STRATEGY_DEFAULTS } from '../shared/targets.ts';
import type { ProcedureRules } from '../procedure.ts';
import { getLastKnown } from '../../domain/cluster/freshness.ts';
import type { MemberContext } from '../../domain/diagnosis/diagnosis-context.ts';
import { memberNames } from '../../domain/common/ids.ts';
import { unblockDeadRowByHand } from './by-hand.ts';

/**
 * A member with an LXD heartbeat within this time is not dead, even if SSH fails. The value is three times LXD's
 * default offline threshold.
 */
const MIN_HEARTBEAT_AGE_MS = 60_000;

function findUnblockDeadRowBlockers(fullContext: PlannerContext): readonly Reason[] {
  const context = toSurvivorContext(fullContext);
  const first = [...guardDead(context), ...guardNoneOnlineOrStopped(context)];
  if (first.length > 0) return dedupeReasons(first);
  const found = dedupeReasons([
    ...guardMembers(context).filter(({ code }) => code !== 'member-unreachable'),
    ...guardSurvivorVersions(context),
    ...guardSchemas(context),
    ...(raisesDeadRow(context) ? [] : guardTrack(context)),
    ...guardOtherRows(context),
    ...guardCause(context),
    ...guardHealth(context),
    ...guardFindings(context, ['member-unreachable']),
  ]);
  return found.length > 0 ? found : guardDeadRowDiffers(context);
}

function guardDead(context: PlannerContext): readonly Reason[] {
  const unreached = context.members.filter(({ facts }) => facts === null);
  if (unreached.length === 0) return [{ code: 'member-not-dead', says: { of: 'all-answer' } }];
  if (unreached.length > 1) {
    return [{ code: 'member-unreachable', says: { of: 'several-silent', members: memberNames(unreached) } }];
  }
  return [
    ...refuseMembersIf(unreached, (one) => !isHostDown(one), 'member-not-dead', 'host-answers'),
    ...refuseMembersIf(unreached, ({ row }) => hasRecentHeartbeat(context, row), 'member-not-dead', 'heard-of'),
    ...refuseMembersIf(
      unreached,
      ({ row }) => row !== null && getLastKnown(row).heartbeatMs === null,
      'member-not-dead',
      'heartbeat-unread',
    ),
  ];
}

function isHostDown({ observation }: MemberContext): boolean {
  return findHostLife(observation) === null;
}

/** A dump cannot show that a member is silent, but a recent heartbeat in it is a sign of life. */
function hasRecentHeartbeat(context: PlannerContext, row: MemberRow | null): boolean {
  const at = row === null ? null : getLastKnown(row).heartbeatMs;
  return at !== null && context.input.observation.endedAt - at < MIN_HEARTBEAT_AGE_MS;
}

/**
 * Refuses if a member is online or stopped. With an online member there are safer options: removing the dead member
 * through LXD, or live SQL.
 */
function guardNoneOnlineOrStopped(context: PlannerContext): readonly Reason[] {
  return [
    ...refuseMembersIf(inPhase(context, 'serving'), () => true, 'somebody-serves', 'remove-instead'),
    ...refuseMembersIf(inPhase(context, 'stopped'), () => true, 'nobody-crash-loops', 'stopped-beside'),
  ];
}

function guardSchemas(context: PlannerContext): readonly Reason[] {
  const schemas = getSchemaVersions(context);
  if (schemas === null) return [];
  const { schema, database, highest } = schemas;
  return [
    ...refuseIf(database === null, 'probe-incomplete', { of: 'schema-unread' }),
    ...refuseIf(highest > schema, 'schema-newer', { of: 'anything-newer', schema: highest, known: schema }),
    ...refuseIf(
      highest <= schema &&
        ((database ?? schema) !== schema || context.rows?.rows.some((row) => row.schema !== schema) === true),
      'schema-inconsistent',
      { of: 'schemas-differ', schema },
    ),
  ];
}

/**
 * Refuses if a surviving member's row in the nodes table is incorrect, not only the dead member's. Those rows need a
 * regular patch or an upgrade of all members instead.
 */
function guardOtherRows(context: PlannerContext): readonly Reason[] {
  const extensions = context.binary?.extensions ?? null;
  return refuseMembersIf(
    extensions === null ? [] : context.reached,
    ({ row }) => row !== null && row.apiExtensions !== extensions,
    'several-odd-rows',
    'other-rows-odd',
  );
}

/**
 * Every surviving member's log must show that another member's recorded version blocks its start, in the same direction
 * (newer or older) in which the dead member's row in the nodes table differs.
 */
function guardCause(context: PlannerContext): readonly Reason[] {
  const isRaising = raisesDeadRow(context);
  return refuseMembersIf(
    inPhase(context, 'crash-looping', 'waiting'),
    (member) => !isBlockedByDeadRow(member, isRaising),
    'crash-loop-other-cause',
    'not-held-back',
  );
}

function isBlockedByDeadRow({ phase, facts, hasFix }: ReachedMember, isRaising: boolean): boolean {
  if (phase === 'crash-looping') return !isRaising && isSkewFailure(findNewestFatal(facts));
  return getWaitReason(facts) === 'versions' && (isRaising || hasFix === true);
}

function guardDeadRowDiffers(context: PlannerContext): readonly Reason[] {
  const dead = findDeadMember(context);
  if (dead === null || context.stale.length > 0) return [];
  const { member, row } = dead;
  return [
    notApplicable(
      row.state === 'created' ? { of: 'row-fits', member } : { of: 'row-not-compared', member, state: row.state },
    ),
  ];
}

/**
 * Timeout for LXD to consume the patch file, in seconds. A waiting daemon rechecks the database at least once a minute.
 */
const CONSUME_WHILE_WAITING_TIMEOUT_S = 90;

function buildUnblockDeadRowStages(fullContext: PlannerContext): readonly StageDraft[] {
  const context = toSurvivorContext(fullContext);
  const run = getPlanRunId(context);
  const params = requirePatchParams(context, 300);
  const patch: PatchParams = raisesDeadRow(context) ? { ...params, mayRaise: true } : params;
  return withHealingDisabled(context, [
    buildBackupStage(context, run, false),
    buildWritePatchStage(context.reached, run, patch),
    buildAwaitConsumedStage(context.reached, CONSUME_WHILE_WAITING_TIMEOUT_S),
    buildAwaitReadyStage(context.reached, READY_TIMEOUT_S),
    buildRemovePatchStage(context, run),
  ]);
}

export const unblockDeadRow: ProcedureRules<'unblock-dead-row'> = {
  ...STRATEGY_DEFAULTS,
  requires: () => ['comparesExtensionCount', 'crashLoops'],
  findBlockers: findUnblockDeadRowBlockers,
  stages: buildUnblockDeadRowStages,
  targets: (context) => buildCommonBinaryTargets(toSurvivorContext(context)),
  effects: buildUnblockDeadRowEffects,
  byHand: (context) => unblockDeadRowByHand(toSurvivorContext(context)),
  fields: (context) => ({ givenUp: buildExcludedMember(context) }),
};

interface DeadMember {
  readonly member: PlannerContext['members'][number]['member'];
  readonly row: NodeRow;
}

/**
 * Returns the dead member and its row. The dead member is never guessed: it must be the only configured member that is
 * unreachable, or the result is null.
 */
function findDeadMember(context: PlannerContext): DeadMember | null {
  const unreached = context.members.filter(({ facts }) => facts === null);
  const [only, another] = unreached;
  if (only === undefined || another !== undefined || only.row === null) return null;
  return { member: only.member, row: getLastKnown(only.row) };
}

/** Returns the dead member together with the common binary of the surviving members. */
function requireDeadMember(
  context: PlannerContext,
): DeadMember & { readonly binary: NonNullable<PlannerContext['binary']> } {
  const dead = findDeadMember(context);
  if (dead === null || context.binary === null) throw new Error('unblock-dead-row was planned without a dead member');
  return { ...dead, binary: context.binary };
}

/**
 * Returns a planner context in which the common binary is that of the surviving members, and the dead member's row is
 * the only one to change.
 */
function toSurvivorContext(context: PlannerContext): PlannerContext {
  const binary = findCommonBinary(context.reached);
  const row = findDeadMember(context)?.row ?? null;
  const differs = row !== null && binary !== null && row.apiExtensions !== binary.extensions;
  return { ...context, binary, stale: differs && row.state === 'created' ? [row] : [] };
}

/**
 * Whether the patch raises the dead member's recorded API extension count, which happens if the member missed an
 * upgrade.
 */
function raisesDeadRow(context: PlannerContext): boolean {
  const count = findDeadMember(context)?.row.apiExtensions ?? null;
  return count !== null && context.binary !== null && count < context.binary.extensions;
}

function buildUnblockDeadRowEffects(fullContext: PlannerContext): PlanEffects {
  const context = toSurvivorContext(fullContext);
  const { member: dead, row, binary } = requireDeadMember(context);
  const reach = context.members.find(({ member }) => member === dead)?.observation.reach;
  const sign = reach?.kind === 'unreachable' ? reach.sign : undefined;
  return {
    outage: { code: 'without-dead', down: memberNames(context.reached), dead },
    instances: { code: 'untouched', running: listRunningInstanceCounts(fullContext), dead },
    instancesStopped: 0,
    irreversible: [
      { code: 'dead-row', member: dead, from: row.apiExtensions, to: binary.extensions },
      { code: 'follow-up' },
    ],
    rollback: { code: 'dead-row', dead },
    warnings: [
      { code: 'maybe-alive', dead, ...(sign !== undefined && { sign }) },
      ...(findHealingThreshold(context) === null ? [] : [{ code: 'healed-elsewhere', dead } as const]),
      ...buildCommonWarnings(fullContext),
    ],
  };
}

function buildExcludedMember(fullContext: PlannerContext): ExcludedMember {
  const context = toSurvivorContext(fullContext);
  const { member, row, binary } = requireDeadMember(context);
  return {
    member,
    rowId: row.id,
    extensions: binary.extensions,
    followUp: {
      code: 'remove-or-match',
      living: memberNames(context.reached),
      version: binary.version,
      records: raisesDeadRow(context) ? null : row.apiExtensions,
    },
  };
}
