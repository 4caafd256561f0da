/**
 * Renders a report as JSON in the format that `schema.ts` defines. The output includes every field that the hash chain
 * covers, so another program can verify it. Unknown values are null rather than absent, except for the optional fields
 * of an entry, whose presence affects its hash.
 */
import type { Incident, Attribution } from '../domain/incident/incident.ts';
import type { Run } from '../domain/run/run.ts';
import type { OrderedEntry } from '../domain/timeline/timeline-order.ts';
import { formatRunExplanation } from '../messages/runs/run.ts';
import { formatStepNote } from '../messages/runs/step.ts';
import { buildSwimlanes, findOutages, type Swimlane } from '../domain/incident/swimlanes.ts';
import { renderEntries, type Rendering, renderRuns } from './rendering.ts';
import { REPORT_FORMAT } from './schema.ts';
import type { ReportSubject } from '../domain/incident/report-subject.ts';
import { isoTime } from '../text/time.ts';
import { getPackaging } from '../domain/observation/packaging.ts';

export function* renderJsonReport(subject: ReportSubject): Rendering {
  const { kind, name, cluster, madeAt, generator, members, runs, incident, entries, head, range } = subject;
  const lanes = buildSwimlanes(subject);
  const value = {
    format: REPORT_FORMAT,
    version: 1,
    about: { kind, name, cluster },
    madeAt: isoTime(madeAt),
    generator,
    range: range === null ? null : { from: isoTime(range.from), to: isoTime(range.to) },
    head,
    incident: incident === null ? null : serializeIncident(incident),
    members,
    lanes: lanes.map(serializeLane),
    outages: findOutages(lanes).map(({ from, to, earliest, until, whole }) => ({
      earliest: isoTime(earliest),
      from: isoTime(from),
      until: isoTime(until),
      to: isoTime(to),
      whole,
    })),
  };
  yield JSON.stringify(value, null, 2).slice(0, -'\n}'.length);
  yield* renderList('runs', (renderItem) => renderRuns(runs, (run) => renderItem(serializeRun(run))));
  yield* renderList('entries', (renderItem) => renderEntries(entries, (one) => renderItem(serializeEntry(one))));
  yield '\n}\n';
}

/** Adds a list to the document, laid out as by `JSON.stringify`. */
function* renderList(key: string, renderItems: (renderItem: (item: unknown) => string) => Rendering): Rendering {
  let count = 0;
  yield `,\n  "${key}": [`;
  yield* renderItems((item) => {
    count += 1;
    return `${count === 1 ? '' : ','}\n${JSON.stringify(item, null, 2)}`.replaceAll('\n', '\n    ');
  });
  yield count === 0 ? ']' : '\n  ]';
}

function serializeEntry({ entry, lateMs, correctedBy }: OrderedEntry): unknown {
  return {
    ...entry,
    happenedAt: isoTime(entry.happenedAt),
    recordedAt: isoTime(entry.recordedAt),
    ...(entry.since === undefined ? {} : { since: isoTime(entry.since) }),
    lateMs,
    correctedBy,
  };
}

function serializeLane({ cluster, member, segments }: Swimlane): unknown {
  return {
    cluster,
    member,
    segments: segments.map(({ state, from, earliest, to, sequence }) => ({
      state,
      earliest: isoTime(earliest),
      from: isoTime(from),
      to: isoTime(to),
      sequence,
    })),
  };
}

function serializeRun(run: Run): unknown {
  const pkg = getPackaging(run.plan);
  const scripts = new Map(run.compiled.map(({ id, member, text }) => [`${id}@${member}`, text]));
  return {
    id: run.id,
    cluster: run.cluster,
    strategy: run.strategy,
    state: run.state,
    digest: run.digest,
    reason: run.reason,
    requestedBy: run.requesterDescribedAs,
    createdAt: isoTime(run.createdAt),
    startedAt: serializeTime(run.startedAt),
    endedAt: serializeTime(run.endedAt),
    explanation: formatRunExplanation(run, pkg),
    approvals: run.approvals.map(({ describedAs, at, decision, reason }) => ({
      by: describedAs,
      at: isoTime(at),
      decision,
      reason,
    })),
    steps: run.steps.map(({ id, member, state, attempts, startedAt, endedAt, exitCode, note, output }) => ({
      id,
      member,
      state,
      attempts,
      startedAt: serializeTime(startedAt),
      endedAt: serializeTime(endedAt),
      exitCode,
      note: note === null ? null : formatStepNote(note, pkg),
      output,
      command: scripts.get(`${id}@${member}`) ?? null,
    })),
  };
}

function serializeIncident(incident: Incident): unknown {
  const { id, cluster, title, severity, state, lead, origin, reopens, summary, writeUp, runs } = incident;
  return {
    id,
    cluster,
    title,
    severity,
    state,
    lead,
    origin,
    opened: serializeMilestone(incident.opened),
    acknowledged: serializeMilestone(incident.acknowledged),
    mitigated: serializeMilestone(incident.mitigated),
    resolved: serializeMilestone(incident.resolved),
    reopens,
    summary,
    cause: writeUp?.cause || null,
    followUps: writeUp?.followUps ?? [],
    reportSaved: serializeMilestone(writeUp?.saved ?? null),
    runs,
  };
}

function serializeMilestone(milestone: Attribution | null): unknown {
  return milestone === null ? null : { at: isoTime(milestone.at), by: milestone.by };
}

function serializeTime(at: number | null): string | null {
  return at === null ? null : isoTime(at);
}
