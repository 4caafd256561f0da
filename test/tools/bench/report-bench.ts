/**
 * Measures the time to render a timeline of 10,000 entries in each format (limit: 1 s). Also measures how long a chat
 * request for a timeline of 100,000 entries blocks the event loop (limit: 200 ms at a time).
 */
import { createImageRenderer } from '../../../src/adapters/image/resvg.ts';
import { REPORT_FORMATS, renderReport, type ReportFormat } from '../../../src/report/formats.ts';
import { createReportSubject, type ReportSubject } from '../../../src/domain/incident/report-subject.ts';
import { renderSvgReport } from '../../../src/report/svg/chart.ts';
import { createWorld } from '../../app/world.ts';
import { anEntry } from '../../support/contract/store-fixtures.ts';
import { createChatUser } from '../../support/chat/chat-user.ts';
import { sampleSubject } from '../../support/records/incident-sample.ts';
import { downgradedAll } from '../../support/decisions/planning.ts';
import { formatSeries, median } from './stats.ts';

const ENTRIES = 10_000;
const ROUNDS = 5;
const LIMIT_MS = 1000;

export async function benchReport(): Promise<boolean> {
  const sample = sampleSubject(Math.ceil(ENTRIES / 20));
  const entries = sample.entries.map(({ entry }) => entry);
  const input = { ...sample, entries, states: [] };
  const imageRenderer = createImageRenderer();
  await imageRenderer.png(renderSvgReport(sampleSubject(), 'light'));
  print(`${entries.length} entries, ${ROUNDS} rounds after one warm-up round; at most ${LIMIT_MS} ms each`);
  let met = true;
  for (const format of REPORT_FORMATS) {
    const ms: number[] = [];
    let size = 0;
    for (let round = 0; round <= ROUNDS; round += 1) {
      const began = performance.now();
      size = await render(createReportSubject(input), format, imageRenderer);
      if (round > 0) ms.push(performance.now() - began);
    }
    const fits = median(ms) <= LIMIT_MS;
    met = met && fits;
    print(`${formatSeries({ name: `${format}, ${Math.round(size / 1024)} KiB`, ms })}${fits ? '' : '   OVER'}`);
  }
  return (await benchStalls()) && met;
}

const LARGE_ENTRY_COUNT = 100_000;
const BATCH = 5_000;
const STALL_LIMIT_MS = 200;

/** Measures the longest event loop stall during a timeline request. */
async function benchStalls(): Promise<boolean> {
  const world = createWorld({ observation: downgradedAll(), imageRenderer: createImageRenderer() });
  try {
    for (let done = 0; done < LARGE_ENTRY_COUNT; done += BATCH) {
      const entries = Array.from({ length: BATCH }, (_, at) =>
        anEntry(`Step 4-patch on m1: the recorded counts match the binary, ${done + at}.`, { happenedAt: done + at }),
      );
      await world.store.appendTimeline(entries, done);
    }
    const ask = createChatUser(world.deps);
    await ask('timeline prod --format png');
    print(
      `timeline of ${LARGE_ENTRY_COUNT} entries; the event loop may stall for at most ${STALL_LIMIT_MS} ms at a time`,
    );
    let met = true;
    for (const format of [null, ...REPORT_FORMATS]) {
      const ms: number[] = [];
      for (let round = 0; round < ROUNDS; round += 1) {
        ms.push(await measureLongestStall(() => ask(`timeline prod${format === null ? '' : ` --format ${format}`}`)));
      }
      const fits = median(ms) <= STALL_LIMIT_MS;
      met = met && fits;
      print(`${formatSeries({ name: format ?? 'the card', ms })}${fits ? '' : '   OVER'}`);
    }
    return met;
  } finally {
    await world.close();
  }
}

async function measureLongestStall(work: () => Promise<unknown>): Promise<number> {
  let longest = 0;
  let last = performance.now();
  const tick = (): void => {
    const now = performance.now();
    longest = Math.max(longest, now - last);
    last = now;
  };
  const ticker = setInterval(tick, 1);
  await work();
  tick();
  clearInterval(ticker);
  return longest;
}

async function render(
  subject: ReportSubject,
  format: ReportFormat,
  imageRenderer: ReturnType<typeof createImageRenderer>,
): Promise<number> {
  if (format !== 'png') return Buffer.byteLength(renderReport(subject, format));
  const drawn = await imageRenderer.png(renderSvgReport(subject, 'light', 'bare'));
  if (!drawn.ok) throw new Error(drawn.error);
  return drawn.value.byteLength;
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
