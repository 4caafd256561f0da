/**
 * Loads the data for a timeline export and renders it as a file. Besides its own entries, an export includes the runs
 * that they refer to and the member states, which are recorded per cluster. The formats are implemented in
 * `src/report`.
 */
import type { ClusterName, RunId } from '../../domain/common/ids.ts';
import type { IncidentRecord } from '../../domain/incident/incident-record.ts';
import type { Incident } from '../../domain/incident/incident.ts';
import { MAX_LEAD_UP_MS } from '../../domain/incident/lead-up.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { addRunDowntimes, type RecordedRun } from '../../domain/incident/run-downtimes.ts';
import { movesInstances } from '../../domain/run/instance-causes.ts';
import type { Run } from '../../domain/run/run.ts';
import { hasUserText, type TimelineEntry } from '../../domain/timeline/timeline.ts';
import { findInstanceRecord } from '../../engine/execution/stored-instance-record.ts';
import type { FileAttachment } from '../../ports/chat.ts';
import type { TimelineQuery } from '../../ports/store.ts';
import { buildReportFileName, REPORT_FORMAT_INFO, renderReport, type ReportFormat } from '../../report/formats.ts';
import {
  createReportSubject,
  type ReportSubject,
  type ReportSubjectKind,
} from '../../domain/incident/report-subject.ts';
import { renderSvgReport } from '../../report/svg/chart.ts';
import type { AppDeps } from '../context/deps.ts';
import { loadRecord } from '../problems/stored-record.ts';
import { loadIncidentRecord } from '../problems/stored-incident-record.ts';

/**
 * Maximum number of entries in a file exported to a chat. Rendering blocks all other commands, so it must finish before
 * users notice.
 */
export const MAX_FILE_ENTRIES = 2_000;

export interface ExportScope {
  readonly kind: ReportSubjectKind;
  /** The export's subject: an incident ID, a run ID, a cluster name or `everything`. */
  readonly name: string;
  /** Null if the export covers several clusters. */
  readonly cluster: ClusterName | null;
  readonly incident: Incident | null;
  readonly entries: readonly TimelineEntry[];
}

export type ExportDeps = Pick<AppDeps, 'store' | 'clock' | 'clusters' | 'codeVersion'>;

/**
 * Maximum number of member state entries of each kind to load from the cluster's timeline. Older states do not affect
 * the time range of an export.
 */
const MAX_STATE_ENTRIES = 2_000;
/**
 * Number of timeline entries to read past the last exported one, because an entry recorded later can describe an
 * earlier time.
 */
const LATE_ENTRIES = 100;

export function loadReportSubject(deps: ExportDeps, scope: ExportScope): ReportSubject {
  const { kind, name, cluster, incident, entries } = scope;
  const found = loadRuns(deps.store, entries, incident?.runs);
  const states = cluster === null ? [] : loadStateEntries(deps, scope, found);
  const run = kind === 'run' ? found.find(({ id }) => id === name) : undefined;
  return createReportSubject({
    kind,
    name,
    cluster,
    incident,
    record: incident === null ? undefined : loadFullRecord(deps.store, incident, found),
    instanceRecord: run && movesInstances(run.plan) ? findInstanceRecord(deps.store, run) : undefined,
    entries,
    states,
    members: deps.clusters.find((each) => each.name === cluster)?.members.map((member) => member.name) ?? [],
    lastProbeAt: cluster === null ? undefined : loadRecord(deps.store, cluster).members?.at,
    runs: found,
    precedingRuns: incident === null ? [] : loadRuns(deps.store, selectDayBefore(states, incident)),
    head: deps.store.timelineHead(),
    madeAt: deps.clock.nowMs(),
    generator: `Lockstep ${deps.codeVersion}`,
  });
}

function loadFullRecord(store: AppDeps['store'], incident: Incident, runs: readonly Run[]): IncidentRecord {
  const record = loadIncidentRecord(store, incident);
  const from = record.problems.reduce((first, problem) => Math.min(first, problem.from), incident.opened.at);
  const recorded: RecordedRun[] = [];
  for (const run of runs) {
    const stored = findInstanceRecord(store, run);
    if (stored !== undefined) recorded.push({ run, record: stored });
  }
  return { ...record, instances: addRunDowntimes(record.instances, recorded, from) };
}

