/**
 * The problems and instances that an incident owns, and the one decision whether it is over. Times are epoch ms.
 *
 * Invariant: while the incident is unresolved, every recorded probe advances this together with the cluster's record. A
 * problem ends here only when the cluster's record says so.
 */
import type { InstanceGroup } from '../cluster/impact.ts';
import type { ProblemKind } from '../diagnosis/problem-sources.ts';
import { getProblemTraits } from '../finding/finding-kinds.ts';
import type { Finding } from '../finding/finding.ts';
import { toProblemKey, type AffectedInstance, type ProblemId } from '../observation/known-problems.ts';
import type { ClusterObservation } from '../observation/observation.ts';
import type { EndedProblem, RecordChange } from '../problems/advance.ts';
import { listProblems, listUndoneWork, type OpenProblem, type ProblemRecord } from '../problems/record.ts';
import { doesOwnDamage, isHostDown, isOnlyLossOfSight, type Sighting } from '../problems/sightings.ts';
import { withoutSuperseded, withoutSymptoms } from '../problems/symptoms.ts';
import { MINUTE_MS } from '../time/units.ts';
import type { Incident } from './incident.ts';
import { advanceOwnedInstances, takeInstances, type OwnedInstance } from './instance-downtime.ts';

export interface OwnedProblemEnd {
  /** It ended after `lastSeenAt`, and by `at`. */
  readonly at: number;
  readonly lastSeenAt: number;
  /** `eased`: what is left of it is only a warning. */
  readonly reason: EndedProblem['end'] | 'accepted' | 'eased';
}

/** One occurrence of a problem. */
export interface OwnedProblem extends ProblemId<ProblemKind> {
  /** False for a warning that the incident was opened to repair. */
  readonly wasAlert: boolean;
  /** It began after `after`, if that is known, and by `from`. */
  readonly after?: number | undefined;
  readonly from: number;
  readonly end: OwnedProblemEnd | null;
  readonly title: string;
  readonly titledAt: number;
  /** The earlier title that it had the longest. */
  readonly former?: { readonly title: string; readonly forMs: number } | undefined;
  /** What the uptime of a silent host showed when it returned. */
  readonly host?: 'kept-running' | 'restarted' | undefined;
  /** The instances that use the storage which the problem is about. */
  readonly users?: InstanceGroup | undefined;
}

export interface IncidentRecord {
  readonly problems: readonly OwnedProblem[];
  readonly instances: readonly OwnedInstance[];
  /** The silent hosts whose instances could not be named. */
  readonly unlisted: readonly string[];
  /** The alerts that a user has left behind by resolving an earlier incident, with their `alertedAt`, by key. */
  readonly dismissed: Readonly<Record<string, number>>;
  /** A user has opened or reopened it while the cluster had no outage, so only users change its state. */
  readonly isLeftToUsers: boolean;
  /** It was opened without a card, because the card of another cluster has called people for it. */
  readonly isGrouped?: boolean | undefined;
  /** Such a record may lack the end of a problem, so it does not show that a run has fixed nothing. */
  readonly isFromTimeline?: true;
  /** It was read from a timeline that names only some of the instances. */
  readonly isPartial?: boolean | undefined;
}

export interface TrackedIncident extends Incident {
  readonly owned: IncidentRecord;
}

export const EMPTY_INCIDENT_RECORD: IncidentRecord = {
  problems: [],
  instances: [],
  unlisted: [],
  dismissed: {},
  isLeftToUsers: false,
};

/** Beyond this many, the oldest problems that have ended are only in the timeline. */
const MAX_ENDED_PROBLEMS = 5_000;

/** A host counts as down only once its heartbeats are late, which takes less than this. */
const ESCALATION_MS = 2 * MINUTE_MS;

/** A member that was declared dead is an outage until it is removed, even if no probe was recorded before. */
export function warrantsIncident({ isAlert, kind, accepted }: OpenProblem): boolean {
  return isAlert || (kind === 'declared-dead' && accepted === undefined);
}

export function listOpenProblems({ problems }: IncidentRecord): readonly OwnedProblem[] {
  return problems.filter(({ end }) => end === null);
}

/**
 * Lists the incident's open problems and the undone work or, if it has none, the problems of the cluster that nobody has
 * dismissed, without symptoms.
 */
export function selectProblems(owned: IncidentRecord, record: ProblemRecord): readonly OpenProblem[] {
  const keys = new Set(listOpenProblems(owned).map(toProblemKey));
  const open = listProblems(record);
  const own = open.filter((problem) => keys.has(toProblemKey(problem)));
  const selected =
    own.length > 0
      ? [...new Set([...own, ...listUndoneWork(record)])]
      : open.filter((problem) => !(toProblemKey(problem) in owned.dismissed));
  return withoutSuperseded(withoutSymptoms(selected));
}

