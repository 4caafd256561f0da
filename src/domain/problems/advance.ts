/**
 * Advances the record of problems with a probe from monitoring, a command or a run.
 *
 * Invariants: a problem that the probe cannot see keeps its state, and an older probe never overwrites a newer one.
 */
import { groupCopies } from '../cluster/instances.ts';
import { isDown, servesDatabase } from '../cluster/liveness.ts';
import { memberNames } from '../common/ids.ts';
import type { DiagnosisContext } from '../diagnosis/diagnosis-context.ts';
import { listStaleEntries } from '../diagnosis/health.ts';
import { listUnlistedHosts } from '../diagnosis/impact.ts';
import { isLoadExcuse } from '../diagnosis/shared/load-excuse.ts';
import { advanceLinks } from '../diagnosis/shared/symptom-age.ts';
import { listAnsweredSources } from '../diagnosis/shared/unread-sources.ts';
import type { Diagnosis } from '../diagnosis/types.ts';
import { getFindingTraits, getProblemTraits } from '../finding/finding-kinds.ts';
import { type Finding, isHealthyKind } from '../finding/finding.ts';
import {
  mayBeStopped,
  toProblemKey,
  type Acceptance,
  type AffectedInstance,
  type ProblemEnd,
} from '../observation/known-problems.ts';
import { DAY_MS } from '../time/units.ts';
import { hasExpired } from './acceptance.ts';
import { advancePower } from './instance-power.ts';
import { advanceInstances } from './instances.ts';
import { advanceOperations } from './operations.ts';
import { EMPTY_RECORD, type HealthPeriod, type OpenProblem, type ProblemRecord, TOGETHER_MS } from './record.ts';
import { reviewProblems } from './review.ts';
import { isLossOfSight } from './sightings.ts';

export interface RecordedProbe {
  readonly context: DiagnosisContext;
  readonly diagnosis: Diagnosis;
  readonly describe: (finding: Finding) => Pick<OpenProblem, 'title' | 'details'>;
  /** The cluster's health between two probes is unknown if they are further apart than this. */
  readonly maxGapMs: number;
}

export interface EndedProblem extends OpenProblem {
  /** `unconfigured`: the cluster has left the configuration. */
  readonly end: ProblemEnd | 'unconfigured';
}

export interface RecordChange {
  readonly record: ProblemRecord;
  /** The findings that show a new problem, and a new all-clear. */
  readonly appeared: readonly Finding[];
  readonly ended: readonly EndedProblem[];
}

/** The availability of older periods is unknown. An outage takes two or three. */
const MAX_PERIODS = 2_000;

/** Returns the same record if the probe is outdated. */
export function advanceRecord(before: ProblemRecord, probe: RecordedProbe, now: number): RecordChange {
  const { context, diagnosis } = probe;
  const { startedAt, endedAt } = context.observation;
  // A recorded probe in the future is from before the clock was set back.
  if (before.probe !== null && startedAt < before.probe.startedAt && now >= before.probe.endedAt)
    return { record: before, appeared: [], ended: [] };

  const { problems, appeared, ended } = advanceProblems(before, probe);
  const isClear = problems.every(({ severity }) => severity === 'info');
  const allClear = isClear ? diagnosis.findings.find(({ kind }) => isHealthyKind(kind)) : undefined;
  const copies = groupCopies(context.observation.members);
  const record: ProblemRecord = {
    probe: { startedAt, endedAt },
    problems,
    instances: dateInstances(before, problems, advanceInstances(before, context.observation, diagnosis, copies)),
    sources: listAnsweredSources(context, before.sources),
    ...advancePower(context, copies, before),
    links: advanceLinks(context, before.links),
    operations: advanceOperations(context, before),
    allClear: allClear === undefined ? null : probe.describe(allClear).title,
    ended: Object.fromEntries([
      ...Object.entries(before.ended).filter(([, at]) => endedAt - at < DAY_MS),
      ...ended.flatMap((one) => (one.alertedAt === null ? [] : [[toProblemKey(one), endedAt] as const])),
    ]),
    unlisted: listUnlistedHosts(diagnosis),
    periods: extendPeriods(before.periods, readHealth(problems, probe), probe),
  };
  const isNewlyClear = allClear !== undefined && before.allClear === null;
  return { record, appeared: isNewlyClear ? [...appeared, allClear] : appeared, ended };
}

/** Ends every problem of a cluster that has left the configuration. */
export function closeRecord({ problems, periods, probe }: ProblemRecord): RecordChange {
  const ended = problems.map((problem) => ({ ...problem, end: 'unconfigured' as const }));
  return { record: { ...EMPTY_RECORD, periods, probe }, appeared: [], ended };
}

