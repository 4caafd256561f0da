/**
 * Decides whether an upgrade, a host update or a reboot may follow the cluster that goes first (`upgradeAfter`). The
 * approval card, the forecast and the start all ask `findRolloutObstacle`.
 *
 * Invariant: the rollout needs evidence that the change works there. Anything unknown holds it back.
 */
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
import { isKernelPackage, type StagedPackage } from '../domain/plan/operations/host-updates.ts';
import { buildRequest, type ProcedureRequest } from '../domain/plan/operations/requests.ts';
import { isDowngrade, type Plan, readProcedure } from '../domain/plan/plan.ts';
import { listUnaccepted } from '../domain/problems/acceptance.ts';
import { isEnded, isRunInProgress, type Run } from '../domain/run/run.ts';
import { listAffectedMembers } from '../domain/run/steps.ts';
import { listHostsLeft } from '../domain/run/window-end.ts';
import { listRoundRuns, type MaintenanceRound, needsNoRun } from './maintenance-round.ts';
import { applyPlan, bringsAny, type HostVersions, listUntested } from './untested-packages.ts';

const SELECTING_OPTIONS = ['security', 'only', 'except', 'no-reboot'];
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
  /** When a reboot or a host update was refused because it had nothing to do. */
  readonly idleAt: readonly number[];
  /** The hosts whose packages could be read. They are read only for a host update. */
  readonly hosts: readonly HostVersions[];
  /** The problems that were open before that probe. */
  readonly problems: readonly KnownProblem[];
  readonly formatTitle: (finding: Finding) => string;
}

export type RolloutChange =
  | { readonly kind: 'upgrade'; readonly upgrade: UpgradeFacts }
  | { readonly kind: 'packages'; readonly packages: readonly StagedPackage[] }
  | { readonly kind: 'reboot'; readonly round: MaintenanceRound };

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
  if (change.kind === 'upgrade') return assessUpgrade(change.upgrade, evidence);
  return change.kind === 'packages' ? assessPackages(change.packages, evidence) : assessRound(change.round, evidence);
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

/** Harm counts from the first run that has brought one of the packages. */
function assessPackages(packages: readonly StagedPackage[], evidence: RolloutEvidence): Trial {
  const started = evidence.runs
    .filter(({ strategy, startedAt }) => strategy === 'update-hosts' && startedAt !== null)
    .toSorted((a, b) => (a.startedAt ?? 0) - (b.startedAt ?? 0));
  const earliest = started.find(({ plan }) => bringsAny(plan, packages));
  const latest = earliest && started.at(-1);
  const names = toPackageNames(listUntested(packages, evidence.hosts));
  const isRead = evidence.hosts.length >= listMembers(evidence.diagnosis).length;
  return {
    changedAt: earliest?.startedAt ?? null,
    repaired: earliest?.incident ?? null,
    failure: latest !== undefined && hasFailed(latest) ? { of: 'run-failed', run: latest.id } : null,
    shortfall: names.length > 0 ? { of: 'older-packages', names } : isRead ? null : { of: 'unread' },
  };
}

/** Returns the names as `--except` takes them, which for all parts of a kernel is `linux`. */
function toPackageNames(packages: readonly StagedPackage[]): readonly string[] {
  return [...new Set(packages.map((each) => (isKernelPackage(each) ? 'linux' : each.name)))].toSorted();
}

/** Names the packages that the first cluster will still lack at the start, after the runs that come before it there. */
export function forecastUntested({ change, startsAt }: Rollout, { runs, hosts }: RolloutEvidence): readonly string[] {
  if (change.kind !== 'packages') return [];
  const earlier = runs.filter(({ state, plan }) => !isEnded(state) && (plan.startsAt ?? 0) < (startsAt ?? 0));
  return toPackageNames(listUntested(change.packages, earlier.map(({ plan }) => plan).reduce(applyPlan, hosts)));
}

/** Harm counts from the round's earliest run, so that a later run with nothing to do cannot hide it. */
function assessRound(round: MaintenanceRound, evidence: RolloutEvidence): Trial {
  const runs = listRoundRuns(round, evidence.runs);
  const earliest = runs.findLast(({ startedAt }) => startedAt !== null);
  const [latest] = runs;
  const isMissing = latest === undefined && !needsNoRun(round, evidence.idleAt);
  return {
    changedAt: earliest?.startedAt ?? null,
    repaired: earliest?.incident ?? null,
    failure: latest !== undefined && hasFailed(latest) ? { of: 'run-failed', run: latest.id } : null,
    shortfall: isMissing ? { of: 'no-run', since: round.since } : findUnfinishedWork(runs, evidence),
  };
}

/** A round that had nothing to reboot counts only as long as no reboot is due, because that reboot is untested. */
function findUnfinishedWork(runs: readonly Run[], { diagnosis }: RolloutEvidence): RolloutObstacle | null {
  const waiting = runs.find(({ state }) => !isEnded(state));
  if (waiting !== undefined) return { of: 'run-waiting', run: waiting.id };
  if (runs[0] !== undefined && listHostsLeft(runs[0]).length > 0) return { of: 'run-incomplete', run: runs[0].id };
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
export function isExpected(obstacle: RolloutObstacle, rollout: Rollout, evidence: RolloutEvidence): boolean {
  if (obstacle.of === 'run-open' || obstacle.of === 'run-waiting') return true;
  if (obstacle.of === 'older-packages') return forecastUntested(rollout, evidence).length === 0;
  if (obstacle.of !== 'other-release' || rollout.change.kind !== 'upgrade') return false;
  const [latest] = listUpgrades(rollout.change.upgrade, evidence);
  return latest === undefined || (!isEnded(latest.state) && (latest.plan.startsAt ?? 0) < (rollout.startsAt ?? 0));
}

/** Whether the obstacle is a past event, which no waiting can remove. */
export function isLasting({ of }: RolloutObstacle): boolean {
  return of === 'upgrade-failed' || of === 'run-failed' || of === 'incident-since' || of === 'unconfigured';
}

/** Whether the obstacle is that the first cluster needs a reboot or a host update. No upgrade has such an obstacle. */
export function needsRunOnFirstCluster({ of }: RolloutObstacle): boolean {
  return ['no-run', 'run-failed', 'run-incomplete', 'reboot-due', 'older-packages'].includes(of);
}

/** Returns the next step for a run of this cluster that cannot start. */
export function getStepAfterObstacle(why: RunEvent | undefined, plan: Plan): RunEvent<'look' | 'go-first'> {
  if (why?.code !== 'rollout-held') return { code: 'look', cluster: plan.cluster };
  const { after, obstacle, strategy = 'upgrade' } = why;
  if (!needsRunOnFirstCluster(obstacle)) return { code: 'look', cluster: after };
  // Only a run that succeeds makes up for one that failed.
  const isNeeded = strategy === 'reboot' && obstacle.of !== 'run-failed';
  return { code: 'go-first', cluster: after, request: isNeeded ? REBOOT_IF_DUE : buildFirstRequest(plan) };
}

/** Returns the request that gives all hosts of the first cluster the plan's selection of packages. */
export function buildFirstRequest(plan: Plan): ProcedureRequest {
  const { name, options } = readProcedure(plan);
  const selection = Object.entries(options).filter(([key]) => SELECTING_OPTIONS.includes(key));
  return { ...buildRequest(name), options: Object.fromEntries(selection) };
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
