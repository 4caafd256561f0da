/**
 * `npm run soak` runs the service for simulated weeks. In each round the cluster develops version skew, monitoring
 * opens an incident, two users recover the cluster, quiet days pass with dropped connections, and the service restarts.
 * No check depends on elapsed time. Exits 1 if a round or a final check fails.
 */
import { parseArgs } from 'node:util';
import { closeAll, type Cleanup } from '../../support/e2e/chat-world.ts';
import { ensureBuilt } from '../../support/runner/build.ts';
import { run } from '../../support/e2e/cli.ts';
import { createRandom, type RandomInt } from '../matrix/cases.ts';
import { SITUATIONS } from '../matrix/situations.ts';
import { type Failure, printTestSummary } from '../../support/runner/failure-report.ts';
import { readTimelineTail } from '../../support/runner/timeline-tail.ts';
import { readArchivedEntries, readTimelineEntries } from './entries.ts';
import type { ResourceUsage } from './service.ts';
import { installJumpingClock } from './time.ts';
import { growthPerDay } from './trend.ts';
import { DROP_TARGETS, openWorld, type SoakWorld } from './world.ts';

const USAGE = 'npm run soak -- [--minutes M] [--seed S]';
const DAY_MS = 86_400_000;
/** Number of probes in the quiet part of a round, at two per day. */
const QUIET_PROBES = 14;
/**
 * Two probes confirm a problem. On a busy machine, more are needed because some coincide with the scenario change or a
 * time jump.
 */
const MAX_PROBES = 12;
const MAX_RETRIES = 5;
/** The first rounds are excluded from growth trends, because they include one-time initialization. */
const WARM_UP_ROUNDS = 2;
/** A trend needs at least three samples, however slow the machine is. */
const MIN_ROUNDS = WARM_UP_ROUNDS + 3;
/** A round lasts about ten days and includes a restart, so one descriptor leaked per restart is 0.1 per day. */
const MAX_DESCRIPTOR_GROWTH: Growth = { perDay: 0.05, noise: 8 };
const MAX_MEMORY_GROWTH: Growth = { perDay: 0.02, noise: 2 };

interface Growth {
  readonly perDay: number;
  /**
   * Total growth up to this amount is ignored, because persistent connections come and go and a short soak has few
   * samples.
   */
  readonly noise: number;
}

/** The situations that start with version skew and need no earlier run. */
const SKEW_SITUATIONS = SITUATIONS.filter(
  ({ strategy }) => !['rollback', 'planned-downgrade', 'upgrade'].includes(strategy),
);

interface SoakStats {
  recoveries: number;
  restarts: number;
  drops: number;
  readonly incidents: Set<string>;
  readonly notes: string[];
  /** Timeline entry hashes by sequence number, as read from the database while the service was running. */
  readonly entries: Map<number, string>;
  readonly sizes: (ResourceUsage & { readonly day: number })[];
}

const time = installJumpingClock();
const days = (): number => time.aheadMs() / DAY_MS;

async function runRound(world: SoakWorld, stats: SoakStats, randomInt: RandomInt): Promise<string> {
  const situation = SKEW_SITUATIONS[randomInt(SKEW_SITUATIONS.length)] ?? SKEW_SITUATIONS[0];
  if (situation === undefined) throw new Error('no situation is available');
  await world.become(situation.scenario, randomInt(1_000_000));
  for (let probes = 0; (await world.see()).incident === null && probes < MAX_PROBES; probes += 1)
    await probe(world, stats);
  const { incident, watch } = await world.see();
  if (incident === null)
    throw new Error(`${situation.scenario}: monitoring opened no incident: ${JSON.stringify(watch)}`);
  stats.incidents.add(incident);
  await recover(world, stats, situation.line, randomInt);
  const note = `soak note ${stats.notes.length + 1}`;
  await world.type(`incident note ${incident} "${note}"`);
  stats.notes.push(note);
  await world.type(`incident resolve ${incident} "healthy again"`);
  await world.until('the incident is resolved', (state) => state.incident === null);
  for (let probes = 0; probes < QUIET_PROBES; probes += 1) {
    const what = DROP_TARGETS[randomInt(DROP_TARGETS.length * 3)];
    if (what !== undefined) {
      await world.drop(what);
      stats.drops += 1;
    }
    await probe(world, stats);
  }
  await restart(world, stats);
  await probe(world, stats);
  stats.sizes.push({ ...(await world.measure()), day: days() });
  return situation.name;
}

