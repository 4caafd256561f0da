/**
 * One monitoring pass over one cluster: probe, record changes, decide, notify and save the state. Notifications are
 * published before the state is saved and are idempotent, so a crash in between neither loses nor repeats one.
 */
import { isStrategy } from '../../domain/enums/strategy-names.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { listStateObservations } from '../../domain/run/state-observation.ts';
import { STEP_TYPES } from '../../lxd/steps.ts';
import { noteRecorded, type RecordingFailure, reportUnrecorded } from './report-failure.ts';
import { serializeWatchState, parseWatchState } from './stored-state.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { adaptAdvice } from '../../planner/remediation/adapt-advice.ts';
import { buildRemediationList } from '../../planner/remediation/remediation-list.ts';
import { buildAdviceContext, diagnose } from '../../planner/triage.ts';
import { isRunInProgress, type Run, toActiveRun } from '../../domain/run/run.ts';
import { assessDiagnosis, type Alert } from '../../domain/watch/assessment.ts';
import {
  decideNotifications,
  isInGracePeriod,
  rearmAlerts,
  type Repair,
  type WatchConditions,
  type WatchDecision,
} from '../../domain/watch/decide.ts';
import { listUpdateFindings } from '../../domain/watch/update-findings.ts';
import { shouldPersistState, type WatchState } from '../../domain/watch/watch-state.ts';
import { raceWithAbort } from '../../ports/abortable.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { type Store, StoreError } from '../../ports/store.ts';
import { postIncidentLog } from '../incident/incident-log.ts';
import { recordProbe } from '../status/record-probe.ts';
import { publishNotification } from './publish-notification.ts';
import type { UpdateChecker } from './update-checker.ts';
import type { WatchDeps } from './watch-deps.ts';
import { isMuted, type WatchSetting } from './watch-settings.ts';
import { getRunScope } from '../../domain/watch/run-scope.ts';

export interface CachedWatchState {
  readonly state: WatchState;
  /** When the monitoring state was last saved, in ms since the epoch. Null if this process has not saved it yet. */
  readonly writtenAt: number | null;
  /** Set from a failed write until recording has worked for several passes. */
  readonly failure?: RecordingFailure | undefined;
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
  { stopping = new AbortController().signal, updateChecker = null }: WatchPassOptions = {},
): Promise<WatchPassResult> {
  const { store, prober, releases } = deps;
  const runBefore = await findRunInProgress(store, cluster.name);
  const observation = await raceWithAbort(prober.probe(cluster), stopping);
  if (observation === undefined) return { ...before, again: false };
  const diagnosis = diagnose(observation, releases);
  const run = await findRunInProgress(store, cluster.name);
  // A run that started, went on or ended during the probe has also affected its result.
  const runs = [runBefore, run].filter((one) => one !== null);
  const scope = getRunScope(runs);
  const incident = await store.findOpenIncident(cluster.name);
  const conditions: WatchConditions = {
    isMuted: isMuted(setting, deps.clock.nowMs()),
    awaitsRun: runs.length > 0,
    holdsIncident: scope !== null || runs.some((one) => one.incident === incident?.id),
    isMitigated: incident?.state === 'mitigated',
  };
  const updateState = updateChecker === null ? {} : await updateChecker.loadState(cluster.name);
  const updates = listUpdateFindings({ observation, diagnosis, updateChecks: updateState, releases });
  const snapshot = { cluster, observation, diagnosis, releases };
  const assessed = assessDiagnosis(adaptAdvice(snapshot, run && toActiveRun(run)), observation.endedAt, scope);
  const updateWarnings = (conditions.awaitsRun ? [] : updates).map(({ finding, key }): Alert => {
    const remediation = buildRemediationList(buildAdviceContext(observation, diagnosis, releases), [finding]);
    const [next = null] = adaptAdvice({ ...snapshot, diagnosis: { ...diagnosis, remediation } }, null).remediation;
    const { kind, severity, members } = finding;
    return { key, conditions: [], kind, severity, members, finding, next };
  });
  const assessment = { ...assessed, warnings: [...assessed.warnings, ...updateWarnings] };
  deps.metrics?.recordAlerts({
    cluster: cluster.name,
    alerts:
      conditions.isMuted || isInGracePeriod(before.state, assessment)
        ? []
        : assessment.out.map(({ finding }) => finding),
    isSilenced: conditions.isMuted || (scope !== null && assessment.out.length === 0),
  });
  const repair = assessment.out.length === 0 ? null : await findRepair(store, cluster, incident);
  const decide = (from: WatchState): WatchDecision =>
    decideNotifications(repair === null ? from : rearmAlerts(from, repair), assessment, conditions);
  try {
    await recordProbe(deps, cluster, diagnosis, observation);
    const { state, notifications, again } = decide(before.state);
    for (const notification of notifications) await publishNotification(deps, cluster, notification);
    if (notifications.some(({ kind }) => kind === 'trouble')) await postIncidentLog(deps, cluster, diagnosis, stopping);
    // Do not query the members for updates while a run is executing on them.
    if (!conditions.awaitsRun) updateChecker?.check(cluster, observation);
    const writtenAt = await saveState(deps, cluster.name, before, state);
    return { state, writtenAt, again, failure: await noteRecorded(deps, cluster, before.failure) };
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    const failure = before.failure ?? { state: before.state, isReported: false, goodPasses: 0 };
    const decision = decide(failure.state);
    const report = { error, failure, decision, pkg: getPackaging(diagnosis), isMuted: conditions.isMuted };
    return { ...before, again: decision.again, failure: await reportUnrecorded(deps, cluster, report) };
  }
}

/** Returns when the state was last saved. After a failure, every pass writes, to find out whether that works again. */
async function saveState(
  { store, clock }: WatchDeps,
  cluster: ClusterName,
  { state: saved, writtenAt, failure }: CachedWatchState,
  state: WatchState,
): Promise<number> {
  const now = clock.nowMs();
  const isRecent = writtenAt !== null && Math.abs(now - writtenAt) < FLUSH_MS && failure === undefined;
  if (isRecent && !shouldPersistState(saved, state)) return writtenAt;
  await store.setMeta(META_KEYS.watchState(cluster), serializeWatchState(state));
  return now;
}

export async function findWatchState(store: Pick<Store, 'getMeta'>, cluster: ClusterName): Promise<WatchState> {
  return parseWatchState(await store.getMeta(META_KEYS.watchState(cluster)));
}

async function findRunInProgress(store: Store, cluster: ClusterName): Promise<Run | null> {
  const run = await store.findActiveRun(cluster);
  return run !== null && isRunInProgress(run) ? run : null;
}

/** Returns what the newest run has repaired, if it succeeded. A recovery that left its incident open has not repaired all. */
async function findRepair(store: Store, cluster: ClusterConfig, incident: Incident | null): Promise<Repair | null> {
  const [run] = await store.listRuns({ cluster: cluster.name, limit: 1 });
  if (run?.state !== 'succeeded' || run.endedAt === null) return null;
  const isRecovery = isStrategy(run.strategy) && (incident === null || incident.state === 'mitigated');
  const members = isRecovery
    ? cluster.members.map(({ name }) => name).filter((name) => name !== run.plan.givenUp?.member)
    : listStateObservations(STEP_TYPES, run).flatMap(({ member, state }) => (state === 'serving' ? member : []));
  return { at: run.endedAt, members, isRecovery };
}
