/**
 * Advances the record of problems with a probe from monitoring, a command or a run.
 *
 * Invariants: a problem that the probe cannot see keeps its state, and an older probe never overwrites a newer one.
 */
import { memberNames } from '../common/ids.ts';
import { isLossOfSight, listOutages } from './sightings.ts';
import { listUnlistedHosts } from '../diagnosis/impact.ts';
import { createEndFinder, type ProblemEnd } from '../diagnosis/sight/problem-sources.ts';
import { servesDatabase, isDown } from '../cluster/liveness.ts';
import { advanceInstances } from './instances.ts';
import { getFindingTraits } from '../finding/finding-kinds.ts';
import { getProblemTraits } from '../finding/problem-traits.ts';
import { HOST_DOWN } from '../finding/subjects.ts';
import { toProblemKey, type Acceptance } from '../observation/known-problems.ts';
import { listStaleEntries } from '../diagnosis/health.ts';
import { listAnsweredSources } from '../diagnosis/sight/unread-sources.ts';
import { EMPTY_RECORD, type HealthPeriod, type ProblemRecord, type OpenProblem } from './record.ts';
import { DAY_MS } from '../time/units.ts';
import type { Diagnosis } from '../diagnosis/types.ts';
import type { DiagnosisContext } from '../diagnosis/diagnosis-context.ts';
import type { Finding } from '../finding/finding.ts';
import { markAccepted, findAcceptanceEnd } from './acceptance.ts';

export interface RecordedProbe {
  readonly context: DiagnosisContext;
  readonly diagnosis: Diagnosis;
  readonly formatTitle: (finding: Finding) => string;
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
  const allClear = isClear ? diagnosis.findings.find(({ kind }) => kind === 'in-step') : undefined;
  const record: ProblemRecord = {
    probe: { startedAt, endedAt },
    problems,
    instances: advanceInstances(before, context.observation, diagnosis),
    sources: listAnsweredSources(context, before.sources),
    allClear: allClear === undefined ? null : probe.formatTitle(allClear),
    ended: Object.fromEntries([
      ...Object.entries(before.ended).filter(([, at]) => endedAt - at < DAY_MS),
      ...ended.flatMap((one) => (one.alertedAt === null ? [] : [[toProblemKey(one), endedAt] as const])),
    ]),
    unlisted: listUnlistedHosts(diagnosis),
    periods: extendPeriods(before.periods, readHealth(problems, probe), probe),
    legacyUntil: before.legacyUntil,
  };
  const isNewlyClear = allClear !== undefined && before.allClear === null;
  return { record, appeared: isNewlyClear ? [...appeared, allClear] : appeared, ended };
}

/** Ends every problem of a cluster that has left the configuration. */
export function closeRecord({ problems, periods, probe, legacyUntil }: ProblemRecord): RecordChange {
  const ended = problems.map((problem) => ({ ...problem, end: 'unconfigured' as const }));
  return { record: { ...EMPTY_RECORD, periods, probe, legacyUntil }, appeared: [], ended };
}

function advanceProblems(
  before: ProblemRecord,
  probe: RecordedProbe,
): Omit<RecordChange, 'record'> & Pick<ProblemRecord, 'problems'> {
  const { context, diagnosis, formatTitle } = probe;
  const at = context.observation.endedAt;
  const earlier = new Map(before.problems.map((one) => [toProblemKey(one), one]));
  const titles = new Map(diagnosis.findings.map((finding) => [finding, formatTitle(finding)]));
  const unseen = memberNames(diagnosis.members.filter(({ reachable }) => !reachable));
  const sightings = markAccepted(diagnosis, before.problems, at);
  // An outage is accepted only if every cause of it is.
  const causes = sightings
    .filter(({ isAlert }) => isAlert)
    .toSorted((a, b) => Number(a.accepted !== undefined) - Number(b.accepted !== undefined));
  const present = new Map<string, OpenProblem>();
  const continued = new Set<OpenProblem>();
  const appeared = new Set<Finding>();
  for (const { key, finding, extent: _extent, ...shown } of [...sightings, ...listOutages(diagnosis, causes)]) {
    // The findings are sorted, so the first one to show a problem is the most severe.
    if (present.has(key)) continue;
    const general = earlier.get(toProblemKey({ ...shown, subject: null }));
    const previous =
      earlier.get(key) ?? (general?.isLegacy === true && shown.subject !== HOST_DOWN ? general : undefined);
    if (previous !== undefined) continued.add(previous);
    else if (shown.kind !== 'outage') appeared.add(finding);
    const shownAgainAt = previous?.lastSeenAt == null ? previous?.shownAgainAt : at;
    present.set(key, {
      ...shown,
      isAlert: shown.isAlert && shown.accepted === undefined,
      title: titles.get(finding) ?? '',
      since: Math.min(previous?.since ?? at, at),
      alertedAt: previous?.alertedAt ?? (shown.isAlert ? at : null),
      lastSeenAt: null,
      ...(shownAgainAt !== undefined && { shownAgainAt }),
      // A member that has shown a problem of the whole cluster has to be read again.
      unseen: getProblemTraits(finding.kind).isClusterWide
        ? unseen.filter((member) => previous?.unseen.includes(member) ?? true)
        : unseen,
      ...(shown.member === null && { shownBy: finding.members }),
    });
  }
  const { unknown, ended } = judgeMissing(
    before.problems.filter((one) => !continued.has(one)),
    probe,
    before.probe?.endedAt ?? at,
  );
  return { problems: [...present.values(), ...unknown], appeared: [...appeared], ended };
}

function judgeMissing(
  missing: readonly OpenProblem[],
  { context, diagnosis }: RecordedProbe,
  previousProbeAt: number,
): { readonly unknown: readonly OpenProblem[]; readonly ended: readonly EndedProblem[] } {
  if (missing.length === 0) return { unknown: [], ended: [] };
  const findEnd = createEndFinder(context, diagnosis);
  const judged = missing.map((one) => ({
    problem: {
      ...withoutExpiredAcceptance(one, context.observation.endedAt),
      lastSeenAt: one.lastSeenAt ?? previousProbeAt,
    },
    end: findEnd(one),
  }));
  return {
    unknown: judged.flatMap(({ problem, end }) => (end === null ? problem : [])),
    ended: judged.flatMap(({ problem, end }) => (end === null ? [] : { ...problem, end })),
  };
}

function withoutExpiredAcceptance(problem: OpenProblem, at: number): OpenProblem {
  const { accepted } = problem;
  return accepted === undefined || findAcceptanceEnd(accepted, at) === null
    ? problem
    : withAcceptance(problem, undefined);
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
  return harmful.length === 0 && members.every(servesDatabase) ? 'healthy' : 'unknown';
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
  // Times in the future are from before the clock was set back.
  const past = periods.filter(({ from }) => from <= at).map((one) => (one.to > at ? { ...one, to: at } : one));
  const last = past.at(-1);
  if (last?.health === health && at - last.to <= maxGapMs) return past.with(-1, { ...last, to: at });
  return [...past, { health, from: at, to: at }].slice(-MAX_PERIODS);
}
