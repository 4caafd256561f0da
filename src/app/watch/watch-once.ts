/**
 * One monitoring pass over one cluster: probe, record changes, decide, notify and save the state. The notifications
 * and the state that records them are one commit, so a crash neither loses nor repeats one.
 */
import { getPackaging } from '../../domain/observation/packaging.ts';
import { noteRecorded, type RecordingFailure, reportUnrecorded } from './report-failure.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { adaptAdvice, buildReportedTriage } from '../../advice/adapt-advice.ts';
import { buildRemediationList } from '../../advice/remediation-list.ts';
import { buildAdviceContext, diagnose } from '../../advice/triage.ts';
import { toActiveRun } from '../../domain/run/active-run.ts';
import { isRunInProgress, type Run } from '../../domain/run/run.ts';
import { assessDiagnosis, type Alert, type Assessment } from '../../domain/watch/assessment.ts';
import { decideNotifications, isInGracePeriod } from '../../domain/watch/decide.ts';
import type { WatchDecision } from '../../domain/watch/notifications.ts';
import { listUpdateFindings } from '../../domain/watch/update-findings.ts';
import { shouldPersistState, type WatchState, applyRestart, listFiringAlerts } from '../../domain/watch/watch-state.ts';
import { raceWithAbort } from '../../ports/abortable.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { type Store, StoreError, type Writing } from '../../ports/store.ts';
import { postIncidentLog } from '../incident/incident-log.ts';
import { publishNotification } from './publish-notification.ts';
import type { UpdateChecker } from './update-checker.ts';
import type { WatchDeps } from './watch-deps.ts';
import { getWatchPeriod, isMuted, type WatchSetting } from './watch-settings.ts';
import { isLinkTestDue } from '../../domain/watch/schedule.ts';
import { getRunScope } from '../../domain/watch/run-scope.ts';
import { isMajorOutage } from '../../domain/watch/severity.ts';
import { recordProbe, applyProbe, type Recorded } from '../problems/record-probe.ts';
import { loadRecord } from '../problems/stored-record.ts';
import { toProblemKey } from '../../domain/observation/known-problems.ts';
import { findCluster } from '../context/cluster-lookup.ts';
import type { ProblemRecord } from '../../domain/problems/record.ts';
import type { AlertMetrics } from '../../ports/metrics.ts';
import { toFindingSamples } from '../problems/metric-samples.ts';
import { serializeWatchState } from '../problems/stored-notices.ts';
import { correlateOutage } from './correlate-outages.ts';
import { escalateForDownInstances } from './down-instances.ts';

export interface CachedWatchState {
  readonly state: WatchState;
  /** When the monitoring state was last saved, in ms since the epoch. Null if this process has not saved it yet. */
  readonly writtenAt: number | null;
  /** Set from a failed write until recording has worked for several passes. */
  readonly failure?: RecordingFailure | undefined;
  /** When this process's monitoring last had the links tested, in monotonic ms. */
  readonly linksTestedAt?: number | undefined;
}

export interface WatchPassResult extends CachedWatchState {
  readonly again: boolean;
}

export interface WatchPassOptions {
  readonly stopping?: AbortSignal;
  /** Null if this process does not check for available updates. */
  readonly updateChecker?: UpdateChecker | null;
}

/** Maximum time for which monitoring state without significant changes is kept only in memory. */
const FLUSH_MS = 5 * 60_000;

export async function watchOnce(
  deps: WatchDeps,
  cluster: ClusterConfig,
  setting: WatchSetting,
  before: CachedWatchState,
  options: WatchPassOptions = {},
): Promise<WatchPassResult> {
  const now = deps.clock.monotonicMs();
  const { problems } = loadRecord(deps.store, cluster.name).record;
  const periodMs = getWatchPeriod(cluster, setting, 'configured') ?? 0;
  const skipsLinkTests = !isLinkTestDue({ sinceLastMs: now - (before.linksTestedAt ?? -Infinity), periodMs, problems });
  const result = await runPass(deps, cluster, setting, before, { ...options, skipsLinkTests });
  return { ...result, linksTestedAt: skipsLinkTests ? before.linksTestedAt : now };
}

