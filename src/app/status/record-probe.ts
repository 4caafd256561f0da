/**
 * Stores each cluster's open findings, so that the timeline gets an entry only when a finding appears or
 * clears.
 */
import * as z from 'zod';
import { canonicalJson } from '../../domain/common/canonical-json.ts';
import { listStaleEntries } from '../../domain/diagnosis/health.ts';
import { CHECK_IDS } from '../../domain/enums/check-ids.ts';
import { listAffectedChecks } from '../../domain/finding/checks.ts';
import { isWorseImpact } from '../../domain/incident/incident-impact.ts';
import { NO_IMPACT, type InstanceImpact } from '../../domain/message-params/impact.ts';
import {
  getFindingOutcome,
  isSameFinding,
  type FindingOutcome,
  type OpenFinding,
} from '../../domain/timeline/finding-history.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import { FINDING_KINDS } from '../../domain/finding/finding-kinds.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import type { ClusterName, MemberName } from '../../domain/common/ids.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import { parseLegacyFindingKey } from '../../domain/run/legacy-timeline-text.ts';
import { STEP_TYPES } from '../../lxd/steps.ts';
import { listStateObservations, type StateObservation } from '../../domain/run/state-observation.ts';
import { buildOwnEntry, type NewTimelineEntry } from '../../domain/timeline/timeline.ts';
import { formatFindingTitle } from '../../messages/findings/index.ts';
import { formatFindingCleared, formatImpactChange, formatProbeGap } from '../../messages/probe-changes.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { AppDeps } from '../context/deps.ts';
import { toProbeSample } from './metric-samples.ts';
import {
  loadMemberStates,
  memberStateEntries,
  computeMemberStates,
  withStepObservations,
  revisionEntries,
  saveMemberStates,
  type MemberStateSnapshot,
} from './member-states.ts';
import { parseJson } from '../../domain/common/json.ts';
import { STORED_MEMBER, lenientArray, lenientRecord } from '../context/stored-schemas.ts';
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';

type RecordingDeps = Pick<AppDeps, 'store' | 'clock' | 'metrics'> & Partial<Pick<AppDeps, 'outbox'>>;

/**
 * Records how the findings and member states differ from the previous probe. A finding with log evidence gets the log
 * line's timestamp. Any other finding is dated to the interval between the two probes.
 */
export function recordProbe(
  deps: RecordingDeps,
  cluster: ClusterConfig,
  diagnosis: Diagnosis,
  observation: ClusterObservation,
): Promise<void> {
  deps.metrics?.recordProbe(toProbeSample(observation, diagnosis));
  const previous = pendingWrites.get(deps.store)?.get(cluster.name) ?? Promise.resolve();
  const write = previous.catch(() => undefined).then(() => recordChanges(deps, cluster, diagnosis, observation));
  pendingWrites.set(
    deps.store,
    (pendingWrites.get(deps.store) ?? new Map<ClusterName, Promise<void>>()).set(cluster.name, write),
  );
  return write;
}

/**
 * Serializes recording per cluster, because two concurrent probes would both be compared with the same previous state.
 */
const pendingWrites = new WeakMap<object, Map<ClusterName, Promise<void>>>();

async function recordChanges(
  deps: RecordingDeps,
  cluster: ClusterConfig,
  diagnosis: Diagnosis,
  observation: ClusterObservation,
): Promise<void> {
  const { store } = deps;
  const key = META_KEYS.findings(cluster.name);
  const names = cluster.members.map(({ name }) => name);
  const previous = parseStoredFindings(await store.getMeta(key), names);
  const members = await loadMemberStates(store, cluster.name);
  const observed = members === null ? [] : await loadStepObservations(store, cluster.name);
  // An overlapping probe may have recorded a step's observation already. It is still newer than what this one read.
  const states = withStepObservations(computeMemberStates(observation, diagnosis), observed, observation.startedAt);
  const stepObservations = observed.filter(({ at }) => at > (members?.at ?? 0));
  const current = diagnosis.findings.map((finding): OpenFinding => {
    return {
      kind: finding.kind,
      members: finding.members,
      title: formatFindingTitle(finding, getPackaging(diagnosis)),
      checks: listAffectedChecks(finding),
      isProblem: finding.severity !== 'info',
    };
  });
  const checks = diagnosis.checks.filter(({ member }) => !listStaleEntries(diagnosis).includes(member));
  const select = (outcome: FindingOutcome): readonly OpenFinding[] =>
    previous.filter((one) => getFindingOutcome(one, { findings: current, checks }) === outcome);
  const hidden = select('hidden').map((one) => ({ ...one, lastSeenAt: one.lastSeenAt ?? members?.at ?? states.at }));
  const interval = { cluster: cluster.name, at: observation.endedAt, since: members?.at ?? null };
  const entries = [
    ...buildGapEntries(cluster, members, states.at),
    ...select('cleared').map((one) => buildClearedEntry(interval, one)),
    ...diagnosis.findings
      .filter((finding) => !previous.some((one) => isSameFinding(finding, one)))
      .map((finding) => buildAppearedEntry(interval, finding, getPackaging(diagnosis))),
    ...memberStateEntries(cluster.name, { before: members, now: states, observations: stepObservations }, names),
    ...revisionEntries(cluster.name, members, states, names),
    ...buildImpactEntries(interval, members?.impact ?? NO_IMPACT, states.impact),
  ];
  if (entries.length > 0) await store.appendTimeline(entries, deps.clock.nowMs());
  // Save the current findings after appending the timeline entries, so that a crash in between duplicates an entry
  // instead of losing it.
  const open = [...current, ...hidden];
  const hasChanged = entries.length > 0 || toStateKey(open) !== toStateKey(previous);
  if (hasChanged) await store.setMeta(key, JSON.stringify(open));
  await saveMemberStates(store, cluster.name, states);
  if (!hasChanged) return;
  await refreshIncidentCards(store, cluster.name);
  deps.outbox?.kick();
}

