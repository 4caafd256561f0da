/** Records a probe: advances the cluster's record of problems, and that of its incident, and commits them with their timeline entries. */
import type { AppDeps } from '../context/deps.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import type { Triage } from '../../domain/remediation/triage.ts';
import { formatFindingText } from '../../advice/finding-advice.ts';
import { listStateObservations, type StateObservation } from '../../domain/run/state-observation.ts';
import { loadRecord, saveRecord } from './stored-record.ts';
import { getDiagnosisContext } from '../../domain/diagnosis/diagnosis-context.ts';
import { formatCutOff, formatProbeGap } from '../../messages/probe-changes.ts';
import { buildImpactEntries, buildEndedEntries, buildAppearedEntry, buildLapsedEntries } from './record-entries.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { buildOwnEntry, type NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import { advanceRecord, type RecordChange, type RecordedProbe } from '../../domain/problems/advance.ts';
import { isTransientStoreError, type Store, type Writing } from '../../ports/store.ts';
import {
  advanceIncidentRecord,
  judgeIncident,
  type IncidentProbe,
  type IncidentVerdict,
  type TrackedIncident,
} from '../../domain/incident/incident-record.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import { listAnnounced } from '../../domain/watch/assessment.ts';
import { getRunScope } from '../../domain/watch/run-scope.ts';
import {
  findIncidentRecord,
  loadIncidentRecord,
  saveIncidentRecord,
  startIncidentRecord,
} from './stored-incident-record.ts';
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
import { findHeadline } from '../../messages/cards/headline.ts';
import { listSightings } from '../../domain/problems/sightings.ts';
import { chooseIncidentTitle } from '../../domain/incident/problem-rows.ts';
import { buildReportedTriage } from '../../advice/adapt-advice.ts';
import { toActiveRun } from '../../domain/run/active-run.ts';
import { findNextAction } from './next-action.ts';

type RecordingDeps = Pick<AppDeps, 'store' | 'clock' | 'releases' | 'metrics'> & Partial<Pick<AppDeps, 'outbox'>>;

/** The state after a probe. */
export interface Recorded {
  readonly record: ProblemRecord;
  /** The cluster's unresolved incident. */
  readonly incident: TrackedIncident | null;
}

export function recordProbe(
  deps: RecordingDeps,
  cluster: ClusterConfig,
  diagnosis: Triage,
  observation: ClusterObservation,
): Promise<Recorded> {
  return deps.store.transaction((tx) => recordChanges({ ...deps, tx }, cluster, diagnosis, observation));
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
    describe(finding) {
      const { name, details } = formatFindingText(finding, getPackaging(diagnosis));
      return { title: name, details };
    },
    maxGapMs: getMaxGapMs(cluster),
  };
  return advanceRecord(before, probe, clock.nowMs());
}

function recordChanges(
  deps: Writing<RecordingDeps>,
  cluster: ClusterConfig,
  diagnosis: Triage,
  observation: ClusterObservation,
): Recorded {
  const { store } = deps;
  const names = cluster.members.map(({ name }) => name);
  const { record: before, members } = loadRecord(store, cluster.name);
  const { record, appeared, ended } = applyProbe(deps, before, { cluster, observation, diagnosis });
  const open = store.findOpenIncident(cluster.name);
  if (record === before) return { record, incident: open && { ...open, owned: loadIncidentRecord(store, open) } };
  const observed = members === null ? [] : loadStepObservations(store, cluster.name);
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
    ...buildImpactEntries(interval, before, record),
  ];
  const snapshot = { cluster, observation, diagnosis, releases: deps.releases };
  const reported = buildReportedTriage(snapshot, null);
  const run = store.findActiveRun(cluster.name);
  const started = run?.state === 'paused' || run?.state === 'running' ? toActiveRun(run) : null;
  const announced = listAnnounced(reported, record, getRunScope(run === null ? [] : [run], observation.startedAt));
  const probe = { before, record, ended, observation, announced, formatCutOff };
  const tracked = open && trackIncident(deps, open, { ...probe, sightings: listSightings(diagnosis) });
  const stored = {
    record,
    members: states,
    headline: findHeadline(reported),
    next: findNextAction(cluster.name, started === null ? reported : buildReportedTriage(snapshot, started), started),
  };
  const { hasChanged } = saveRecord(deps, cluster.name, stored, entries);
  const incident = tracked && updateTitle(deps, tracked.incident, names.length);
  if (hasChanged || tracked?.hasChanged === true) {
    refreshIncidentCards(deps, cluster.name);
    deps.outbox?.kick();
  }
  return { record, incident };
}

/** The list, the card, the webhook and the report all show the stored title, so it follows the incident's problems. */
function updateTitle(
  { tx, clock }: Writing<RecordingDeps>,
  incident: TrackedIncident,
  memberCount: number,
): TrackedIncident {
  const at = clock.nowMs();
  const title = chooseIncidentTitle(incident, memberCount, at);
  if (title === incident.title) return incident;
  const attribution = { at, by: 'lockstep' };
  const changed = tx.changeIncident({ incident: incident.id, change: { kind: 'rename', title }, attribution });
  return { ...changed.incident, owned: incident.owned };
}

function trackIncident(
  { store, tx }: Writing<RecordingDeps>,
  incident: Incident,
  probe: IncidentProbe,
): { readonly incident: TrackedIncident; readonly hasChanged: boolean } {
  const before = findIncidentRecord(store, incident);
  const owned =
    before === undefined ? startIncidentRecord(store, incident, probe.record) : advanceIncidentRecord(before, probe);
  const hasChanged = JSON.stringify(owned) !== JSON.stringify(before);
  if (hasChanged) saveIncidentRecord(tx, incident, owned);
  return { incident: { ...incident, owned }, hasChanged };
}

/** Refreshes the cards of the open incident, which show the state of the cluster. */
export function refreshIncidentCards({ store, tx }: Writing<{ readonly store: Store }>, cluster: ClusterName): void {
  const incident = store.findOpenIncident(cluster);
  if (incident === null) return;
  for (const { id } of store.listCards({ kind: 'incident', incident: incident.id })) tx.touchCard(id);
}

/** Every run starts with a probe, so only the newest run can have observed anything since the last one. */
function loadStepObservations(
  store: Pick<AppDeps['store'], 'listRuns'>,
  cluster: ClusterName,
): readonly StateObservation[] {
  const runs = store.listRuns({ cluster, limit: 1 });
  return runs.flatMap((run) => listStateObservations(run));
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

/**
 * A database that is busy or full must not keep a user or a run from getting the probe's result. Returns the verdict on
 * the cluster's incident, if there is one whose state Lockstep may change.
 */
export async function recordProbeIfPossible(
  deps: RecordingDeps & Pick<AppDeps, 'log'>,
  cluster: ClusterConfig,
  { diagnosis, observation }: ProbeResult & { readonly diagnosis: Triage },
): Promise<IncidentVerdict | null> {
  try {
    const { record, incident } = await recordProbe(deps, cluster, diagnosis, observation);
    return incident === null || incident.owned.isLeftToUsers ? null : judgeIncident(incident.owned, record);
  } catch (error) {
    if (!isTransientStoreError(error)) throw error;
    deps.log.warn('failed to record probe result', { code: error.problem.code });
    return null;
  }
}