async function recover(world: SoakWorld, stats: SoakStats, line: string, randomInt: RandomInt): Promise<void> {
  const before = (await world.see()).run?.id;
  await world.type(`recover rehearsal ${line}`);
  await world.until(`there is a plan for ${line}`, ({ run: found }) => found?.id !== before);
  await world.approve(randomInt(2) === 0 ? 'slack' : 'discord');
  if (randomInt(2) === 0) {
    await world.until(
      'the run has started',
      ({ run: found }) => found?.state !== 'awaiting-approval' && found?.state !== 'approved',
    );
    await restart(world, stats);
  }
  for (let retries = 0; ; retries += 1) {
    const { run: found } = await world.until('the run has paused or ended', (state) =>
      ['paused', 'succeeded', 'failed', 'aborted', 'accepted', 'expired', 'rejected'].includes(state.run?.state ?? ''),
    );
    if (found?.state === 'succeeded') break;
    if (found?.state !== 'paused' || retries === MAX_RETRIES) throw new Error(`${line}: ${JSON.stringify(found)}`);
    await world.type(`resume ${found.id} retry`);
    await world.until('the run has resumed', (state) => state.run?.state !== 'paused', 10_000).catch(() => undefined);
  }
  stats.recoveries += 1;
}

async function restart(world: SoakWorld, stats: SoakStats): Promise<void> {
  await world.stop();
  await world.start();
  stats.restarts += 1;
}

/**
 * Probes and records the timeline. Entries are archived only when they are older than one time jump, so none is missed.
 */
async function probe(world: SoakWorld, stats: SoakStats): Promise<void> {
  await world.look();
  recordEntries(world, stats);
}

function recordEntries({ dataDir }: SoakWorld, { entries }: SoakStats): void {
  for (const { sequence, hash } of readTimelineEntries(dataDir)) entries.set(sequence, hash);
}

interface Check {
  readonly name: string;
  readonly words: string;
  readonly isMet: boolean;
}

async function runFinalChecks(world: SoakWorld, stats: SoakStats): Promise<readonly Check[]> {
  const { errors } = await world.see();
  const violations = world.violations();
  recordEntries(world, stats);
  await world.stop();
  const archived = await readArchivedEntries(world.dataDir);
  const all = [...archived.entries, ...readTimelineEntries(world.dataDir)];
  const hashes = new Map(all.map(({ sequence, hash }) => [sequence, hash]));
  const lost = [...stats.entries].filter(([sequence, hash]) => hashes.get(sequence) !== hash);
  const text = JSON.stringify(all);
  const lostNotes = stats.notes.filter((note) => !text.includes(`${note}"`));
  const verified = await run(['audit', 'verify', '--data', world.dataDir]);
  return [
    checkGrowth('memory', ' MB', stats, ({ memoryMb }) => memoryMb, MAX_MEMORY_GROWTH),
    checkGrowth('descriptors', '', stats, ({ descriptors }) => descriptors, MAX_DESCRIPTOR_GROWTH),
    {
      name: 'entries',
      words: `${stats.entries.size} written, ${stats.entries.size - lost.length} retained, ${archived.entries.length} of them in ${archived.files} archives`,
      isMet: lost.length === 0 && stats.entries.size > 0,
    },
    {
      name: 'notes',
      words: `${stats.notes.length} typed, ${stats.notes.length - lostNotes.length} retained`,
      isMet: lostNotes.length === 0,
    },
    { name: 'audit verify', words: `${verified.stdout}${verified.stderr}`.trim(), isMet: verified.code === 0 },
    { name: 'errors in the log', words: errors.join('\n') || 'none', isMet: errors.length === 0 },
    {
      name: 'chat platform API rules',
      words: violations.slice(0, 10).join('\n') || 'no violations',
      isMet: violations.length === 0,
    },
  ];
}

