/**
 * A fictional but realistic incident: five members, three hours, about 400 timeline entries, and two runs, of which the
 * first was aborted. It is deterministic and is used by the export tests, the gallery and the benchmark.
 */
import { createImageRenderer } from '../../../src/adapters/image/resvg.ts';
import { computeEntryHash, GENESIS_HASH } from '../../../src/domain/timeline/timeline-chain.ts';
import type { TimelineEntry } from '../../../src/domain/timeline/timeline.ts';
import { NO_IMPACT, toInstanceGroup } from '../../../src/domain/cluster/impact.ts';
import { formatImpact } from '../../../src/messages/impact.ts';
import { renderReport } from '../../../src/report/formats.ts';
import { createReportSubject, type ReportSubject } from '../../../src/domain/incident/report-subject.ts';
import { renderSvgReport } from '../../../src/report/svg/chart.ts';
import {
  atMinute,
  CLUSTER,
  FIRST_RUN,
  INCIDENT,
  MEMBERS,
  SECOND_RUN,
  buildSampleIncident,
  buildSampleRun,
} from './incident-records.ts';
import { buildStatusEvents, buildStepEvents, buildIncidentEvents, type SampleEvent } from './incident-events.ts';

/**
 * Builds the report subject for the sample incident. `steps` is the number of steps per member and run, and controls
 * the size.
 */
export function sampleSubject(steps = 17): ReportSubject {
  const entries = buildHashChain([
    ...buildIncidentEvents(),
    ...buildStepEvents(FIRST_RUN, 47, 16, steps),
    ...buildStepEvents(SECOND_RUN, 96, 34, steps),
    ...buildStatusEvents(),
    buildImpactEvent(4.9, ['db2', 'web2']),
    buildImpactEvent(26, ['db1', 'db2', 'db3', 'web1', 'web2', 'web3', 'web4']),
    buildImpactEvent(126, []),
  ]);
  const last = entries.at(-1);
  return createReportSubject({
    kind: 'incident',
    name: INCIDENT,
    cluster: CLUSTER,
    madeAt: atMinute(190),
    generator: 'Lockstep 0.1.0',
    entries,
    members: MEMBERS,
    runs: [buildSampleRun(FIRST_RUN, 'aborted', 47, 63, 5), buildSampleRun(SECOND_RUN, 'succeeded', 96, 131, 9)],
    incident: buildSampleIncident(),
    head: last === undefined ? null : { sequence: last.sequence, hash: last.hash },
    states: [],
  });
}

function buildImpactEvent(min: number, unmanaged: readonly string[]): SampleEvent {
  const impact = { ...NO_IMPACT, unmanaged: toInstanceGroup(unmanaged) };
  return {
    min,
    kind: 'note',
    text: formatImpact(impact) ?? 'No instance is affected.',
    says: [{ code: 'impact', ...impact }],
  };
}

interface SampleFiles {
  readonly html: string;
  /** The SVG for browsers, which follows the reader's light or dark theme. */
  readonly svg: string;
  readonly light: Uint8Array;
  readonly dark: Uint8Array;
}

/** Renders the charts and the HTML page of the sample incident, as `timeline --format` would. */
export async function renderSample(subject: ReportSubject = sampleSubject()): Promise<SampleFiles> {
  const imageRenderer = createImageRenderer();
  const png = async (theme: 'light' | 'dark'): Promise<Uint8Array> => {
    const result = await imageRenderer.png(renderSvgReport(subject, theme, 'bare'));
    if (!result.ok) throw new Error(result.error);
    return result.value;
  };
  return {
    html: renderReport(subject, 'html'),
    svg: renderSvgReport(subject),
    light: await png('light'),
    dark: await png('dark'),
  };
}

function buildHashChain(events: readonly SampleEvent[]): readonly TimelineEntry[] {
  const inOrder = events
    .map((each) => ({ each, recordedAt: atMinute(each.min + (each.late ?? 0)) + 40 }))
    .sort((a, b) => a.recordedAt - b.recordedAt);
  const opened = inOrder.findIndex(({ each }) => each.kind === 'incident-opened');
  let previousHash = GENESIS_HASH;
  return inOrder.map(({ each: { min, late: _late, ...rest }, recordedAt }, index) => {
    const unhashed = {
      happenedAt: atMinute(min),
      cluster: CLUSTER,
      run: null,
      // Entries recorded before the incident was opened have no incident id. The opening entry lists them in
      // `includes`.
      incident: index < opened ? null : INCIDENT,
      ...(index === opened ? { includes: inOrder.slice(0, index).map((_, before) => before + 1) } : {}),
      member: null,
      actor: 'lockstep',
      evidence: null,
      ...rest,
      sequence: index + 1,
      recordedAt,
    };
    const entry = { ...unhashed, previousHash, hash: computeEntryHash(previousHash, unhashed) };
    previousHash = entry.hash;
    return entry;
  });
}
