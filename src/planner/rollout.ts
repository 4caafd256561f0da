/**
 * Decides whether an upgrade, a host update or a reboot may follow the cluster that goes first (`upgradeAfter`). The
 * approval card, the forecast and the start all ask `findRolloutObstacle`.
 *
 * Invariant: the rollout needs evidence that the change works there. Anything unknown holds it back.
 */
import type { ClusterName } from '../domain/common/ids.ts';
import { isHostMaintenance } from '../domain/common/operation-names.ts';
import { assessHealth, listStaleEntries } from '../domain/diagnosis/health.ts';
import type { Triage } from '../domain/remediation/triage.ts';
import type { Finding } from '../domain/finding/finding.ts';
import { getProblemTraits } from '../domain/finding/finding-kinds.ts';
import type { Incident } from '../domain/incident/incident.ts';
import type { RolloutObstacle, RunEvent } from '../domain/timeline/event-payloads.ts';
import { type KnownProblem, toProblemKey } from '../domain/observation/known-problems.ts';
import { parseReleaseVersion } from '../domain/observation/release.ts';
import type { UpgradeFacts } from '../domain/plan/effects.ts';
import { buildRequest, type ProcedureRequest } from '../domain/plan/operations/requests.ts';
import { isDowngrade, type Plan } from '../domain/plan/plan.ts';
import { listUnaccepted } from '../domain/problems/acceptance.ts';
import { isEnded, isRunInProgress, type Run } from '../domain/run/run.ts';
import { listAffectedMembers } from '../domain/run/steps.ts';
import { doesWorkOf, type IdleRequest, listRoundRuns, type MaintenanceRound, needsNoRun } from './maintenance-round.ts';

const REBOOT_IF_DUE: ProcedureRequest = { name: 'reboot', members: [], options: { needed: true } };

/** What Lockstep has stored about a cluster. Runs and incidents are newest first. */
export interface ClusterHistory {
  readonly runs: readonly Run[];
  readonly incidents: readonly Incident[];
  /** When a probe last found that a member's revision had changed (epoch ms). */
  readonly revisionChangedAt: number | null;
}

export interface RolloutEvidence extends ClusterHistory {
  /** From a fresh probe, with the acceptances applied. */
  readonly diagnosis: Triage;
  readonly idleRequests: readonly IdleRequest[];
  /** The problems that were open before that probe. */
  readonly problems: readonly KnownProblem[];
  readonly formatTitle: (finding: Finding) => string;
}

export type RolloutChange =
  | { readonly kind: 'upgrade'; readonly upgrade: UpgradeFacts }
  | { readonly kind: 'maintenance'; readonly round: MaintenanceRound };

export interface Rollout extends Pick<Plan, 'startsAt' | 'knownIncidents'> {
  readonly change: RolloutChange;
}

/** How the same change went on the first cluster. */
interface Trial {
  /** When the change began there. Null if it has not, or if the time is unknown. */
  readonly changedAt: number | null;
  /** The incident that the change was meant to repair. */
  readonly repaired: Run['incident'];
  readonly failure: RolloutObstacle | null;
  /** What the first cluster still lacks of the change. */
  readonly shortfall: RolloutObstacle | null;
}

/** Whether the first cluster must have had this kind of run before. A downgrade and a repairing reboot cannot wait. */
export function followsFirstCluster(plan: Plan): boolean {
  if (plan.upgrade !== undefined) return !isDowngrade(plan);
  return isHostMaintenance(plan.strategy) && plan.isRepair !== true;
}

export function findRolloutObstacle(rollout: Rollout, evidence: RolloutEvidence): RolloutObstacle | null {
  const { change, knownIncidents = [] } = rollout;
  const trial = assessTrial(change, evidence);
  if (trial.failure !== null) return trial.failure;

  const isKnown = ({ id, reopens, state }: Incident): boolean =>
    state === 'resolved' && knownIncidents.some((known) => known.id === id && known.reopens === reopens);
  const incident = listIncidentsSinceChange(change, evidence).find((each) => !isKnown(each));
  if (incident !== undefined) return { of: 'incident-since', incident: incident.id, severity: incident.severity };

  const unresolved = evidence.incidents.find(({ state, severity }) => state !== 'resolved' && severity !== 'minor');
  if (unresolved !== undefined) return { of: 'incident', incident: unresolved.id };

  const open = evidence.runs.find(isRunInProgress);
  if (open !== undefined) return { of: open.state === 'paused' ? 'run-paused' : 'run-open', run: open.id };
  return findPresentObstacle(trial, evidence);
}

