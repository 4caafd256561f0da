/**
 * The operation `remove` takes a dead member out of the cluster: it dumps the database, moves the instances on shared
 * storage, removes the member by force, and cleans up its raft entry. Of a member without a row, only that entry is left
 * to remove. Of a failed join, it deletes the pending row.
 */
import { editDistance } from '../../domain/common/edit-distance.ts';
import { memberNames, type MemberName } from '../../domain/common/ids.ts';
import { MAX_RESCUED_INSTANCES } from '../../domain/plan/operations/removal-steps.ts';
import type { Suggestion, ProcedureRules } from '../procedure.ts';
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import type { OperationRequest, PlannedOperation } from '../../domain/plan/operations/requests.ts';
import type { RemoveTypes } from '../../domain/plan/operations/removal.ts';
import { MAX_MEMBER_RECORDS, type RemovalFacts } from '../../domain/observation/removal-facts.ts';
import type { StageGate } from '../../domain/plan/step.ts';
import { guardDisk } from '../shared/guard-health.ts';
import { type PlannerContext, type ReachedMember, selectApprovedOrFirst } from '../shared/planner-context.ts';
import { type Reason, refuseIf } from '../shared/reasons.ts';
import { getPlanRunId, type StageDraft } from '../shared/stage-drafts.ts';
import { buildInstalledTargets } from '../shared/targets.ts';
import { getRebootSettings, requireOnlyMember } from '../shared/evacuation.ts';
import { guardDead, guardSurvivors, listPortReaders, toSurvivorContext } from './guards.ts';
import { assessLosses, type Losses } from './losses.ts';
import { guardFailedJoin, guardStillPending } from './pending.ts';
import { findRemovalFacts, findSubject, listOrphans, nameOrphan, type RemovalSubject } from './subject.ts';
import { verifyRemoval } from './verify.ts';
import { isPending } from '../../domain/cluster/freshness.ts';

type RemoveRequest = OperationRequest<'remove'>;

/** Long enough to repeat a probe that was incomplete. A member that has returned keeps the gate closed. */
const GATE_WAIT_S = 10;
/** LXD copies images between the remaining members during a removal. */
const REMOVAL_WAIT_S = 1800;
/** Members learn the raft configuration from the leader's heartbeats. */
const RAFT_WAIT_S = 90;
const MAX_TYPO_EDITS = 2;

export const remove: ProcedureRules<'remove'> = {
  needsMaintenanceFacts: () => true,
  findBlockers,
  suggest,
  stages: buildStages,
  details: describeRemoval,
  targets: (context, request) => buildInstalledTargets(context, findRequested(context, request).survivors),
  skippedMembers(context, request) {
    const { survivors, hosts } = findRequested(context, request);
    const configured = new Set([...memberNames(context.members), ...memberNames(hosts)]);
    return [...configured].filter((name) => !memberNames(survivors).includes(name));
  },
  checkGate,
  verify: verifyRemoval,
};

function findRequested(context: PlannerContext, request: RemoveRequest): RemovalSubject {
  return findSubject(context, requireOnlyMember(request));
}

function findBlockers(context: PlannerContext, request: RemoveRequest): readonly Reason[] {
  const subject = findRequested(context, request);
  const { member, row, address, survivors } = subject;
  const unavailable = guardSurvivors(context, subject);
  if (unavailable.length > 0) return unavailable;
  if (address === null) return [refuseUnknownMember(context, subject)];
  const blockers = isPending(row) ? guardFailedJoin(context, subject) : guardDead(context, subject);
  if (blockers.length > 0) return blockers;
  const { via, facts, losses } = assessRemoval(context, request);
  if (facts.records.length > MAX_MEMBER_RECORDS) {
    return [{ code: 'strategy-not-available', says: { of: 'too-many-records', member, limit: MAX_MEMBER_RECORDS } }];
  }
  return [
    ...memberNames(survivors).flatMap((target) =>
      refuseIf(
        losses.rescues.filter(({ to }) => to === target).length > MAX_RESCUED_INSTANCES,
        'strategy-not-available',
        {
          of: 'too-many-rescues',
          member,
          target,
          limit: MAX_RESCUED_INSTANCES,
        },
      ),
    ),
    ...guardDisk(toSurvivorContext(context, [via])),
    ...guardApprovedLosses(context, member, losses),
  ];
}