function checkGrowth(
  name: string,
  unit: string,
  { sizes }: SoakStats,
  of: (size: ResourceUsage) => number,
  limit: Growth,
): Check {
  const samples = sizes.slice(WARM_UP_ROUNDS);
  const perDay = growthPerDay(samples.map((size) => ({ day: size.day, value: of(size) })));
  const maxPerDay = Math.max(limit.perDay, limit.noise / ((samples.at(-1)?.day ?? 0) - (samples[0]?.day ?? 0)));
  const [first, last] = [samples[0], samples.at(-1)].map((size) => (size === undefined ? '?' : of(size).toFixed(1)));
  const detail = `${first}${unit} at the start, ${last}${unit} at the end; grew by ${perDay.toFixed(3)}${unit} per simulated day (at most ${maxPerDay.toFixed(3)})`;
  return { name, words: detail, isMet: samples.length > 1 && perDay <= maxPerDay };
}

async function soak(minutes: number, seed: number): Promise<boolean> {
  ensureBuilt();
  console.log(`soak: ${minutes} minutes, seed ${seed}`);
  const cleanup: Cleanup = [];
  const failures: Failure[] = [];
  let passed = 0;
  let world: SoakWorld | null = null;
  const report = (isMet: boolean, detail: string): void => {
    console.log(`${isMet ? 'ok ' : 'BAD'} ${detail}`);
    if (isMet) passed += 1;
    else
      failures.push({
        name: 'soak',
        message: detail,
        where: null,
        timeline: readTimelineTail(...(world === null ? [] : [world.dataDir])),
      });
  };
  try {
    world = await openWorld(cleanup, time);
    await runRounds(world, minutes, createRandom(seed), report);
  } catch (error) {
    const text = error instanceof Error ? error.stack : String(error);
    report(false, `day ${days().toFixed(0)}: ${text}\nlast message in Slack: ${world?.lastWords() ?? 'none'}`);
  } finally {
    await closeAll(cleanup);
  }
  console.log(`soak: to repeat: npm run soak -- --minutes ${minutes} --seed ${seed}`);
  return printTestSummary('soak', passed, failures);
}

/**
 * Runs rounds until the time is up. A failed round ends the soak, because the next would start from an unknown state.
 */
async function runRounds(
  world: SoakWorld,
  minutes: number,
  randomInt: RandomInt,
  report: (isMet: boolean, detail: string) => void,
): Promise<void> {
  const stats: SoakStats = {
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
  while (time.realMs() < until || stats.sizes.length < MIN_ROUNDS) {
    const name = await runRound(world, stats, randomInt);
    const size = stats.sizes.at(-1);
    report(
      true,
      `day ${days().toFixed(0)}: ${name}; ${size?.memoryMb.toFixed(1)} MB, ${size?.descriptors} descriptors`,
    );
  }
  const { looks } = await world.see();
  const { incidents, recoveries, restarts, drops } = stats;
  console.log(
    `soak: ${days().toFixed(0)} simulated days, ${looks} probes, ${incidents.size} incidents, ${recoveries} recoveries, ${restarts} restarts, ${drops} dropped connections`,
  );
  for (const { name, words, isMet } of await runFinalChecks(world, stats)) report(isMet, `${name}: ${words}`);
}

function parseWholeNumber(text: string | undefined, fallback: number): number {
  if (text === undefined) return fallback;
  if (!/^\d{1,9}$/.test(text)) throw new Error(`${JSON.stringify(text)} is not a number`);
  return Number(text);
}

let options: { readonly minutes: number; readonly seed: number };
try {
  const { values } = parseArgs({ options: { minutes: { type: 'string' }, seed: { type: 'string' } } });
  options = {
    minutes: parseWholeNumber(values.minutes, 3),
    seed: parseWholeNumber(values.seed, Date.now() % 1_000_000),
  };
} catch (error) {
  console.error(`soak: ${error instanceof Error ? error.message : String(error)}\n${USAGE}`);
  process.exit(2);
}
process.exit((await soak(options.minutes, options.seed)) ? 0 : 1);