function findPresentObstacle(trial: Trial, evidence: RolloutEvidence): RolloutObstacle | null {
  const { diagnosis } = evidence;
  if (assessHealth(diagnosis) === 'unknown') return { of: 'unread' };
  if (listUnaccepted(diagnosis).some(({ isAlert }) => isAlert)) return { of: 'outage' };
  if (!wasFullyRead(diagnosis)) return { of: 'unread' };
  if (trial.shortfall !== null) return trial.shortfall;
  const title = findNewProblemTitle(trial, evidence);
  return title === undefined ? null : { of: 'problem', title };
}

function assessTrial(change: RolloutChange, evidence: RolloutEvidence): Trial {
  return change.kind === 'upgrade' ? assessUpgrade(change.upgrade, evidence) : assessRound(change.round, evidence);
}

function assessUpgrade(upgrade: UpgradeFacts, evidence: RolloutEvidence): Trial {
  const run = findStartedUpgrade(upgrade, evidence);
  const hasRelease = evidence.diagnosis.members.some((member) => runsRelease(upgrade, member));
  const behind = listMembers(evidence.diagnosis).filter((member) => !runsRelease(upgrade, member));
  const versions = [...new Set(behind.flatMap(({ version }) => version ?? []))];
  return {
    changedAt: run?.startedAt ?? (hasRelease ? evidence.revisionChangedAt : null),
    repaired: run?.incident ?? null,
    failure: run !== undefined && hasFailed(run) ? { of: 'upgrade-failed', run: run.id } : null,
    shortfall: behind.length === 0 ? null : { of: 'other-release', runs: versions },
  };
}

/** Harm counts from the round's earliest run, so that a later run with nothing to do cannot hide it. */
function assessRound(round: MaintenanceRound, evidence: RolloutEvidence): Trial {
  const runs = listRoundRuns(round, evidence.runs);
  const earliest = runs.findLast(({ startedAt }) => startedAt !== null);
  const counterpart = runs.find((run) => doesWorkOf(round, run.strategy));
  const isMissing = counterpart === undefined && !needsNoRun(round, evidence.idleRequests);
  const failed = [runs[0], counterpart].find((run) => run !== undefined && hasFailed(run));
  return {
    changedAt: earliest?.startedAt ?? null,
    repaired: earliest?.incident ?? null,
    failure: failed === undefined ? null : { of: 'run-failed', run: failed.id },
    shortfall: isMissing ? { of: 'no-run', since: round.since } : findUnfinishedWork(runs, evidence),
  };
}

/** A round that had nothing to reboot counts only as long as no reboot is due, because that reboot is untested. */
function findUnfinishedWork(runs: readonly Run[], { diagnosis }: RolloutEvidence): RolloutObstacle | null {
  const waiting = runs.find(({ state }) => !isEnded(state));
  if (waiting !== undefined) return { of: 'run-waiting', run: waiting.id };
  const isDue = diagnosis.findings.some(({ kind }) => kind === 'reboot-due');
  const hasRebooted = runs.some((run) => listAffectedMembers(run, 'reboot').length > 0);
  return isDue && !hasRebooted ? { of: 'reboot-due' } : null;
}

function hasFailed({ state }: Run): boolean {
  return isEnded(state) && state !== 'succeeded';
}

function listMembers(diagnosis: Triage): Triage['members'] {
  return diagnosis.members.filter(({ member }) => !listStaleEntries(diagnosis).includes(member));
}

function wasFullyRead(diagnosis: Triage): boolean {
  const mayHaveLostInstances = diagnosis.unchecked?.some(
    (unchecked) => unchecked.source === 'instances' && unchecked.notRunning.count > 0,
  );
  const hasAnswered = listMembers(diagnosis).every(({ reachable, version }) => reachable && version !== null);
  return hasAnswered && mayHaveLostInstances !== true;
}