function refuseUnknownMember(context: PlannerContext, { member, survivors }: RemovalSubject): Reason {
  const members = survivors[0]?.facts.nodes?.rows.map(({ name }) => name) ?? [];
  const orphans = [...new Set(listOrphans(survivors).map(nameOrphan))];
  const cluster = context.input.cluster.name;
  const closest = findClosestName(context, member, members);
  return {
    code: 'nothing-to-do',
    says: { of: 'nothing-to-remove', cluster, member, members, orphans, ...(closest !== undefined && { closest }) },
  };
}

/** A configured name is no typo: that member has already been removed. A tie gives no name. */
function findClosestName(context: PlannerContext, typed: MemberName, names: readonly string[]): string | undefined {
  if (memberNames(context.members).includes(typed)) return undefined;
  const distance = Math.min(MAX_TYPO_EDITS, ...names.map((name) => editDistance(typed, name)));
  const closest = names.filter((name) => editDistance(typed, name) === distance);
  return closest.length === 1 ? closest[0] : undefined;
}

/** The approval covers exactly the records that the plan lists. */
function guardApprovedLosses({ input }: PlannerContext, member: MemberName, { lost }: Losses): readonly Reason[] {
  const details = input.approved?.operation?.details;
  if (details === undefined || !('lost' in details)) return [];
  const added = listMissing(lost, details.lost);
  const gone = listMissing(details.lost, lost);
  return refuseIf(added.length + gone.length > 0, 'stale', { of: 'losses-changed', member, added, gone });
}

function listMissing(all: Losses['lost'], others: Losses['lost']): readonly string[] {
  return all.flatMap(({ kind, names }) => {
    const known = new Set(others.find((one) => one.kind === kind)?.names);
    return names.filter((name) => !known.has(name));
  });
}

/** Without a leader, the remediation list has the next step. Every other refusal says itself what to do. */
function suggest(context: PlannerContext, request: RemoveRequest, reasons: readonly Reason[]): Suggestion | null {
  const cluster = context.input.cluster.name;
  const again = { name: 'remove', cluster, members: request.members, options: request.options } as const;
  const says = reasons[0]?.says;
  if (says === undefined) return null;
  if (says.of === 'nothing-to-remove') return { hint: 'no-member', command: buildNextCommand('status', cluster) };
  const wait = { hint: 'wait', command: again } as const;
  if (says.of === 'member-alive') {
    if (says.sign.kind === 'online') return { hint: 'nothing', command: buildNextCommand('status', cluster) };
    if (says.sign.kind === 'heartbeat' && reasons.length === 1) return wait;
    return { hint: 'fence', command: again };
  }
  if (['removal-unread', 'heartbeats-stalled', 'removal-pending'].includes(says.of)) return wait;
  if (says.of === 'port-untested') return { hint: 'missing', command: buildNextCommand('doctor', cluster) };
  return ['pending-has-records', 'too-many-records', 'too-many-rescues'].includes(says.of)
    ? { hint: 'fix', command: buildNextCommand('status', cluster) }
    : null;
}

interface Removal extends RemovalSubject {
  readonly address: string;
  readonly via: ReachedMember;
  readonly facts: RemovalFacts;
  readonly host: RemoveTypes['details']['host'];
  readonly losses: Losses;
}

/** Throws unless the guards have passed. */
function assessRemoval(context: PlannerContext, request: RemoveRequest): Removal {
  const subject = findRequested(context, request);
  const { member, address, survivors } = subject;
  const via = selectApprovedOrFirst(context, 'dump-database', survivors);
  const facts = via === null ? null : findRemovalFacts(context, via.member);
  if (via === null || facts === null || address === null) throw new Error(`the removal of ${member} was not assessed`);
  const host = classifyHost(context, subject);
  const losses = assessLosses(context, facts, survivors, request.options);
  const rescues = losses.rescues.map((one) =>
    host === 'rejecting' ? { ...one, after: 'host-answers' as const } : one,
  );
  return { ...subject, address, via, facts, host, losses: { ...losses, rescues } };
}

