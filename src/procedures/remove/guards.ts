/** The conditions for removing a member. They are checked for the plan, and again before each move and the removal. */
import { memberNames, type MemberName } from '../../domain/common/ids.ts';
import { findHostLife } from '../../domain/maintenance/signs-of-life.ts';
import type { LifeSign } from '../../domain/plan/operations/removal.ts';
import type { PortState } from '../../domain/observation/removal-facts.ts';
import { guardAddresses, guardCertificates, guardHosts } from '../shared/guard-members.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import { type Reason, refuseIf } from '../shared/reasons.ts';
import { findRemovalFacts, type RemovalSubject } from './subject.ts';
import { selectFence } from '../../domain/diagnosis/shared/fence.ts';
import { isOnline } from '../../domain/cluster/liveness.ts';
import { guardUnasked } from '../shared/guard-health.ts';

/** Returns the context in which only the survivors are configured. Other members may be dead as well. */
export function toSurvivorContext(context: PlannerContext, survivors: readonly ReachedMember[]): PlannerContext {
  return { ...context, members: survivors, reached: survivors };
}

/** Requires one cluster with a leader, whose online members are the configured ones. */
export function guardSurvivors(context: PlannerContext, { member, survivors }: RemovalSubject): readonly Reason[] {
  const splits = context.input.diagnosis.findings
    .filter(({ kind }) => kind === 'cluster-split')
    .map((finding): Reason => ({ code: 'inventory-mismatch', says: { of: 'finding', finding, as: 'sentence' } }));
  if (splits.length > 0) return splits;
  const unasked = guardUnasked(context.reached.filter((one) => one.member !== member));
  if (unasked.length > 0) return unasked;
  if (survivors.length === 0) return [{ code: 'quorum-lost', says: { of: 'removal-needs-leader', member } }];
  const own = toSurvivorContext(context, survivors);
  return [...guardHosts(own), ...guardAddresses(own), ...guardCertificates(own)];
}

/** Refuses on every sign of life. A plain probe lacks the survivors' reports, so it never passes. */
export function guardDead(context: PlannerContext, subject: RemovalSubject): readonly Reason[] {
  const { member, row, hosts } = subject;
  const own = context.reached.find((one) => one.member === member);
  if (row !== null && own !== undefined && isOnline(own) && own.facts.clustered === true) {
    return [toLifeReason(member, { kind: 'online' })];
  }
  const signs = hosts.flatMap((host): readonly Reason[] => {
    const sign = findHostLife(host);
    return sign === null
      ? []
      : [{ code: 'member-not-dead', says: { of: 'member-alive', member, sign, fence: selectFence(host) } }];
  });
  if (context.input.maintenance !== undefined) return [...signs, ...guardPeersSilent(context, subject)];
  return signs.length > 0 ? signs : [findReasonWithoutReports(context, member)];
}

/** A plain probe has the heartbeats, so the advice can already tell that a request would have to wait. */
function findReasonWithoutReports({ heartbeats, offlineThresholdMs }: PlannerContext, member: MemberName): Reason {
  const own = heartbeats.get(member);
  if (own?.isLate === false) {
    const ageS = Math.round(own.ageMs / 1000);
    return toLifeReason(member, { kind: 'heartbeat', ageS, thresholdS: offlineThresholdMs / 1000 });
  }
  const isStalled = own !== undefined && [...heartbeats.values()].every(({ isLate }) => isLate);
  return { code: 'probe-incomplete', says: { of: isStalled ? 'heartbeats-stalled' : 'removal-not-read', member } };
}

/** Requires every survivor's report. */
export function guardReports(context: PlannerContext, { member, survivors }: RemovalSubject): readonly Reason[] {
  if (context.input.maintenance === undefined)
    return [{ code: 'probe-incomplete', says: { of: 'removal-not-read', member } }];
  return survivors.flatMap(({ member: reader }): readonly Reason[] => {
    const removal = context.input.maintenance?.find((one) => one.member === reader)?.removal;
    if (removal?.ok === true) return [];
    const error = removal?.error ?? '';
    return [{ code: 'probe-incomplete', says: { of: 'removal-unread', member, reader, error } }];
  });
}

/** Refuses if a survivor has heard from the member or can connect to it. */
function guardPeersSilent(context: PlannerContext, subject: RemovalSubject): readonly Reason[] {
  const { member, address } = subject;
  const unread = guardReports(context, subject);
  if (unread.length > 0 || address === null) return unread;
  const answered = listPortReaders(context, subject, 'answers');
  const untested = listPortReaders(context, subject, 'unknown');
  return [
    ...guardHeartbeat(context, subject),
    ...(answered.length === 0 ? [] : [toLifeReason(member, { kind: 'port', address, from: answered })]),
    ...refuseIf(untested.length > 0, 'probe-incomplete', { of: 'port-untested', address, from: untested }),
  ];
}

function guardHeartbeat(context: PlannerContext, { member, survivors }: RemovalSubject): readonly Reason[] {
  const reasons = survivors.flatMap(({ member: reader }): readonly Reason[] => {
    const facts = findRemovalFacts(context, reader);
    if (facts === null || facts.row === null) return [];
    const { heartbeatAgeS: ageS, offlineThresholdS: thresholdS } = facts.row;
    if (ageS <= thresholdS) return [toLifeReason(member, { kind: 'heartbeat', ageS, thresholdS })];
    const isStalled = facts.members.every(({ heartbeatAgeS }) => heartbeatAgeS > thresholdS);
    return refuseIf(isStalled, 'probe-incomplete', { of: 'heartbeats-stalled', member });
  });
  return reasons.slice(0, 1);
}

/**
 * Lists the survivors that found the member's cluster port in this state. Heartbeats do not carry a raft entry without a
 * row, so soon only the leader knows its address and can test it.
 */
export function listPortReaders(
  context: PlannerContext,
  { row, address, survivors }: RemovalSubject,
  state: PortState,
): readonly MemberName[] {
  const informed = survivors.filter(
    ({ facts }) => row !== null || facts.raft?.some((entry) => address === entry.address) === true,
  );
  return memberNames(informed).filter((reader) => {
    const test = findRemovalFacts(context, reader)?.ports.find((port) => address === port.address);
    return (test?.state ?? 'unknown') === state;
  });
}

function toLifeReason(member: MemberName, sign: LifeSign): Reason {
  return { code: 'member-not-dead', says: { of: 'member-alive', member, sign } };
}
