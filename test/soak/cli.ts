/**
 * `npm run soak`: the service for simulated weeks, in rounds. In each the cluster falls out of step, the watch sees it, two people recover
 * it, quiet days pass in which connections drop, and the service is started again. Owns the order, and what is judged at the end: nothing
 * by the time that it took. Exits 1 when anything failed.
 */
import { parseArgs } from 'node:util';
import { closeAll, type Cleanup } from '../e2e/support/chat-world.ts';
import { ensureBuilt } from '../support/build.ts';
import { run } from '../e2e/cli.ts';
import { drawFrom, type Draw } from '../matrix/cases.ts';
import { SITUATIONS } from '../matrix/situations.ts';
import { type Failure, printVerdict } from '../support/failure-report.ts';
import { readTimelineTail } from '../support/timeline-tail.ts';
import { archivedEntries, entriesNow } from './entries.ts';
import type { Size } from './service.ts';
import { installLeapingTime } from './time.ts';
import { growthPerDay } from './trend.ts';
import { DROPPED, openWorld, type SoakWorld } from './world.ts';

const USAGE = 'npm run soak -- [--minutes M] [--seed S]';
const DAY_MS = 86_400_000;
/** Looks in the quiet part of a round: two a day. */
const QUIET_LOOKS = 14;
/** Two confirm a trouble. On a busy machine others fall into the change of the cluster, or into a leap. */
const MOST_LOOKS = 12;
const MOST_RETRIES = 5;
/** The first rounds load what is loaded once. */
const WARM_UP = 2;
/** A trend needs a few samples, however slow the machine is. */
const LEAST_ROUNDS = WARM_UP + 3;
/** A round is about ten days, and each has a restart, so that one thing left behind by it is a tenth a day. */
const MOST_DESCRIPTORS: Growth = { perDay: 0.05, noise: 8 };
const MOST_MB: Growth = { perDay: 0.02, noise: 2 };

interface Growth {
  readonly perDay: number;
  /** So much in all is no trend: kept connections come and go, and a short soak has few samples. */
  readonly noise: number;
}

/** Those that begin with a cluster out of step, and need no run before them. */
const TROUBLES = SITUATIONS.filter(({ strategy }) => !['rollback', 'planned-downgrade', 'upgrade'].includes(strategy));

interface Told {
  recoveries: number;
  restarts: number;
  drops: number;
  readonly incidents: Set<string>;
  readonly notes: string[];
  /** Hashes by sequence, as they were read beside the service. */
  readonly entries: Map<number, string>;
  readonly sizes: (Size & { readonly day: number })[];
}

const time = installLeapingTime();
const days = (): number => time.aheadMs() / DAY_MS;

async function playRound(world: SoakWorld, told: Told, draw: Draw): Promise<string> {
  const trouble = TROUBLES[draw(TROUBLES.length)] ?? TROUBLES[0];
  if (trouble === undefined) throw new Error('there is no trouble to play');
  await world.become(trouble.scenario, draw(1_000_000));
  for (let looks = 0; (await world.see()).incident === null && looks < MOST_LOOKS; looks += 1) await look(world, told);
  const { incident, watch } = await world.see();
  if (incident === null) throw new Error(`${trouble.scenario}: the watch opened no incident: ${JSON.stringify(watch)}`);
  told.incidents.add(incident);
  await recover(world, told, trouble.line, draw);
  const note = `soak note ${told.notes.length + 1}`;
  await world.type(`incident note ${incident} "${note}"`);
  told.notes.push(note);
  await world.type(`incident resolve ${incident} "in step again"`);
  await world.until('the incident is resolved', (sight) => sight.incident === null);
  for (let looks = 0; looks < QUIET_LOOKS; looks += 1) {
    const what = DROPPED[draw(DROPPED.length * 3)];
    if (what !== undefined) {
      await world.drop(what);
      told.drops += 1;
    }
    await look(world, told);
  }
  await restart(world, told);
  await look(world, told);
  told.sizes.push({ ...(await world.measure()), day: days() });
  return trouble.name;
}

async function recover(world: SoakWorld, told: Told, line: string, draw: Draw): Promise<void> {
  const before = (await world.see()).run?.id;
  await world.type(`recover rehearsal ${line}`);
  await world.until(`there is a plan for ${line}`, ({ run: found }) => found?.id !== before);
  await world.approve(draw(2) === 0 ? 'slack' : 'discord');
  if (draw(2) === 0) {
    await world.until(
      'it runs',
      ({ run: found }) => found?.state !== 'awaiting-approval' && found?.state !== 'approved',
    );
    await restart(world, told);
  }
  for (let retries = 0; ; retries += 1) {
    const { run: found } = await world.until('the run is at rest', (sight) =>
      ['paused', 'succeeded', 'failed', 'aborted', 'accepted', 'expired', 'rejected'].includes(sight.run?.state ?? ''),
    );
    if (found?.state === 'succeeded') break;
    if (found?.state !== 'paused' || retries === MOST_RETRIES) throw new Error(`${line}: ${JSON.stringify(found)}`);
    await world.type(`resume ${found.id} retry`);
    await world.until('it goes on', (sight) => sight.run?.state !== 'paused', 10_000).catch(() => undefined);
  }
  told.recoveries += 1;
}

async function restart(world: SoakWorld, told: Told): Promise<void> {
  await world.stop();
  await world.start();
  told.restarts += 1;
}

/** What is archived is older than a leap is long, so no entry goes unseen. */
async function look(world: SoakWorld, told: Told): Promise<void> {
  await world.look();
  remember(world, told);
}

function remember({ dataDir }: SoakWorld, { entries }: Told): void {
  for (const { sequence, hash } of entriesNow(dataDir)) entries.set(sequence, hash);
}