/** Leaves out the numbers in the titles, which can change with every probe. */
function toStateKey(findings: readonly OpenFinding[]): string {
  return canonicalJson(findings.map((one) => ({ ...one, title: one.title.replaceAll(/\d+/g, '') })));
}

function buildImpactEntries(
  interval: ProbeInterval,
  before: InstanceImpact,
  now: InstanceImpact,
): readonly NewTimelineEntry[] {
  if (canonicalJson(before) === canonicalJson(now)) return [];
  const says = [{ code: 'impact', ...now, isWorse: isWorseImpact(before, now) }] as const;
  const entry = buildOwnEntry(interval.cluster, 'note', interval.at, formatImpactChange(now));
  return [{ ...entry, ...sinceField(interval), says }];
}

/** Refreshes the cards of the open incident, which show the state of the cluster. */
async function refreshIncidentCards(store: AppDeps['store'], cluster: ClusterName): Promise<void> {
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

function buildGapEntries(
  { name, watchEveryMs }: ClusterConfig,
  members: MemberStateSnapshot | null,
  at: number,
): readonly NewTimelineEntry[] {
  if (members === null || at - members.at <= Math.max(GAP_MS, GAP_PERIODS * (watchEveryMs ?? 0))) return [];
  const text = formatProbeGap(name, at - members.at);
  return [{ ...buildOwnEntry(name, 'not-seen', at, text), since: members.at }];
}

/**
 * Returns the titles of the findings from the last probe, or null if none has been recorded. `problems` leaves out the
 * informational ones.
 */
export async function findLastTitles(
  store: Pick<AppDeps['store'], 'getMeta'>,
  cluster: ClusterName,
  which: 'all' | 'problems' = 'all',
): Promise<readonly string[] | null> {
  const text = await store.getMeta(META_KEYS.findings(cluster));
  if (text === null) return null;
  return parseStoredFindings(text, [])
    .filter(({ lastSeenAt, isProblem }) => lastSeenAt === undefined && (which === 'all' || isProblem === true))
    .map(({ title }) => title);
}

interface ProbeInterval {
  readonly cluster: ClusterName;
  /** End times of this probe and of the previous one, in ms since the epoch. */
  readonly at: number;
  readonly since: number | null;
}

function buildAppearedEntry(interval: ProbeInterval, finding: Finding, pkg: Packaging): NewTimelineEntry {
  return {
    ...buildOwnEntry(interval.cluster, 'finding-appeared', interval.at, formatFindingTitle(finding, pkg)),
    ...dateFinding(finding, interval),
    finding: finding.kind,
    members: finding.members,
  };
}

/**
 * How much older than the end of a probe a log line can be and still have been missed by it. The log is read earlier in
 * the probe, and is dated by the member's clock.
 */
const LOG_TOLERANCE_MS = 60_000;

/**
 * Dates a finding by its earliest log line, or otherwise to the interval between the previous probe and this one. Log
 * lines from before the previous probe are ignored, because they belong to an earlier occurrence.
 */
export function dateFinding(
  { evidence }: Pick<Finding, 'evidence'>,
  interval: Pick<ProbeInterval, 'at' | 'since'>,
): Pick<NewTimelineEntry, 'happenedAt' | 'since'> {
  const from = interval.since === null ? Number.NEGATIVE_INFINITY : interval.since - LOG_TOLERANCE_MS;
  const logged = evidence.flatMap(({ source, at }) => (source === 'log' && at !== null && at >= from ? [at] : []));
  if (logged.length > 0) return { happenedAt: Math.min(interval.at, ...logged) };
  return { happenedAt: interval.at, ...sinceField(interval) };
}

function buildClearedEntry(
  interval: ProbeInterval,
  { kind, members, title, lastSeenAt }: OpenFinding,
): NewTimelineEntry {
  return {
    ...buildOwnEntry(interval.cluster, 'finding-cleared', interval.at, formatFindingCleared(title)),
    ...sinceField({ since: lastSeenAt ?? interval.since }),
    ...(kind === null ? {} : { finding: kind, members }),
  };
}

function sinceField({ since }: Pick<ProbeInterval, 'since'>): { readonly since?: number } {
  return since === null ? {} : { since };
}

/**
 * Parses the stored findings. An unreadable value counts as empty, which at worst causes a duplicate timeline entry.
 */
function parseStoredFindings(text: string | null, names: readonly MemberName[]): readonly OpenFinding[] {
  const value = parseJson(text);
  const legacy = Object.entries(LEGACY_TITLES.safeParse(value).data ?? {});
  return (
    STORED_FINDINGS.safeParse(value).data ??
    legacy.map(([id, title]) => ({ ...parseLegacyFindingKey(id, names), title }))
  );
}

const STORED_FINDINGS = lenientArray(
  z.object({
    kind: z.enum(FINDING_KINDS).nullable().catch(null),
    members: lenientArray(STORED_MEMBER),
    title: z.string(),
    checks: lenientArray(z.enum(CHECK_IDS)).optional(),
    isProblem: z.boolean().optional(),
    lastSeenAt: z.number().optional(),
  }),
);
const LEGACY_TITLES = lenientRecord(z.string());