export function loadIncidentSubject(deps: ExportDeps, incident: Incident): ReportSubject {
  const { id, cluster } = incident;
  const entries = deps.store.listTimeline({ incident: id, limit: MAX_FILE_ENTRIES });
  return loadReportSubject(deps, { kind: 'incident', name: id, cluster, incident, entries });
}

/** Loads the runs that the entries refer to, and those with the `other` IDs. */
export function loadRuns(
  store: AppDeps['store'],
  entries: readonly TimelineEntry[],
  other: readonly RunId[] = [],
): readonly Run[] {
  const ids = new Set([...other, ...entries.flatMap(({ run }) => run ?? [])]);
  return [...ids].map((id) => store.findRun(id)).filter((run) => run !== null);
}

function selectDayBefore(entries: readonly TimelineEntry[], { opened }: Incident): readonly TimelineEntry[] {
  return entries.filter(({ happenedAt }) => happenedAt <= opened.at && opened.at - happenedAt <= MAX_LEAD_UP_MS);
}

function loadStateEntries(
  deps: ExportDeps,
  { kind: subject, cluster, incident, entries }: ExportScope,
  runs: readonly Run[],
): readonly TimelineEntry[] {
  const isOngoing =
    (subject !== 'run' && incident?.state !== 'resolved') || runs.some(({ endedAt }) => endedAt === null);
  const last = entries.at(-1);
  const until = isOngoing || last === undefined ? {} : { until: last.sequence + LATE_ENTRIES };
  const times = [...entries.map(({ happenedAt }) => happenedAt), ...runs.map(({ createdAt }) => createdAt)];
  const from = times.reduce((first, at) => Math.min(first, at), incident?.opened.at ?? deps.clock.nowMs());
  const after = findStatesBefore(deps, { cluster, before: from - MAX_LEAD_UP_MS, ...until });
  const kinds = ['member-state', 'step-done', 'not-seen'] as const;
  const entriesByKind = kinds.map((kind) =>
    deps.store.listTimeline({ cluster, kind, after, limit: MAX_STATE_ENTRIES, ...until }),
  );
  return entriesByKind.flat();
}

/**
 * Returns the sequence number after which the timeline shows each member's state before a period, and the change to it.
 * That takes two states, because a step can report a change before the next probe does.
 */
function findStatesBefore({ store, clusters }: ExportDeps, period: TimelineQuery): number {
  const members = clusters.find(({ name }) => name === period.cluster)?.members ?? [];
  const starts = members.map(({ name }) => {
    const [earlier, later] = store.listTimeline({ ...period, kind: 'member-state', member: name, limit: 2 });
    return earlier === undefined || later === undefined ? 0 : earlier.sequence - 1;
  });
  return starts.length === 0 ? 0 : Math.min(...starts);
}

/** Returns the `quotes` of a message that shows these entries. */
export function listQuotes(entries: readonly TimelineEntry[]): readonly number[] {
  return entries.filter(hasUserText).map(({ sequence }) => sequence);
}

/** Renders the export. The error is the reason why rendering failed, or null if no image renderer is available. */
export async function renderExportFile(
  { imageRenderer }: Pick<AppDeps, 'imageRenderer'>,
  subject: ReportSubject,
  format: ReportFormat,
): Promise<Result<FileAttachment, string | null>> {
  const name = buildReportFileName(subject, format);
  const { mime } = REPORT_FORMAT_INFO[format];
  if (format !== 'png') {
    return ok({ name, mime, bytes: new TextEncoder().encode(renderReport(subject, format)) });
  }
  if (imageRenderer === undefined) return err(null);
  const image = await imageRenderer.png(renderSvgReport(subject, 'light', 'bare'));
  return image.ok ? ok({ name, mime, bytes: image.value }) : image;
}
