/**
 * What it takes to render a timeline of 10,000 entries, per format: at most a second each. And how long a record of 100,000 keeps
 * everybody else waiting while somebody asks for it in a chat: at most 200 ms at a time.
 */
import { createImageRenderer } from '../../src/adapters/image/resvg.ts';
import { REPORT_FORMATS, renderReport, type ReportFormat } from '../../src/report/formats.ts';
import { createReportSubject, type ReportSubject } from '../../src/domain/timeline/subject.ts';
import { renderSvgReport } from '../../src/report/svg/picture.ts';
import { createWorld } from '../app/world.ts';
import { anEntry } from '../contract/store-fixtures.ts';
import { createAsker } from '../support/chat-asker.ts';
import { sampleSubject } from '../support/incident-sample.ts';
import { downgradedAll } from '../support/planning.ts';
import { describeSeries, median } from './stats.ts';

const ENTRIES = 10_000;
const ROUNDS = 5;
const LIMIT_MS = 1000;

export async function benchReport(): Promise<boolean> {
  const sample = sampleSubject(Math.ceil(ENTRIES / 20));
  const entries = sample.entries.map(({ entry }) => entry);
  const input = { ...sample, entries, states: [] };
  const picture = createImageRenderer();
  await picture.png(renderSvgReport(sampleSubject(), 'light'));
  print(`${entries.length} entries, ${ROUNDS} rounds after one that is not counted; at most ${LIMIT_MS} ms each`);
  let met = true;
  for (const format of REPORT_FORMATS) {
    const ms: number[] = [];
    let size = 0;
    for (let round = 0; round <= ROUNDS; round += 1) {
      const began = performance.now();
      size = await render(createReportSubject(input), format, picture);
      if (round > 0) ms.push(performance.now() - began);
    }
    const fits = median(ms) <= LIMIT_MS;
    met = met && fits;
    print(`${describeSeries({ name: `${format}, ${Math.round(size / 1024)} KiB`, ms })}${fits ? '' : '   OVER'}`);
  }
  return (await benchWaiting()) && met;
}

const LONG = 100_000;
const BATCH = 5_000;
const WAIT_LIMIT_MS = 200;

/** The longest time in which the process did nothing else. */
async function benchWaiting(): Promise<boolean> {
  const world = createWorld({ observation: downgradedAll(), picture: createImageRenderer() });
  try {
    for (let done = 0; done < LONG; done += BATCH) {
      const entries = Array.from({ length: BATCH }, (_, at) =>
        anEntry(`Step 4-patch on m1: the table says what the binaries say, ${done + at}.`, { happenedAt: done + at }),
      );
      await world.store.appendTimeline(entries, done);
    }
    const ask = createAsker(world.deps);
    await ask('timeline prod --format png');
    print(`a record of ${LONG} entries; nobody waits longer than ${WAIT_LIMIT_MS} ms at a time`);
    let met = true;
    for (const format of [null, ...REPORT_FORMATS]) {
      const ms: number[] = [];
      for (let round = 0; round < ROUNDS; round += 1) {
        ms.push(await longestWait(() => ask(`timeline prod${format === null ? '' : ` --format ${format}`}`)));
      }
      const fits = median(ms) <= WAIT_LIMIT_MS;
      met = met && fits;
      print(`${describeSeries({ name: format ?? 'the card', ms })}${fits ? '' : '   OVER'}`);
    }
    return met;
  } finally {
    await world.close();
  }
}

async function longestWait(work: () => Promise<unknown>): Promise<number> {
  let longest = 0;
  let last = performance.now();
  const look = (): void => {
    const now = performance.now();
    longest = Math.max(longest, now - last);
    last = now;
  };
  const looking = setInterval(look, 1);
  await work();
  look();
  clearInterval(looking);
  return longest;
}

async function render(
  subject: ReportSubject,
  format: ReportFormat,
  picture: ReturnType<typeof createImageRenderer>,
): Promise<number> {
  if (format !== 'png') return Buffer.byteLength(renderReport(subject, format));
  const drawn = await picture.png(renderSvgReport(subject, 'light', 'bare'));
  if (!drawn.ok) throw new Error(drawn.error);
  return drawn.value.byteLength;
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