function advanceProblems(
  before: ProblemRecord,
  { context, diagnosis, describe }: RecordedProbe,
): Omit<RecordChange, 'record'> & Pick<ProblemRecord, 'problems'> {
  const at = context.observation.endedAt;
  const texts = new Map(diagnosis.findings.map((finding) => [finding, describe(finding)]));
  const unseen = memberNames(diagnosis.members.filter(({ reachable }) => !reachable));
  const { present, unknown, ended } = reviewProblems(before, context, diagnosis);
  const onsets = new Map<Finding, Map<string | null, number>>();
  for (const { finding, previous, subject, member } of present) {
    const byMember = onsets.get(finding) ?? new Map<string | null, number>();
    if (subject === null) onsets.set(finding, byMember.set(member, previous?.since ?? at));
  }
  /** Returns a title without the members whose problem began at another time, if the finding has any. */
  const findOwnTitle = (finding: Finding, own: string, previous: OpenProblem | undefined): string | undefined => {
    const since = onsets.get(finding)?.get(own) ?? previous?.since ?? at;
    const getDelay = (member: string): number => (onsets.get(finding)?.get(member) ?? since) - since;
    if (finding.members.some((member) => getDelay(member) > TOGETHER_MS)) return previous?.ownTitle ?? previous?.title;
    const members = finding.members.filter((member) => getDelay(member) >= -TOGETHER_MS);
    return members.length < finding.members.length ? describe({ ...finding, members }).title : undefined;
  };
  const shown = present.map(({ key: _key, finding, previous, ...problem }): OpenProblem => {
    const shownAgainAt = previous?.lastSeenAt == null ? previous?.shownAgainAt : at;
    const ownTitle = problem.member === null ? undefined : findOwnTitle(finding, problem.member, previous);
    return {
      ...problem,
      isAlert: problem.isAlert && problem.accepted === undefined,
      ...(texts.get(finding) ?? describe(finding)),
      ...(ownTitle !== undefined && { ownTitle }),
      since: Math.min(previous?.since ?? at, at),
      after: previous === undefined ? before.probe?.startedAt : previous.after,
      alertedAt: problem.isAlert ? (previous?.alertedAt ?? at) : null,
      lastSeenAt: null,
      ...(shownAgainAt !== undefined && { shownAgainAt }),
      // A member that has shown a problem of the whole cluster has to be read again.
      unseen: getProblemTraits(finding.kind).isClusterWide
        ? unseen.filter((member) => previous?.unseen.includes(member) ?? true)
        : unseen,
      ...(problem.member === null && { shownBy: finding.members }),
    };
  });
  const markUnseen = <Problem extends OpenProblem>(problem: Problem): Problem => ({
    ...problem,
    lastSeenAt: problem.lastSeenAt ?? before.probe?.endedAt ?? at,
  });
  const appeared = present.filter(({ kind, previous }) => previous === undefined && kind !== 'outage');
  return {
    problems: [...shown, ...unknown.map((problem) => markUnseen(withoutExpiredAcceptance(problem, at)))],
    appeared: [...new Set(appeared.map(({ finding }) => finding))],
    ended: ended.map(markUnseen),
  };
}

/** An instance on a host that is out of sight can have stopped at any time since that host was last read. */
function dateInstances(
  before: ProblemRecord,
  problems: readonly OpenProblem[],
  instances: readonly AffectedInstance[],
): readonly AffectedInstance[] {
  const earlier = new Map(before.instances.map((instance) => [instance.name, instance]));
  const losses = [...before.problems, ...problems].filter(({ kind }) => isLossOfSight(kind));
  const firstLoss = new Map<string | null, OpenProblem>(
    losses.toSorted((a, b) => b.since - a.since).map((loss) => [loss.member, loss]),
  );
  return instances.map((instance) => {
    const previous = earlier.get(instance.name);
    if (previous !== undefined && mayBeStopped(previous) === mayBeStopped(instance))
      return { ...instance, after: previous.after };
    const loss = firstLoss.get(instance.member);
    return { ...instance, after: loss === undefined ? before.probe?.startedAt : loss.after };
  });
}

function withoutExpiredAcceptance(problem: OpenProblem, at: number): OpenProblem {
  return problem.accepted !== undefined && hasExpired(problem.accepted, at)
    ? withAcceptance(problem, undefined)
    : problem;
}

function withAcceptance(problem: OpenProblem, accepted: Acceptance | undefined): OpenProblem {
  return { ...problem, accepted, isAlert: accepted === undefined && (problem.accepted?.wasAlert ?? problem.isAlert) };
}

/** Sets or, with undefined, takes back the acceptance of the problems with these keys. */
export function changeAcceptances(
  record: ProblemRecord,
  changes: ReadonlyMap<string, Acceptance | undefined>,
): ProblemRecord {
  const problems = record.problems.map((one) =>
    changes.has(toProblemKey(one)) ? withAcceptance(one, changes.get(toProblemKey(one))) : one,
  );
  return { ...record, problems };
}

function readHealth(problems: readonly OpenProblem[], { context, diagnosis }: RecordedProbe): HealthPeriod['health'] {
  const retired = problems.flatMap(({ kind, member, accepted }) => (kind === 'outage' && accepted ? [member] : []));
  const removed = [...listStaleEntries(diagnosis), ...retired];
  const members = context.members.filter(({ member }) => !removed.includes(member));
  const harmful = problems.filter(isHarmful);
  if (harmful.some(({ lastSeenAt }) => lastSeenAt === null) || members.some(isDown)) return 'unhealthy';
  const isVerified = harmful.length === 0 && !problems.some(isLoadExcuse) && members.every(servesDatabase);
  return isVerified ? 'healthy' : 'unknown';
}

function isHarmful({ kind, isAlert, accepted }: OpenProblem): boolean {
  if (accepted !== undefined) return false;
  if (kind === 'outage' || kind === 'declared-dead') return true;
  return getFindingTraits(kind).unhealthy === true || (isAlert && !isLossOfSight(kind));
}

function extendPeriods(
  periods: readonly HealthPeriod[],
  health: HealthPeriod['health'],
  { context, maxGapMs }: RecordedProbe,
): readonly HealthPeriod[] {
  const at = context.observation.endedAt;
  // The periods outlast a wrong clock, so they can overlap.
  const last = periods.at(-1);
  const continues = last?.health === health && at >= last.to && at - last.to <= maxGapMs;
  if (continues) return periods.with(-1, { ...last, to: at });
  return [...periods, { health, from: at, to: at }].slice(-MAX_PERIODS);
}