function buildStages(context: PlannerContext, request: RemoveRequest): readonly StageDraft[] {
  const { member, row, address, survivors, via, facts, host, losses } = assessRemoval(context, request);
  const run = getPlanRunId(context);
  const gate = { check: 'member-dead', member, waitS: GATE_WAIT_S };
  const dump: StageDraft = { members: [via], paramsFor: () => ({ kind: 'dump-database', run }) };
  const ports = survivors.flatMap((one) => findRemovalFacts(context, one.member)?.ports ?? []);
  const recordedAs = ports.find((port) => port.address === address)?.recordedAs ?? address;
  const cleanUp: StageDraft = {
    members: survivors,
    paramsFor: () => ({ kind: 'remove-raft-entry', address: recordedAs, waitS: RAFT_WAIT_S }),
  };
  if (row === null) return [dump, { ...cleanUp, gate }];
  if (isPending(row)) {
    const deletion: StageDraft = {
      members: [via],
      paramsFor: () => ({ kind: 'delete-pending-row', run, rowId: row.id }),
      gate,
    };
    return [dump, deletion, cleanUp];
  }
  const { rescues, recordsSha256 } = losses;
  const rescue: StageDraft = {
    members: survivors.filter((one) => rescues.some(({ to }) => to === one.member)),
    paramsFor(target) {
      const own = rescues.filter(({ to }) => to === target.member);
      return {
        kind: 'rescue-instances',
        run,
        rowId: row.id,
        instances: own.map(({ id }) => id),
        start: own.filter(({ after }) => after === 'started').map(({ id }) => id),
        withBackups: own.filter(({ hasBackups }) => hasBackups).map(({ id }) => id),
        ...(host === 'fenced' || host === 'rejecting' ? { host } : {}),
        waitS: getRebootSettings(context).evacuationTimeoutS,
      };
    },
    gate: { ...gate, check: 'host-silent' },
  };
  if (facts.isMicroCloud) return [dump, rescue];
  const removal: StageDraft = {
    members: [via],
    paramsFor: () => ({ kind: 'remove-member', run, rowId: row.id, recordsSha256, waitS: REMOVAL_WAIT_S }),
    gate,
  };
  return [dump, rescue, removal, cleanUp];
}

function describeRemoval(context: PlannerContext, request: RemoveRequest): RemoveTypes['details'] {
  const removal = assessRemoval(context, request);
  const { member, row, address, hosts, via, facts, losses } = removal;
  const others = facts.members.filter(({ name }) => name !== member);
  return {
    rowId: row?.id ?? null,
    address,
    via: via.member,
    rescued: losses.rescues.map(({ project, name, to, after }) => ({ project, name, to, after })),
    abandoned: losses.abandoned,
    lost: losses.lost,
    host: removal.host,
    ...(isPending(row) && { isPending: true }),
    ...(row !== null && !isPending(row) && facts.isMicroCloud ? { isHandedOver: true } : {}),
    ...(context.reached.some((one) => one.facts.networks?.some(({ isOvn }) => isOvn)) && { hasOvn: true }),
    isConfigured: hosts.length > 0,
    remaining: others.length,
    offline: others
      .filter(({ heartbeatAgeS }) => heartbeatAgeS > (facts.row?.offlineThresholdS ?? Infinity))
      .map(({ name }) => name),
  };
}

function classifyHost(context: PlannerContext, subject: RemovalSubject): RemoveTypes['details']['host'] {
  if (subject.hosts.some(({ facts }) => facts !== null)) return 'fenced';
  const reactsToSsh = subject.hosts.some(({ reach }) => reach.kind === 'unreachable' && reach.sign !== undefined);
  if (reactsToSsh || listPortReaders(context, subject, 'refused').length > 0) return 'rejecting';
  return subject.hosts.length > 0 ? 'silent' : 'unconfigured';
}

/** Only the run's own members are asked about the dead one. Once nothing is left of it, the steps change nothing. */
function checkGate(
  context: PlannerContext,
  { member, check }: StageGate,
  { details, skipped = [] }: PlannedOperation<'remove'>,
): readonly Reason[] {
  const found = findSubject(context, member);
  const subject = { ...found, survivors: found.survivors.filter((one) => !skipped.includes(one.member)) };
  const unavailable = guardSurvivors(context, subject);
  if (unavailable.length > 0 || subject.address === null) return unavailable;
  if (subject.row !== null && subject.row.id !== details.rowId) {
    return [{ code: 'member-not-dead', says: { of: 'member-rejoined', member } }];
  }
  if (details.isPending) return guardStillPending(context, subject);
  const alive = guardDead(context, subject);
  if (alive.length > 0 || check !== 'host-silent' || details.host === 'rejecting') return alive;
  return refuseIf(classifyHost(context, subject) === 'rejecting', 'member-not-dead', {
    of: 'removal-host-answers',
    member,
  });
}