/** Makes these open problems the incident's, with the instances that have been affected since they began. */
export function takeProblems(
  owned: IncidentRecord,
  record: ProblemRecord,
  problems: readonly OpenProblem[],
): IncidentRecord {
  const open = new Set(listOpenProblems(owned).map(toProblemKey));
  const added = problems.filter((problem) => !open.has(toProblemKey(problem))).map(toOwnedProblem);
  if (added.length === 0) return owned;
  const keys = new Set(added.map(toProblemKey));
  const dismissed = Object.fromEntries(Object.entries(owned.dismissed).filter(([key]) => !keys.has(key)));
  const onset = added.reduce((first, { from }) => Math.min(first, from), Infinity);
  const affected = record.instances.filter(({ since, member }) => since >= onset && !isDown(dismissed, member));
  return {
    ...owned,
    problems: [...owned.problems, ...added],
    instances: takeInstances(owned.instances, affected),
    unlisted: [...new Set([...owned.unlisted, ...record.unlisted.filter((member) => !isDown(dismissed, member))])],
    dismissed,
  };
}

function toOwnedProblem(problem: OpenProblem): OwnedProblem {
  const { kind, member, subject, since, after, alertedAt } = problem;
  const title = problem.ownTitle ?? problem.title;
  const from = alertedAt !== null && alertedAt - since > ESCALATION_MS ? alertedAt : since;
  return { kind, member, subject, wasAlert: problem.isAlert, after, from, end: null, title, titledAt: from };
}

function isDown(dismissed: IncidentRecord['dismissed'], member: string | null): boolean {
  return member !== null && `outage@${member}` in dismissed;
}

/** Lists the alerts that are the incident's to take. A new symptom of a dismissed outage is dismissed with it. */
export function listUndismissed({ dismissed }: IncidentRecord, record: ProblemRecord): readonly OpenProblem[] {
  return record.problems.filter(
    (problem) =>
      warrantsIncident(problem) &&
      !(toProblemKey(problem) in dismissed) &&
      (!isDown(dismissed, problem.member) || doesOwnDamage(problem)),
  );
}

/** Returns what a resolved incident has left open, for the next one. Without its record, that is every alert of the time. */
export function listDismissed(
  resolved: IncidentRecord | undefined,
  resolvedAt: number,
  record: ProblemRecord,
): IncidentRecord['dismissed'] {
  const left =
    resolved && new Set([...listOpenProblems(resolved).map(toProblemKey), ...Object.keys(resolved.dismissed)]);
  const same = record.problems.filter(
    (problem) => (problem.alertedAt ?? Infinity) <= resolvedAt && (left?.has(toProblemKey(problem)) ?? true),
  );
  return Object.fromEntries(same.map((problem) => [toProblemKey(problem), problem.alertedAt ?? 0]));
}

export interface IncidentProbe extends Pick<RecordChange, 'record' | 'ended'> {
  readonly before: ProblemRecord;
  readonly observation: ClusterObservation;
  /** The keys of the alerts that a run in progress has announced. */
  readonly announced: ReadonlySet<string>;
  readonly sightings: readonly Sighting[];
  /** The title for a host that was called down, but has not restarted. */
  readonly formatCutOff: (member: string) => string;
}

export function advanceIncidentRecord(owned: IncidentRecord, probe: IncidentProbe): IncidentRecord {
  const { record, announced } = probe;
  const open = new Map(record.problems.map((problem) => [toProblemKey(problem), problem]));
  const dismissed = Object.fromEntries(
    Object.entries(owned.dismissed).filter(([key, alertedAt]) => open.get(key)?.alertedAt === alertedAt),
  );
  const advanced = {
    ...owned,
    problems: advanceOwnedProblems(owned.problems, open, probe),
    ...advanceOwnedInstances(owned, probe, (member) => !isDown(dismissed, member)),
    dismissed,
  };
  const alerts = listUndismissed(advanced, record).filter((problem) => !announced.has(toProblemKey(problem)));
  return takeProblems(advanced, record, alerts);
}

function advanceOwnedProblems(
  problems: readonly OwnedProblem[],
  open: ReadonlyMap<string, OpenProblem>,
  probe: IncidentProbe,
): readonly OwnedProblem[] {
  const { before, record, ended, observation, sightings } = probe;
  const findings = new Map(sightings.map(({ key, finding }) => [key, finding]));
  const at = observation.endedAt;
  const ends = new Map(ended.map((problem) => [toProblemKey(problem), problem]));
  const advanced = problems.map((owned): OwnedProblem => {
    if (owned.end !== null) return owned;
    const key = toProblemKey(owned);
    const [problem, last] = [open.get(key), ends.get(key)];
    const lastSeenAt = last?.lastSeenAt ?? before.probe?.endedAt ?? at;
    if (last !== undefined)
      return { ...withHostEvidence(owned, problems, probe), end: { at, lastSeenAt, reason: last.end } };
    // It has ended while the incident was resolved.
    if (problem === undefined) return endOwned(owned, record.ended[key] ?? at, 'cleared');
    if (problem.accepted !== undefined) return endOwned(owned, problem.accepted.at, 'accepted');
    if (owned.wasAlert && !warrantsIncident(problem)) return { ...owned, end: { at, lastSeenAt, reason: 'eased' } };
    // Without a quorum, a host that is down only shows as unreachable.
    return isHostDown(owned) && open.has('quorum-lost')
      ? owned
      : retitle(withUsers(owned, findings.get(key)), problem.ownTitle ?? problem.title, at);
  });
  const dropped = new Set(advanced.filter(({ end }) => end !== null).slice(0, -MAX_ENDED_PROBLEMS));
  return advanced.filter((problem) => !dropped.has(problem));
}

