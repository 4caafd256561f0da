/** Records a probe: advances the cluster's record of problems, and commits it together with its timeline entries. */
import type { AppDeps } from '../context/deps.ts';
import type { Diagnosis, Triage } from '../../domain/diagnosis/types.ts';
import { STEP_TYPES } from '../../lxd/steps.ts';
import { formatFindingTitle } from '../../messages/findings/index.ts';
import { listStateObservations, type StateObservation } from '../../domain/run/state-observation.ts';
import { loadRecord, saveRecord, withRecordLock, type StoredRecord } from './stored-record.ts';
import { getDiagnosisContext } from '../../domain/diagnosis/diagnosis-context.ts';
import { formatProbeGap } from '../../messages/probe-changes.ts';
import { summarizeImpact } from '../../domain/problems/instances.ts';
import { buildImpactEntries, buildEndedEntries, buildAppearedEntry, buildLapsedEntries } from './record-entries.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { buildOwnEntry, type NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import { advanceRecord, type RecordChange, type RecordedProbe } from '../../domain/problems/advance.ts';
import { isTransientStoreError } from '../../ports/store.ts';
import type { ProbeResult } from '../../planner/inconclusive.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import type { ProblemRecord } from '../../domain/problems/record.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import {
  withStepObservations,
  computeMemberStates,
  revisionEntries,
  memberStateEntries,
  type MemberStateSnapshot,
} from './member-states.ts';
import { toProbeSample } from './metric-samples.ts';
import { formatStepTitle } from '../../messages/remediation-steps.ts';
import { buildReportedTriage } from '../../planner/remediation/adapt-advice.ts';
import { commandsAfterStatus } from '../../chat/views/next-commands.ts';

type RecordingDeps = Pick<AppDeps, 'store' | 'clock' | 'releases' | 'metrics'> & Partial<Pick<AppDeps, 'outbox'>>;

/** Returns the record after the probe. */
export function recordProbe(
  deps: RecordingDeps,
  cluster: ClusterConfig,
  diagnosis: Triage,
  observation: ClusterObservation,
): Promise<ProblemRecord> {
  return withRecordLock(deps.store, cluster.name, () => recordChanges(deps, cluster, diagnosis, observation));
}

/** Advances a record without storing it. */
export function applyProbe(
  { clock, releases }: Pick<AppDeps, 'clock' | 'releases'>,
  before: ProblemRecord,
  {
    cluster,
    observation,
    diagnosis,
  }: { readonly cluster: ClusterConfig; readonly observation: ClusterObservation; readonly diagnosis: Diagnosis },
): RecordChange {
  const probe: RecordedProbe = {
    context: getDiagnosisContext(observation, releases),
    diagnosis,
    formatTitle: (finding) => formatFindingTitle(finding, getPackaging(diagnosis)),
    maxGapMs: getMaxGapMs(cluster),
  };
  return advanceRecord(before, probe, clock.nowMs());
}

async function recordChanges(
  deps: RecordingDeps,
  cluster: ClusterConfig,
  diagnosis: Triage,
  observation: ClusterObservation,
): Promise<ProblemRecord> {
  const { store } = deps;
  const names = cluster.members.map(({ name }) => name);
  const { record: before, members } = await loadRecord(store, cluster.name);
  const { record, appeared, ended } = applyProbe(deps, before, { cluster, observation, diagnosis });
  if (record === before) return record;
  const observed = members === null ? [] : await loadStepObservations(store, cluster.name);
  const lastKnown = members && withStepObservations(members, observed, members.at);
  // An overlapping probe may have recorded a step's observation already. It is still newer than what this one read.
  const states = withStepObservations(
    computeMemberStates(observation, diagnosis, lastKnown),
    observed,
    observation.startedAt,
  );
  deps.metrics?.recordProbe(toProbeSample(observation, record, states));
  const stepObservations = observed.filter(({ at }) => at > (members?.at ?? 0));
  const interval = { cluster: cluster.name, at: observation.endedAt, since: members?.at ?? null };
  const entries = [
    ...buildGapEntries(cluster, members, states.at),
    ...buildEndedEntries(interval, before, ended),
    ...buildLapsedEntries(interval, before, record),
    ...appeared.map((finding) => buildAppearedEntry(interval, finding, getPackaging(diagnosis))),
    ...memberStateEntries(cluster.name, { before: members, now: states, observations: stepObservations }, names),
    ...revisionEntries(cluster.name, members, states, names),
    ...buildImpactEntries(interval, summarizeImpact(before), summarizeImpact(record)),
  ];
  const next = findNextAction(
    cluster,
    buildReportedTriage({ cluster, observation, diagnosis, releases: deps.releases }, null),
  );
  const { hasChanged } = await saveRecord(deps, cluster.name, { record, members: states, next }, entries);
  if (hasChanged) {
    await refreshIncidentCards(store, cluster.name);
    deps.outbox?.kick();
  }
  return record;
}

function findNextAction({ name }: ClusterConfig, triage: Triage): StoredRecord['next'] {
  const [step] = triage.remediation;
  const [command] = commandsAfterStatus(name, triage);
  if (step === undefined || step.isOptional || command === undefined) return undefined;
  return { title: formatStepTitle(step, getPackaging(triage)), command };
}

/** Refreshes the cards of the open incident, which show the state of the cluster. */
export async function refreshIncidentCards(store: AppDeps['store'], cluster: ClusterName): Promise<void> {
  const incident = await store.findOpenIncident(cluster);
  if (incident === null) return;
  for (const { id } of await store.listCards({ kind: 'incident', incident: incident.id })) await store.touchCard(id);
}

/** Every run starts with a probe, so only the newest run can have observed anything since the last one. */
async function loadStepObservations(
  store: Pick<AppDeps['store'], 'listRuns'>,
  cluster: ClusterName,
): Promise<readonly StateObservation[]> {
  const runs = await store.listRuns({ cluster, limit: 1 });
  return runs.flatMap((run) => listStateObservations(STEP_TYPES, run));
}

/**
 * An interval between probes that exceeds `GAP_MS` is recorded as a gap in which the cluster's state is unknown.
 * With a long probe period, a gap must also exceed `GAP_PERIODS` periods.
 */
const GAP_MS = 15 * 60_000;
const GAP_PERIODS = 6;

function getMaxGapMs({ watchEveryMs }: ClusterConfig): number {
  return Math.max(GAP_MS, GAP_PERIODS * (watchEveryMs ?? 0));
}

function buildGapEntries(
  cluster: ClusterConfig,
  members: MemberStateSnapshot | null,
  at: number,
): readonly NewTimelineEntry[] {
  if (members === null || at - members.at <= getMaxGapMs(cluster)) return [];
  const text = formatProbeGap(cluster.name, at - members.at);
  return [{ ...buildOwnEntry(cluster.name, 'not-seen', at, text), since: members.at }];
}

/** A database that is busy or full must not keep a user or a run from getting the probe's result. */
export async function recordProbeIfPossible(
  deps: RecordingDeps & Pick<AppDeps, 'log'>,
  cluster: ClusterConfig,
  { diagnosis, observation }: ProbeResult & { readonly diagnosis: Triage },
): Promise<void> {
  try {
    await recordProbe(deps, cluster, diagnosis, observation);
  } catch (error) {
    if (!isTransientStoreError(error)) throw error;
    deps.log.warn('failed to record probe result', { code: error.problem.code });
  }
}
