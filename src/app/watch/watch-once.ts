/**
 * One monitoring pass over one cluster: probe, record changes, decide, notify and save the state. Notifications are
 * published before the state is saved and are idempotent, so a crash in between neither loses nor repeats one.
 */
import { serializeWatchState, parseWatchState } from './stored-state.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { adaptAdvice } from '../../planner/remediation/adapt-advice.ts';
import { buildRemediationList } from '../../planner/remediation/remediation-list.ts';
import { buildAdviceContext, diagnose } from '../../planner/triage.ts';
import { isRunInProgress, type Run, toActiveRun } from '../../domain/run/run.ts';
import { assessDiagnosis, type Alert } from '../../domain/watch/assessment.ts';
import { decideNotifications, type WatchConditions, resetAfterRecovery } from '../../domain/watch/decide.ts';
import { listUpdateFindings } from '../../domain/watch/update-findings.ts';
import { shouldPersistState, type WatchState } from '../../domain/watch/watch-state.ts';
import { raceWithAbort } from '../../ports/abortable.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store } from '../../ports/store.ts';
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
  { stopping, updateChecker = null }: WatchPassOptions = {},
): Promise<WatchPassResult> {
  const { store, prober, releases } = deps;
  const runBefore = await findRunInProgress(store, cluster.name);
  const observation = await unlessStopped(prober.probe(cluster), stopping);
  if (observation === null) return { ...before, again: false };
  const diagnosis = diagnose(observation, releases);
  await recordProbe(deps, cluster, diagnosis, observation);
  const run = await findRunInProgress(store, cluster.name);
  // A run that started, went on or ended during the probe has also affected its result.
  const runs = [runBefore, run].filter((one) => one !== null);
  const conditions: WatchConditions = {
    isMuted: isMuted(setting, deps.clock.nowMs()),
    awaitsRun: runs.length > 0,
    isMitigated: (await store.findOpenIncident(cluster.name))?.state === 'mitigated',
  };
  const updateState = updateChecker === null ? {} : await updateChecker.loadState(cluster.name);
  const updates = listUpdateFindings({ observation, diagnosis, updateChecks: updateState, releases });
  const snapshot = { cluster, observation, diagnosis, releases };
  const assessed = assessDiagnosis(
    adaptAdvice(snapshot, run && toActiveRun(run)),
    observation.endedAt,
    getRunScope(runs),
  );
  const updateWarnings = (conditions.awaitsRun ? [] : updates).map(({ finding, key }): Alert => {
    const remediation = buildRemediationList(buildAdviceContext(observation, diagnosis, releases), [finding]);
    const [next = null] = adaptAdvice({ ...snapshot, diagnosis: { ...diagnosis, remediation } }, null).remediation;
    return { key, kind: finding.kind, severity: finding.severity, members: finding.members, finding, next };
  });
  const assessment = { ...assessed, warnings: [...assessed.warnings, ...updateWarnings] };
  const verifiedAt =
    assessment.out.length === 0 || conditions.awaitsRun ? null : await findVerifiedAt(store, cluster.name);
  const { state, notifications, again } = decideNotifications(
    resetAfterRecovery(before.state, verifiedAt),
    assessment,
    conditions,
  );
  for (const notification of notifications) await publishNotification(deps, cluster, notification);
  if (notifications.some(({ kind }) => kind === 'trouble')) await postIncidentLog(deps, cluster, diagnosis, stopping);
  // Do not query the members for updates while a run is executing on them.
  if (!conditions.awaitsRun) updateChecker?.check(cluster, observation);
  const now = deps.clock.nowMs();
  const isOld = before.writtenAt === null || now - before.writtenAt >= FLUSH_MS;
  if (!isOld && !shouldPersistState(before.state, state)) return { state, writtenAt: before.writtenAt, again };
  await store.setMeta(META_KEYS.watchState(cluster.name), serializeWatchState(state));
  return { state, writtenAt: now, again };
}

/** Resolves to null, discarding the result of `work`, if monitoring stops first. */
async function unlessStopped<T>(work: Promise<T>, stopping: AbortSignal | undefined): Promise<T | null> {
  return stopping === undefined ? work : ((await raceWithAbort(work, stopping)) ?? null);
}

export async function findWatchState(store: Pick<Store, 'getMeta'>, cluster: ClusterName): Promise<WatchState> {
  return parseWatchState(await store.getMeta(META_KEYS.watchState(cluster)));
}

async function findRunInProgress(store: Store, cluster: ClusterName): Promise<Run | null> {
  const run = await store.findActiveRun(cluster);
  return run !== null && isRunInProgress(run) ? run : null;
}

/**
 * Returns the end time of the newest run if it succeeded. Returns null otherwise, or if an open incident is not yet
 * mitigated.
 */
async function findVerifiedAt(store: Store, cluster: ClusterName): Promise<number | null> {
  const incident = await store.findOpenIncident(cluster);
  if (incident !== null && incident.state !== 'mitigated') return null;
  const [run] = await store.listRuns({ cluster, limit: 1 });
  return run?.state === 'succeeded' ? run.endedAt : null;
}