/** A silent host is called down, until its uptime shows whether it was. */
function withHostEvidence(
  owned: OwnedProblem,
  problems: readonly OwnedProblem[],
  { observation, formatCutOff }: IncidentProbe,
): OwnedProblem {
  const node = observation.members.find(({ member }) => member === owned.member);
  const uptimeMs = node?.facts?.uptimeMs;
  if (owned.kind !== 'member-unreachable' || node === undefined || uptimeMs === undefined) return owned;
  const hasBootedSince = ({ after, from }: OwnedProblem): boolean =>
    observation.endedAt - uptimeMs > (after ?? from - ESCALATION_MS);
  if (hasBootedSince(owned)) return { ...owned, host: 'restarted' };
  if (problems.some((other) => other.member === owned.member && hasBootedSince(other))) return owned;
  const title = isHostDown(owned) && { title: formatCutOff(node.member), former: undefined };
  return { ...owned, ...title, host: 'kept-running' };
}

function withUsers(owned: OwnedProblem, finding: Finding | undefined): OwnedProblem {
  if (finding === undefined || !('instanceCount' in finding.says)) return owned;
  return { ...owned, users: { names: finding.says.instances, count: finding.says.instanceCount } };
}

function endOwned(owned: OwnedProblem, at: number, reason: OwnedProblemEnd['reason']): OwnedProblem {
  return { ...owned, end: { at, lastSeenAt: at, reason } };
}

/** A title that differs only in a count or an age is the same title. */
function retitle(owned: OwnedProblem, title: string, at: number): OwnedProblem {
  const withoutNumbers = (text: string): string => text.replaceAll(/\b\d+\b/g, '');
  if (withoutNumbers(title) === withoutNumbers(owned.title)) return owned;
  const forMs = at - owned.titledAt;
  const former = forMs > (owned.former?.forMs ?? -1) ? { title: owned.title, forMs } : owned.former;
  return { ...owned, title, titledAt: at, former };
}

/** Returns the title that the problem had the longest, because the first one is often a guess. */
export function getLastingTitle({ title, titledAt, former, end }: OwnedProblem, now: number): string {
  return former !== undefined && former.forMs > (end?.at ?? now) - titledAt ? former.title : title;
}

export interface IncidentVerdict {
  /** `mitigated`: its problems have ended, but not all of its instances run again, or a run has left work undone. */
  readonly state: 'open' | 'mitigated' | 'resolved';
  /** The instances that are still down, or may be. */
  readonly down: readonly AffectedInstance[];
}

/** Decides whether an incident is over, for monitoring and for runs. */
export function judgeIncident(owned: IncidentRecord, record: ProblemRecord): IncidentVerdict {
  const names = new Set(owned.instances.filter(({ current }) => current !== null).map(({ name }) => name));
  const outages = record.problems.filter(({ kind }) => kind === 'outage');
  const lost = new Set<string | null>(outages.map(({ member }) => member));
  const affected = record.instances.filter(({ name }) => names.has(name));
  const down = affected.filter(
    ({ condition, member }) => condition === 'down' || (condition === 'unknown' && lost.has(member)),
  );
  // An operation may be starting the instance, which excuses it for a few minutes.
  const isUndecided = affected.some(({ condition }) => condition === 'changing');
  if (isUndecided || listOpenProblems(owned).length > 0) return { state: 'open', down };
  return { state: down.length + listUndoneWork(record).length > 0 ? 'mitigated' : 'resolved', down };
}

/**
 * Whether one of the problems was this incident's. An outage with another cause is another problem, and a loss of sight
 * counts only if there is nothing else.
 */
export function isRecurrence(owned: IncidentRecord, problems: readonly OpenProblem[]): boolean {
  if (owned.isLeftToUsers) return false;
  const keys = new Set(owned.problems.map(toProblemKey));
  const wasOwned = (problem: OpenProblem): boolean => keys.has(toProblemKey(problem));
  const causes = problems.filter((problem) => problem.kind !== 'outage' && !isOnlyLossOfSight(problem));
  return causes.length > 0 ? causes.some(wasOwned) : problems.length > 0 && problems.every(wasOwned);
}

/** Lists what a request for a repair takes: every outage or, without one, the faults that a run can repair. */
export function listRepairable(record: ProblemRecord): readonly OpenProblem[] {
  const alerts = record.problems.filter(warrantsIncident);
  if (alerts.length > 0) return alerts;
  return record.problems.filter(({ kind, severity, accepted }) => {
    const { isFault, repairedBy } = getProblemTraits(kind);
    return isFault && repairedBy !== null && severity !== 'info' && accepted === undefined;
  });
}
