/** Preconditions of `unblock-dead-row`. */
import { isSkewFailure, findNewestFatal, getWaitReason } from '../../diagnosis/log.ts';
import { memberNames } from '../../diagnosis/text.ts';
import type { NodeRow } from '../../observation/observation.ts';
import { guardFindings } from '../shared/guard-findings.ts';
import { guardHealth } from '../shared/guard-health.ts';
import { guardMembers } from '../shared/guard-members.ts';
import { guardTrack, guardSurvivorVersions, getSchemaVersions } from '../shared/guard-versions.ts';
import { notApplicable, refuseMembersIf, refuseIf, dedupeReasons, type Reason } from '../shared/reasons.ts';
import { inPhase, type PlannerContext, type ReachedMember } from '../shared/view.ts';
import { toSurvivorContext, findDeadMember, raisesDeadRow } from './dead.ts';

/**
 * A member with an LXD heartbeat within this time is not dead, even if SSH fails. The value is three times LXD's
 * default offline threshold.
 */
const MIN_HEARTBEAT_AGE_MS = 60_000;

export function findUnblockDeadRowBlockers(fullContext: PlannerContext): readonly Reason[] {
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
    ...refuseMembersIf(
      unreached,
      ({ member }) => !isHostDown(context, member),
      'member-not-dead',
      (members) => ({ of: 'host-answers', members }),
    ),
    ...refuseMembersIf(
      unreached,
      ({ row }) => hasRecentHeartbeat(context, row),
      'member-not-dead',
      (members) => ({ of: 'heard-of', members }),
    ),
    ...refuseMembersIf(
      unreached,
      ({ row }) => row?.heartbeatMs === null,
      'member-not-dead',
      (members) => ({ of: 'heartbeat-unread', members }),
    ),
  ];
}

function isHostDown(context: PlannerContext, member: string): boolean {
  const reach = context.input.observation.members.find((one) => one.member === member)?.reach.kind;
  return reach === 'unreachable' || reach === 'timed-out';
}

function hasRecentHeartbeat(context: PlannerContext, row: NodeRow | null): boolean {
  const at = row?.heartbeatMs ?? null;
  return at !== null && context.input.observation.endedAt - at < MIN_HEARTBEAT_AGE_MS;
}

/**
 * Refuses if a member is online or stopped. With an online member there are safer options: removing the dead member
 * through LXD, or live SQL.
 */
function guardNoneOnlineOrStopped(context: PlannerContext): readonly Reason[] {
  return [
    ...refuseMembersIf(
      inPhase(context, 'serving'),
      () => true,
      'somebody-serves',
      (members) => ({ of: 'remove-instead', members }),
    ),
    ...refuseMembersIf(
      inPhase(context, 'stopped'),
      () => true,
      'nobody-crash-loops',
      (members) => ({ of: 'stopped-beside', members }),
    ),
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
      highest <= schema && (database !== schema || context.rows?.rows.some((row) => row.schema !== schema) === true),
      'schema-inconsistent',
      { of: 'schemas-differ', schema },
    ),
  ];
}

/**
 * Refuses if a surviving member's row is incorrect too. Those rows need a regular patch or an upgrade of all members
 * instead.
 */
function guardOtherRows(context: PlannerContext): readonly Reason[] {
  const extensions = context.binary?.extensions ?? null;
  return refuseMembersIf(
    extensions === null ? [] : context.reached,
    ({ row }) => row !== null && row.apiExtensions !== extensions,
    'several-odd-rows',
    (members) => ({ of: 'other-rows-odd', members }),
  );
}

/**
 * Every surviving member must report that another row blocks it, in the direction in which the dead member's row
 * differs.
 */
function guardCause(context: PlannerContext): readonly Reason[] {
  const isRaising = raisesDeadRow(context);
  return refuseMembersIf(
    inPhase(context, 'crash-looping', 'waiting'),
    (member) => !isBlockedByDeadRow(member, isRaising),
    'crash-loop-other-cause',
    (members) => ({ of: 'not-held-back', members }),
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
