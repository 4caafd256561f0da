/**
 * Decides whether an upgrade may follow the cluster that takes a release first (`upgradeAfter`). The approval card, the
 * forecast and the start all ask `findRolloutObstacle`.
 *
 * Invariant: the rollout needs evidence that the release works there. Anything unknown holds it back.
 */
import { assessHealth, listStaleEntries } from '../domain/diagnosis/health.ts';
import type { Triage } from '../domain/remediation/triage.ts';
import type { Finding } from '../domain/finding/finding.ts';
import { getProblemTraits } from '../domain/finding/finding-kinds.ts';
import type { Incident } from '../domain/incident/incident.ts';
import type { RolloutObstacle } from '../domain/timeline/event-payloads.ts';
import { type KnownProblem, toProblemKey } from '../domain/observation/known-problems.ts';
import { parseReleaseVersion } from '../domain/observation/release.ts';
import type { UpgradeFacts } from '../domain/plan/effects.ts';
import { isDowngrade, type Plan } from '../domain/plan/plan.ts';
import { listUnaccepted } from '../domain/problems/acceptance.ts';
import { isEnded, isRunInProgress, type Run } from '../domain/run/run.ts';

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
  /** The problems that were open before that probe. */
  readonly problems: readonly KnownProblem[];
  readonly formatTitle: (finding: Finding) => string;
}

export type Rollout = Pick<Plan, 'startsAt' | 'knownIncidents'> & { readonly upgrade: UpgradeFacts };

export function findRolloutObstacle(rollout: Rollout, evidence: RolloutEvidence): RolloutObstacle | null {
  const { upgrade, knownIncidents = [] } = rollout;
  const first = findStartedUpgrade(upgrade, evidence);
  if (first !== undefined && isEnded(first.state) && first.state !== 'succeeded')
    return { of: 'upgrade-failed', run: first.id };

  const isKnown = ({ id, reopens, state }: Incident): boolean =>
    state === 'resolved' && knownIncidents.some((known) => known.id === id && known.reopens === reopens);
  const incident = listIncidentsSinceRelease(upgrade, evidence).find((each) => !isKnown(each));
  if (incident !== undefined) return { of: 'incident-since', incident: incident.id, severity: incident.severity };

  const unresolved = evidence.incidents.find(({ state, severity }) => state !== 'resolved' && severity !== 'minor');
  if (unresolved !== undefined) return { of: 'incident', incident: unresolved.id };

  const open = evidence.runs.find(isRunInProgress);
  if (open !== undefined) return { of: open.state === 'paused' ? 'run-paused' : 'run-open', run: open.id };
  return findPresentObstacle(upgrade, evidence);
}

function findPresentObstacle(upgrade: UpgradeFacts, evidence: RolloutEvidence): RolloutObstacle | null {
  const { diagnosis } = evidence;
  if (assessHealth(diagnosis) === 'unknown') return { of: 'unread' };
  if (listUnaccepted(diagnosis).some(({ isAlert }) => isAlert)) return { of: 'outage' };
  if (!wasFullyRead(diagnosis)) return { of: 'unread' };
  const behind = listMembers(diagnosis).filter((member) => !runsRelease(upgrade, member));
  if (behind.length > 0)
    return { of: 'other-release', runs: [...new Set(behind.flatMap(({ version }) => version ?? []))] };
  const title = findNewProblemTitle(upgrade, evidence);
  return title === undefined ? null : { of: 'problem', title };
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

/** Finds an unaccepted problem that the release may have caused, whether the probe shows it or has lost sight of it. */
function findNewProblemTitle(upgrade: UpgradeFacts, evidence: RolloutEvidence): string | undefined {
  const { diagnosis, problems, formatTitle } = evidence;
  const releasedAt = findReleaseTime(upgrade, evidence) ?? -Infinity;
  const older = new Set(problems.filter(({ since }) => since <= releasedAt).map(toProblemKey));
  const isSuspect = (problem: Pick<KnownProblem, 'kind' | 'member' | 'subject' | 'severity'>): boolean =>
    problem.severity !== 'info' && getProblemTraits(problem.kind).mayFollowRelease && !older.has(toProblemKey(problem));
  const shown = listUnaccepted(diagnosis).find(isSuspect);
  if (shown !== undefined) return formatTitle(shown.finding);
  return diagnosis.unverified?.find((problem) => problem.accepted === undefined && isSuspect(problem))?.title;
}

/** Lists the major and critical incidents that the cluster has had on this release, oldest first. */
export function listIncidentsSinceRelease(upgrade: UpgradeFacts, evidence: RolloutEvidence): readonly Incident[] {
  const releasedAt = findReleaseTime(upgrade, evidence);
  if (releasedAt === null) return [];
  const repaired = findStartedUpgrade(upgrade, evidence)?.incident;
  return evidence.incidents
    .filter(({ severity, resolved }) => severity !== 'minor' && (resolved?.at ?? Infinity) > releasedAt)
    .filter(({ id, reopens }) => id !== repaired || reopens > 0)
    .toReversed();
}

/** Returns when the cluster got the release, from a run or otherwise. Null if it has not, or if the time is unknown. */
function findReleaseTime(upgrade: UpgradeFacts, evidence: RolloutEvidence): number | null {
  const run = findStartedUpgrade(upgrade, evidence);
  if (run !== undefined) return run.startedAt;
  const hasRelease = evidence.diagnosis.members.some((member) => runsRelease(upgrade, member));
  return hasRelease ? evidence.revisionChangedAt : null;
}

export function findStartedUpgrade(upgrade: UpgradeFacts, history: ClusterHistory): Run | undefined {
  return listUpgrades(upgrade, history).find(({ startedAt }) => startedAt !== null);
}

function listUpgrades({ version }: UpgradeFacts, { runs }: ClusterHistory): readonly Run[] {
  return runs.filter(({ plan }) => !isDowngrade(plan) && toRelease(plan.upgrade?.version ?? '') === toRelease(version));
}

/** Whether the obstacle is part of a rollout that goes to plan, and so is no reason to warn before the start. */
export function isExpected(obstacle: RolloutObstacle, rollout: Rollout, history: ClusterHistory): boolean {
  if (obstacle.of === 'run-open') return true;
  if (obstacle.of !== 'other-release') return false;
  const [latest] = listUpgrades(rollout.upgrade, history);
  return latest === undefined || (!isEnded(latest.state) && (latest.plan.startsAt ?? 0) < (rollout.startsAt ?? 0));
}

/** Whether the obstacle is a past event, which no waiting can remove. */
export function isLasting({ of }: RolloutObstacle): boolean {
  return of === 'upgrade-failed' || of === 'incident-since' || of === 'unconfigured';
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
