/**
 * Times every command of a built Lockstep through every interface, at a usual size and with 10 and 100 times the
 * history, the instances or the clusters.
 */
import { copyFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { stringify } from 'yaml';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import { DAY_MS } from '../../../src/domain/time/units.ts';
import { type Cleanup, closeAll } from '../../support/e2e/chat-world.ts';
import { CLI } from '../../support/runner/build.ts';
import { setup as useRamDirectory } from '../../support/runner/ram-directory.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { BUTTON, startChats } from './commands/chats.ts';
import { CONTENTS, type Contents, type Episode, recordEpisode, writeHistory } from './commands/history.ts';
import {
  enterInShell,
  openConsole,
  type Outcome,
  type Service,
  type Site,
  startService,
  TIMEOUT_MS,
} from './commands/interfaces.ts';
import {
  ARCHIVE_JOB,
  ignoresService,
  INTERFACES,
  type Interface,
  type Line,
  listInterfaces,
  NEWEST_RUN,
  READ_ARCHIVE,
  SCRIPTS,
  START_JOB,
  VERSION,
} from './commands/lines.ts';
import { type Members, startMembers } from './commands/members.ts';
import { printTable, type Sample, sumCpuMs } from './commands/table.ts';
import { selectNames } from './selection.ts';

export type CommandsOptions = Partial<Record<'cli' | 'contents' | 'only' | 'via' | 'sizes' | 'rows', string>>;

interface Plan {
  readonly cli: string;
  readonly contents: Contents;
  readonly episode: Episode;
  readonly rounds: number;
  readonly only: RegExp;
  readonly vias: readonly string[];
}

interface Stage extends Site, Plan {
  readonly size: string;
  readonly members: Members;
  readonly service?: Service;
}

type Enter = (line: Line) => Promise<Outcome>;

const USUAL = { history: 1_000, instances: 12, clusters: 1 };
const SIZES = ['usual', ...Object.keys(USUAL).flatMap((dimension) => [`${dimension}-10`, `${dimension}-100`])];
/** A script gets fewer rounds if each takes longer than this. */
const ROUND_MS = 70;
const SLOWEST = 3;
const KEEP_DAYS = 30;
/** Without `--via`, the sizes of 10 times only show the growth, for which one process of each kind is enough. */
const AT_TEN_TIMES = ['shell', 'slack', 'job'];

export async function benchCommands(options: CommandsOptions, rounds: number): Promise<boolean> {
  const sizes = options.sizes?.split(',') ?? SIZES;
  const vias = selectNames(options.via, INTERFACES);
  const contents = CONTENTS[selectNames(options.contents, Object.keys(CONTENTS))[0]];
  const only = new RegExp(options.only ?? '');
  const shared = { cli: resolve(options.cli ?? CLI), contents, episode: await recordEpisode(contents), rounds, only };
  // The simulated members have thousands of small files. Only Lockstep's data is on disk.
  const disk = makeTemporaryDirectory('lockstep-bench-');
  process.once('exit', () => disk.remove()).once('exit', useRamDirectory());
  const samples: Sample[] = [];
  let isComplete = true;
  for (const size of sizes) {
    const plan = { ...shared, vias: size.endsWith('-10') && options.via === undefined ? AT_TEN_TIMES : vias };
    const cleanup: Cleanup = [];
    try {
      await measureSize(cleanup, await openStage(cleanup, plan, size, join(disk.path, size)), samples);
    } catch (error) {
      console.log(`FAILED ${size}:`, error);
      isComplete = false;
    } finally {
      await closeAll(cleanup);
    }
  }
  return printTable(samples, Number(options.rows ?? 15)) && isComplete;
}

function isSelected({ size, vias, only }: Stage, line: Line, via: Interface): boolean {
  if (!listInterfaces(line).includes(via) || (line.isFixed && size !== 'usual')) return false;
  if (via === 'shell+service' && size !== 'usual' && ignoresService(line)) return false;
  return line === VERSION || (vias.includes(via) && only.test(line.text));
}

async function openStage(cleanup: Cleanup, plan: Plan, size: string, dataDir: string): Promise<Stage> {
  const [dimension, factor] = size.split('-');
  selectNames(dimension, ['usual', ...Object.keys(USUAL)]);
  const { history, instances, clusters } = { ...USUAL, [dimension]: USUAL[dimension] * Number(factor) };
  const folder = makeTemporaryDirectory('lockstep-bench-');
  cleanup.push(async () => folder.remove());
  const directory = folder.path;
  const { scenarios, clusters: usualClusters } = plan.contents;
  const healthy = Array.from({ length: usualClusters + clusters - 1 }, (_, n) => (n === 0 ? 'prod' : `c${n}`));
  await writeHistory(plan.episode, { ...plan, dataDir, entries: history, clusters: healthy.slice(0, usualClusters) });
  const members = await startMembers(cleanup, { directory, scenarios, healthy, instances });
  const stage = { ...plan, size, directory, dataDir, members, chats: await startChats(cleanup, directory) };
  writeConfig(stage, {});
  return stage;
}

function writeConfig({ directory, members, chats }: Stage, more: object): void {
  const { channels, principals } = chats;
  const roles = { operators: [...principals, 'console:alice'], approvers: [...principals, 'console:bob'] };
  // A probe of monitoring would count for the command that is running.
  const settings = { channels, roles, watch: { every: '1d' } };
  const clusters = Object.entries(members.clusters).map(([name, cluster]) => [name, { ...cluster, ...settings }]);
  const text = stringify({ ...more, clusters: Object.fromEntries(clusters) }, { aliasDuplicateObjects: false });
  writeFileSync(join(directory, 'bench.yaml'), text);
}

/** Adds to `samples` as it goes, so that they are printed even after an error. */
async function measureSize(cleanup: Cleanup, stage: Stage, samples: Sample[]): Promise<void> {
  const inShell: Enter = (line) => enterInShell(stage, line);
  samples.push(...(await measureScripts(stage, 'shell', inShell)));
  const processes: Cleanup = [];
  cleanup.push(() => closeAll(processes));
  const service = startService(processes, stage);
  const serving = { ...stage, service };
  const start = await measureJob(serving, START_JOB, () => service.connected);
  const ways = {
    'shell+service': inShell,
    console: await openConsole(processes, stage),
    slack: (line: Line) => service.enterInChat('slack', line),
    discord: (line: Line) => service.enterInChat('discord', line),
  };
  for (const enter of [ways.slack, ways.discord]) await enter({ text: BUTTON.after });
  for (const [via, enter] of Object.entries(ways)) samples.push(...(await measureScripts(serving, via, enter)));
  for (const { line, via } of findSlowest(samples.filter(({ size }) => size === stage.size))) {
    const work = measureLine(serving, line, via, ways[via]);
    samples.push(await withPresses(stage, work));
  }
  await closeAll(processes);
  if (isSelected(stage, START_JOB, 'job')) samples.push(start);
  if (isSelected(stage, ARCHIVE_JOB, 'job')) samples.push(...(await measureArchiving(processes, stage)));
}

async function withPresses({ chats }: Stage, work: Promise<Sample>): Promise<Sample> {
  const [sample, ackMs] = await Promise.all([work, chats.pressDuring(work)]);
  return { ...sample, ackMs };
}

/** Returns the commands with the longest stalls and the most work in the service, of those that can be repeated alone. */
function findSlowest(samples: readonly Sample[]): ReadonlySet<Sample> {
  const alone = samples.filter(
    ({ line, service }) => service && SCRIPTS.some((one) => one.length === 1 && one[0] === line),
  );
  const findTop = (key: 'stallMs' | 'cpuMs'): readonly Sample[] =>
    alone
      .toSorted((a, b) => b.service[key] - a.service[key])
      .filter(({ line }, index, all) => all.findIndex((one) => one.line === line) === index)
      .slice(0, SLOWEST);
  return new Set([...findTop('stallMs'), ...findTop('cpuMs')]);
}

/** Returns the cheapest round of each line, or a round that has failed. */
async function measureScripts(stage: Stage, via: Interface, enter: Enter): Promise<Sample[]> {
  if (stage.vias.includes(via)) console.error(`${process.uptime().toFixed(0).padStart(4)} s  ${stage.size}, ${via}`);
  const best = new Map<Line, Sample>();
  for (const script of SCRIPTS.filter((lines) => lines.some((line) => isSelected(stage, line, via)))) {
    const deadline = performance.now() + stage.rounds * ROUND_MS;
    for (let round = 0; round < stage.rounds && performance.now() < deadline; round += 1) {
      for (const line of script) {
        const sample = await measureLine(stage, line, via, enter);
        const known = best.get(line) ?? sample;
        const isBetter = sample.failure !== null || sumCpuMs(sample) < sumCpuMs(known);
        best.set(line, known.failure === null && isBetter ? sample : known);
      }
    }
  }
  return [...best.values()];
}

async function measureLine(stage: Stage, line: Line, via: Interface, enter: Enter): Promise<Sample> {
  if (line.instances !== undefined) stage.members.changeInstances(line.instances);
  const text = line.text.replace(NEWEST_RUN, () => selectValue(stage, 'SELECT id FROM run ORDER BY ordinal DESC'));
  await stage.service?.takeUsage();
  const from = performance.now();
  const outcome = await enter({ ...line, text }).catch((error: unknown) => ({ failure: String(error) }));
  const wallMs = performance.now() - from;
  return { ...outcome, line, via, size: stage.size, wallMs, service: await stage.service?.takeUsage() };
}

/** Measures a service from its start. */
async function measureJob({ size, service }: Stage, line: Line, work: () => Promise<unknown>): Promise<Sample> {
  const from = performance.now();
  await work();
  const wallMs = performance.now() - from;
  return { line, via: 'job', size, failure: null, wallMs, service: await service.takeUsage() };
}

function selectValue({ dataDir }: Stage, sql: string): string {
  const database = openDatabase(join(dataDir, 'lockstep.db'));
  const value = database.prepare(sql).pluck().get();
  database.close();
  return String(value);
}

async function waitUntilArchived(stage: Stage): Promise<void> {
  const readOldest = (): number => Number(selectValue(stage, 'SELECT recorded_at FROM timeline ORDER BY sequence'));
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  while (readOldest() < Date.now() - (KEEP_DAYS + 1) * DAY_MS) await sleep(100, undefined, { signal });
}

/** The service archives at its start. */
async function measureArchiving(cleanup: Cleanup, stage: Stage): Promise<readonly Sample[]> {
  writeConfig(stage, { keep: { runs: `${KEEP_DAYS}d` } });
  const service = startService(cleanup, stage);
  const folder = join(stage.dataDir, 'archive');
  const work = measureJob({ ...stage, service }, ARCHIVE_JOB, () => waitUntilArchived(stage));
  await service.connected;
  const sample = await withPresses(stage, work);
  copyFileSync(join(folder, readdirSync(folder)[0]), join(stage.directory, 'archive.gz'));
  return [sample, await measureLine(stage, READ_ARCHIVE, 'shell', (line) => enterInShell(stage, line))];
}
