/**
 * Exports a timeline that is too long to hold in memory. The report is planned from outlines of its entries and runs,
 * and their details are read again, a batch at a time, while the file is written.
 */
import type { ReportSubject } from '../../domain/incident/report-subject.ts';
import type { TimelineEntry } from '../../domain/timeline/timeline.ts';
import type { StreamedFile } from '../../ports/chat.ts';
import type { Store, TimelineQuery } from '../../ports/store.ts';
import { buildReportFileName, RENDERERS, type TextFormat } from '../../report/formats.ts';
import { createEntryOutliner, toRunOutline } from '../../report/outlines.ts';
import { type Details, NO_DETAILS, type Rendering } from '../../report/rendering.ts';
import { type ExportDeps, type ExportScope, loadReportSubject } from '../incident/timeline-export.ts';

const PAGE_SIZE = 200;
const PAGES_PER_UPDATE = 25;

/** `onProgress` gets the number of entries that have been read. */
export async function loadOutline(
  deps: ExportDeps,
  { query, ...scope }: Omit<ExportScope, 'entries'> & { readonly query: TimelineQuery },
  onProgress: (read: number) => Promise<unknown>,
): Promise<ReportSubject> {
  const { store } = deps;
  const findRun: Store['findRun'] = (id) => {
    const run = store.findRun(id);
    return run && toRunOutline(run);
  };
  const toOutline = createEntryOutliner();
  const pages: (readonly TimelineEntry[])[] = [];
  let page = store.listTimeline({ ...query, limit: PAGE_SIZE });
  while (page[0] !== undefined) {
    pages.push(page.map(toOutline));
    if (pages.length % PAGES_PER_UPDATE === 0) await onProgress(pages.length * PAGE_SIZE);
    page = store.listTimeline({ ...query, until: page[0].sequence - 1, limit: PAGE_SIZE });
  }
  return loadReportSubject({ ...deps, store: { ...store, findRun } }, { ...scope, entries: pages.toReversed().flat() });
}

export function streamExportFile(
  store: Store,
  outline: ReportSubject,
  format: TextFormat,
  { verbatim = false }: TimelineQuery,
): StreamedFile {
  const text = streamText(RENDERERS[format](outline), (outlines) => loadDetails(store, outlines, { verbatim }));
  return { name: buildReportFileName(outline, format), text };
}

async function* streamText(rendering: Rendering, load: (outlines: Details) => Details): AsyncGenerator<string> {
  let step = rendering.next();
  while (!step.done) {
    if (typeof step.value === 'string') yield step.value;
    step = rendering.next(typeof step.value === 'string' ? NO_DETAILS : load(step.value));
  }
}

function loadDetails(store: Store, outlines: Details, query: TimelineQuery): Details {
  const found = store.listTimeline({ ...query, sequences: outlines.entries.map(({ sequence }) => sequence) });
  const bySequence = new Map(found.map((entry) => [entry.sequence, entry]));
  return {
    entries: outlines.entries.map(({ sequence }) => requireKept(bySequence.get(sequence))),
    runs: outlines.runs.map(({ id }) => requireKept(store.findRun(id))),
  };
}

function requireKept<Kept>(record: Kept | null | undefined): Kept {
  if (record == null) throw new Error('part of the timeline was archived during the export');
  return record;
}