/** Finds an unaccepted problem that the change may have caused, whether the probe shows it or has lost sight of it. */
function findNewProblemTitle({ changedAt }: Trial, evidence: RolloutEvidence): string | undefined {
  const { diagnosis, problems, formatTitle } = evidence;
  const older = new Set(problems.filter(({ since }) => since <= (changedAt ?? -Infinity)).map(toProblemKey));
  const isSuspect = (problem: Pick<KnownProblem, 'kind' | 'member' | 'subject' | 'severity'>): boolean =>
    problem.severity !== 'info' && getProblemTraits(problem.kind).mayFollowRelease && !older.has(toProblemKey(problem));
  const shown = listUnaccepted(diagnosis).find(isSuspect);
  if (shown !== undefined) return formatTitle(shown.finding);
  return diagnosis.unverified?.find((problem) => problem.accepted === undefined && isSuspect(problem))?.title;
}

/** Lists the major and critical incidents that the first cluster has had since the change, oldest first. */
export function listIncidentsSinceChange(change: RolloutChange, evidence: RolloutEvidence): readonly Incident[] {
  const { changedAt, repaired } = assessTrial(change, evidence);
  if (changedAt === null) return [];
  return evidence.incidents
    .filter(({ severity, resolved }) => severity !== 'minor' && (resolved?.at ?? Infinity) > changedAt)
    .filter(({ id, reopens }) => id !== repaired || reopens > 0)
    .toReversed();
}

export function findStartedUpgrade(upgrade: UpgradeFacts, history: ClusterHistory): Run | undefined {
  return listUpgrades(upgrade, history).find(({ startedAt }) => startedAt !== null);
}

function listUpgrades({ version }: UpgradeFacts, { runs }: ClusterHistory): readonly Run[] {
  return runs.filter(({ plan }) => !isDowngrade(plan) && toRelease(plan.upgrade?.version ?? '') === toRelease(version));
}

/** Whether the obstacle is part of a rollout that goes to plan, and so is no reason to warn before the start. */
export function isExpected(obstacle: RolloutObstacle, rollout: Rollout, history: ClusterHistory): boolean {
  if (obstacle.of === 'run-open' || obstacle.of === 'run-waiting') return true;
  if (obstacle.of !== 'other-release' || rollout.change.kind !== 'upgrade') return false;
  const [latest] = listUpgrades(rollout.change.upgrade, history);
  return latest === undefined || (!isEnded(latest.state) && (latest.plan.startsAt ?? 0) < (rollout.startsAt ?? 0));
}

/** Whether the obstacle is a past event, which no waiting can remove. */
export function isLasting({ of }: RolloutObstacle): boolean {
  return of === 'upgrade-failed' || of === 'run-failed' || of === 'incident-since' || of === 'unconfigured';
}

/** Whether the obstacle is that the first cluster needs a reboot or a host update. No upgrade has such an obstacle. */
export function needsRunOnFirstCluster({ of }: RolloutObstacle): boolean {
  return of === 'no-run' || of === 'run-failed' || of === 'reboot-due';
}

/** Returns the next step for a run of this cluster that cannot start. */
export function getStepAfterObstacle(why: RunEvent | undefined, cluster: ClusterName): RunEvent<'look' | 'go-first'> {
  if (why?.code !== 'rollout-held') return { code: 'look', cluster };
  const { after, obstacle, strategy = 'upgrade' } = why;
  if (!needsRunOnFirstCluster(obstacle)) return { code: 'look', cluster: after };
  // Only a run that succeeds makes up for one that failed.
  const needed = obstacle.of === 'reboot-due' || (obstacle.of === 'no-run' && strategy === 'reboot');
  return { code: 'go-first', cluster: after, request: needed ? REBOOT_IF_DUE : buildRequest(strategy) };
}

/** Two builds of one release differ only in their revision. */
function runsRelease({ version, from, builds }: UpgradeFacts, member: Triage['members'][number]): boolean {
  const release = toRelease(version);
  if (toRelease(member.version ?? '') !== release) return false;
  return !from.map(toRelease).includes(release) || builds.some(({ revision }) => revision === member.revision);
}

function toRelease(version: string): string {
  return parseReleaseVersion(version) ?? version;
}