interface Check {
  readonly name: string;
  readonly words: string;
  readonly isMet: boolean;
}

async function judge(world: SoakWorld, told: Told): Promise<readonly Check[]> {
  const { errors } = await world.see();
  const violations = world.violations();
  remember(world, told);
  await world.stop();
  const archived = await archivedEntries(world.dataDir);
  const all = [...archived.entries, ...entriesNow(world.dataDir)];
  const hashes = new Map(all.map(({ sequence, hash }) => [sequence, hash]));
  const lost = [...told.entries].filter(([sequence, hash]) => hashes.get(sequence) !== hash);
  const text = JSON.stringify(all);
  const lostNotes = told.notes.filter((note) => !text.includes(`${note}"`));
  const verified = await run(['audit', 'verify', '--data', world.dataDir]);
  return [
    grown('memory', ' MB', told, ({ memoryMb }) => memoryMb, MOST_MB),
    grown('descriptors', '', told, ({ descriptors }) => descriptors, MOST_DESCRIPTORS),
    {
      name: 'entries',
      words: `${told.entries.size} written, ${told.entries.size - lost.length} found again, ${archived.entries.length} of them in ${archived.files} archives`,
      isMet: lost.length === 0 && told.entries.size > 0,
    },
    {
      name: 'notes',
      words: `${told.notes.length} typed, ${told.notes.length - lostNotes.length} found again`,
      isMet: lostNotes.length === 0,
    },
    { name: 'audit verify', words: `${verified.stdout}${verified.stderr}`.trim(), isMet: verified.code === 0 },
    { name: 'errors in the log', words: errors.join('\n') || 'none', isMet: errors.length === 0 },
    { name: 'rules of the chats', words: violations.slice(0, 10).join('\n') || 'kept', isMet: violations.length === 0 },
  ];
}

function grown(name: string, unit: string, { sizes }: Told, of: (size: Size) => number, limit: Growth): Check {
  const judged = sizes.slice(WARM_UP);
  const perDay = growthPerDay(judged.map((size) => ({ day: size.day, value: of(size) })));
  const most = Math.max(limit.perDay, limit.noise / ((judged.at(-1)?.day ?? 0) - (judged[0]?.day ?? 0)));
  const [first, last] = [judged[0], judged.at(-1)].map((size) => (size === undefined ? '?' : of(size).toFixed(1)));
  const words = `${first}${unit} at the start, ${last}${unit} at the end; grew by ${perDay.toFixed(3)}${unit} a simulated day (at most ${most.toFixed(3)})`;
  return { name, words, isMet: judged.length > 1 && perDay <= most };
}

async function soak(minutes: number, seed: number): Promise<boolean> {
  ensureBuilt();
  console.log(`soak: ${minutes} minutes, seed ${seed}`);
  const cleanup: Cleanup = [];
  const failures: Failure[] = [];
  let passed = 0;
  let world: SoakWorld | null = null;
  const tell = (isMet: boolean, words: string): void => {
    console.log(`${isMet ? 'ok ' : 'BAD'} ${words}`);
    if (isMet) passed += 1;
    else
      failures.push({
        name: 'soak',
        message: words,
        where: null,
        timeline: readTimelineTail(...(world === null ? [] : [world.dataDir])),
      });
  };
  try {
    world = await openWorld(cleanup, time);
    await live(world, minutes, drawFrom(seed), tell);
  } catch (error) {
    const text = error instanceof Error ? error.stack : String(error);
    tell(false, `day ${days().toFixed(0)}: ${text}\nlast message in Slack: ${world?.lastWords() ?? 'none'}`);
  } finally {
    await closeAll(cleanup);
  }
  console.log(`soak: again: npm run soak -- --minutes ${minutes} --seed ${seed}`);
  return printVerdict('soak', passed, failures);
}

/** A round that fails ends it: the next would begin from nobody knows what. */
async function live(
  world: SoakWorld,
  minutes: number,
  draw: Draw,
  tell: (isMet: boolean, words: string) => void,
): Promise<void> {
  const told: Told = {
    recoveries: 0,
    restarts: 0,
    drops: 0,
    incidents: new Set(),
    notes: [],
    entries: new Map(),
    sizes: [],
  };
  const until = time.realMs() + minutes * 60_000;
  await world.start();
  while (time.realMs() < until || told.sizes.length < LEAST_ROUNDS) {
    const name = await playRound(world, told, draw);
    const size = told.sizes.at(-1);
    tell(true, `day ${days().toFixed(0)}: ${name}; ${size?.memoryMb.toFixed(1)} MB, ${size?.descriptors} descriptors`);
  }
  const { looks } = await world.see();
  const { incidents, recoveries, restarts, drops } = told;
  console.log(
    `soak: ${days().toFixed(0)} simulated days, ${looks} looks, ${incidents.size} incidents, ${recoveries} recoveries, ${restarts} restarts, ${drops} dropped connections`,
  );
  for (const { name, words, isMet } of await judge(world, told)) tell(isMet, `${name}: ${words}`);
}

function wholeNumber(text: string | undefined, otherwise: number): number {
  if (text === undefined) return otherwise;
  if (!/^\d{1,9}$/.test(text)) throw new Error(`${JSON.stringify(text)} is not a number`);
  return Number(text);
}

let options: { readonly minutes: number; readonly seed: number };
try {
  const { values } = parseArgs({ options: { minutes: { type: 'string' }, seed: { type: 'string' } } });
  options = { minutes: wholeNumber(values.minutes, 3), seed: wholeNumber(values.seed, Date.now() % 1_000_000) };
} catch (error) {
  console.error(`soak: ${error instanceof Error ? error.message : String(error)}\n${USAGE}`);
  process.exit(2);
}
process.exit((await soak(options.minutes, options.seed)) ? 0 : 1);