async function runPass(
  deps: WatchDeps,
  cluster: ClusterConfig,
  setting: WatchSetting,
  before: CachedWatchState,
  {
    stopping = new AbortController().signal,
    updateChecker = null,
    skipsLinkTests,
  }: WatchPassOptions & { readonly skipsLinkTests: boolean },
): Promise<WatchPassResult> {
  const { store, prober, releases } = deps;
  const runBefore = findRunInProgress(store, cluster.name);
  const observation = await raceWithAbort(prober.probe(cluster, { skipsLinkTests, isMonitoring: true }), stopping);
  // The cluster may have left the configuration during the probe.
  if (observation === undefined || findCluster(deps, cluster.name) === undefined) return { ...before, again: false };
  const diagnosis = diagnose(observation, releases);
  const run = findRunInProgress(store, cluster.name);
  // A run that started, went on or ended during the probe has also affected its result.
  const runs = [runBefore, run].filter((one) => one !== null);
  const scope = getRunScope(runs, observation.startedAt);
  const conditions = { isMuted: isMuted(setting, deps.clock.nowMs()), awaitsRun: runs.length > 0 };
  const updateState = updateChecker === null ? {} : updateChecker.loadState(cluster.name);
  const updates = listUpdateFindings({ observation, diagnosis, updateChecks: updateState, releases });
  const snapshot = { cluster, observation, diagnosis, releases };
  const assessed = assessDiagnosis(buildReportedTriage(snapshot, run && toActiveRun(run)), observation.endedAt, scope);
  const updateWarnings = (conditions.awaitsRun ? [] : updates).map(({ finding, key }): Alert => {
    const remediation = buildRemediationList(buildAdviceContext(observation, diagnosis, releases), [finding]);
    const [next = null] = adaptAdvice({ ...snapshot, diagnosis: { ...diagnosis, remediation } }, null).remediation;
    const { kind, severity, members } = finding;
    return {
      conditions: [{ kind, member: null, subject: key, level: 'offer' }],
      kind,
      severity,
      members,
      finding,
      next,
    };
  });
  const assessment = { ...assessed, warnings: [...assessed.warnings, ...updateWarnings] };
  const told = applyRestart(before.state, setting.onSince ?? null);
  const decide = (from: WatchState, { record, incident }: Recorded): WatchDecision => {
    const samples =
      conditions.isMuted || isInGracePeriod(from, assessment) ? [] : listAlertSamples(from, record, assessment);
    const isMajor = isMajorOutage(assessment, record.instances, incident);
    const alerts = isMajor ? samples.map(({ kind }) => ({ kind, severity: 'critical' as const })) : samples;
    const isSilenced = conditions.isMuted || (scope !== null && alerts.length === 0);
    deps.metrics?.recordAlerts({ cluster: cluster.name, alerts, isSilenced });
    const holdsIncident = scope !== null || runs.some((one) => one.incident === incident?.id);
    return decideNotifications(from, record, assessment, { ...conditions, holdsIncident, incident });
  };
  try {
    const recorded = await recordProbe(deps, cluster, diagnosis, observation);
    const { notifications, again, state } = decide(told, recorded);
    const hasAlert = notifications.some(({ kind }) => kind === 'trouble');
    const isAlertDue = notifications.some((one) => one.kind === 'trouble' && one.isNew);
    const shared = await correlateOutage(deps, cluster, { isAlertDue, stopping });
    const writtenAt = await store.transaction((tx) => {
      const writing = { ...deps, tx };
      // An alert sets the severity itself, and an executing run stops instances on purpose.
      if (!hasAlert && !conditions.isMuted && scope === null) escalateForDownInstances(writing, cluster, recorded);
      for (const one of notifications)
        publishNotification(writing, cluster, one.kind === 'trouble' && shared !== null ? { ...one, shared } : one);
      return saveState(writing, cluster.name, before, state);
    });
    // The previous process may have ended before it had read the log for its last alert.
    const mayLackLog = before.writtenAt === null && listFiringAlerts(state).length > 0;
    if (hasAlert || mayLackLog) await postIncidentLog(deps, cluster, diagnosis, stopping);
    // Do not query the members for updates while a run is executing on them.
    if (!conditions.awaitsRun) updateChecker?.check(cluster, observation);
    deps.hostUpdates?.renewInBackground(cluster, observation);
    return { state, writtenAt, again, failure: await noteRecorded(deps, cluster, before.failure) };
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    const { record } = applyProbe(deps, (before.failure ?? loadRecord(store, cluster.name)).record, snapshot);
    const failure = { ...(before.failure ?? { state: told, isReported: false, goodPasses: 0 }), record };
    const decision = decide(failure.state, { record, incident: null });
    const report = { error, failure, decision, pkg: getPackaging(diagnosis), isMuted: conditions.isMuted };
    return { ...before, again: decision.again, failure: await reportUnrecorded(deps, cluster, report) };
  }
}

/** An alert that was reported goes on while its problem is out of sight, unless a run is repairing the cluster. */
function listAlertSamples(
  state: WatchState,
  { problems }: ProblemRecord,
  { out, underRepair }: Assessment,
): AlertMetrics['alerts'] {
  const shown = new Set(out.flatMap(({ conditions }) => conditions.map(toProblemKey)));
  const firing = new Set(underRepair.length > 0 ? [] : listFiringAlerts(state).map(toProblemKey));
  return toFindingSamples(problems.filter((one) => (one.lastSeenAt === null ? shown : firing).has(toProblemKey(one))));
}

/** Returns when the state was last saved. After a failure, every pass writes, to find out whether that works again. */
function saveState(
  { tx, clock }: Writing<WatchDeps>,
  cluster: ClusterName,
  { state: saved, writtenAt, failure }: CachedWatchState,
  state: WatchState,
): number {
  const now = clock.nowMs();
  const isRecent = writtenAt !== null && Math.abs(now - writtenAt) < FLUSH_MS && failure === undefined;
  if (isRecent && !shouldPersistState(saved, state)) return writtenAt;
  tx.setMeta(META_KEYS.watchState(cluster), serializeWatchState(state));
  return now;
}

function findRunInProgress(store: Store, cluster: ClusterName): Run | null {
  const run = store.findActiveRun(cluster);
  return run !== null && isRunInProgress(run) ? run : null;
}
