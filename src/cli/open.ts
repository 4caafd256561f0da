/**
 * From the command line to clusters and a data directory: the named configuration, or a rehearsal when none is named. Prints every
 * problem of the configuration at once; whoever calls ends with exit code 2 then.
 */
import { join, resolve } from 'node:path';
import { formatConfigProblems } from '../config/problem.ts';
import { loadConfig, type Config } from '../config/load.ts';
import { suggest } from '../app/parser/suggest.ts';
import { OPENING_FAULTS, putRightWords, simulationWords } from '../messages/cli/console.ts';
import { complain, tell, USAGE_EXIT } from './complain.ts';
import { makeDirectory } from './directory.ts';
import { commandLine, placeFiles } from './installation.ts';
import { openAudit } from '../adapters/sqlite/audit.ts';
import { StoreError } from '../ports/store.ts';

export interface Setup {
  readonly config: Config;
  /** Where this process keeps its data. */
  readonly dataDir: string;
  readonly rehearsal: { readonly scenario: string; readonly dir: string } | null;
}

export interface SetupOptions {
  readonly config: string | undefined;
  readonly data: string | undefined;
  readonly scenario: string | undefined;
  /** Begin the rehearsal anew instead of going on with what was saved. */
  readonly fresh: boolean;
}

export type Opened = { readonly ok: true; readonly setup: Setup } | { readonly ok: false; readonly exitCode: number };

/** With `--config` that configuration, else the rehearsal. */
export async function openSetup(options: SetupOptions): Promise<Opened> {
  if (options.config !== undefined && options.scenario !== undefined) {
    return failed(complain(OPENING_FAULTS.both()));
  }
  if (options.config === undefined) return openRehearsal(options);
  return openConfigured(options);
}

/** The configured clusters: `--config`, else LOCKSTEP_CONFIG, else clusters.yaml here. Makes the data directory. */
export function openConfigured(options: Pick<SetupOptions, 'config' | 'data'>): Opened {
  const opened = readConfigured(options);
  if (!opened.ok) return opened;
  const made = makeDirectory(opened.setup.dataDir);
  return made.ok ? opened : failed(complain(made.error));
}

interface Reading extends Pick<SetupOptions, 'config' | 'data'> {
  /** End of the places whose warnings the command is about to settle: they are not told. */
  readonly settles?: string;
}

/** The same as values, for whoever tells the problems himself. */
export function loadConfigured({ config, data }: Pick<SetupOptions, 'config' | 'data'>): ReturnType<typeof loadConfig> {
  return loadConfig({
    cwd: process.cwd(),
    clusters: 'required',
    ...(config === undefined ? {} : { clustersPath: config }),
    ...(data === undefined ? {} : { dataDir: data }),
  });
}

/** The same for what keeps no data. */
export function readConfigured({ settles, ...options }: Reading): Opened {
  const loaded = loadConfigured(options);
  if (!loaded.ok) return failed(explain(loaded.error));
  const warnings = loaded.value.warnings.filter(({ where }) => settles === undefined || !where.endsWith(settles));
  if (warnings.length > 0) process.stderr.write(placeFiles(formatConfigProblems(warnings)));
  return { ok: true, setup: { config: loaded.value, dataDir: loaded.value.dataDir, rehearsal: null } };
}

/** Configuration without clusters: for what needs the data directory alone. */
export function openWithoutClusters(data: string | undefined): Opened {
  const loaded = loadConfig({
    cwd: process.cwd(),
    clusters: 'none',
    ...(data === undefined ? {} : { dataDir: data }),
  });
  if (!loaded.ok) return failed(explain(loaded.error));
  return { ok: true, setup: { config: loaded.value, dataDir: loaded.value.dataDir, rehearsal: null } };
}

/** Where the data is, whatever else is wrong with the configuration; null when that can't be said. */
export function findDataDir(data: string | undefined): string | null {
  if (data !== undefined) return resolve(data);
  const loaded = loadConfig({ cwd: process.cwd(), clusters: 'none' });
  return loaded.ok ? loaded.value.dataDir : null;
}

async function openRehearsal({ data, scenario, fresh }: SetupOptions): Promise<Opened> {
  const base = openWithoutClusters(data);
  if (!base.ok) return base;
  const { SCENARIOS, DEFAULT_SCENARIO } = await import('../simulator/scenarios.ts');
  const name = scenario ?? DEFAULT_SCENARIO;
  const names = SCENARIOS.map((each) => each.name);
  if (!names.includes(name)) return failed(unknownScenario(name, names));
  const home = data === undefined ? join(base.setup.dataDir, 'rehearsal') : base.setup.dataDir;
  const dir = join(home, data === undefined ? name : 'rehearsal');
  const real = data === undefined ? [] : findRealClusters(home);
  if (real.length > 0) {
    const command = commandLine(`console --config ${findConfiguration() ?? 'clusters.yaml'} --data ${home}`);
    return failed(complain(OPENING_FAULTS.realData(home, real, command)));
  }
  // Where the directory was named, what runs or was saved there goes on.
  const made = makeDirectory(dir);
  if (!made.ok) return failed(complain(made.error));
  const ready = await startRehearsal({ dir, scenario: scenario ?? (data === undefined ? name : null), fresh });
  if (!ready.ok) return ready;
  const loaded = loadConfig({
    cwd: process.cwd(),
    clusters: 'rehearsal',
    clustersPath: ready.config,
    dataDir: data === undefined ? join(dir, 'data') : home,
  });
  if (!loaded.ok) return failed(explain(loaded.error));
  const { dataDir } = loaded.value;
  return { ok: true, setup: { config: loaded.value, dataDir, rehearsal: { scenario: ready.scenario, dir } } };
}

/** A rehearsal would cancel the runs of these clusters, and write a simulated outage into their append-only timeline. */
function findRealClusters(dataDir: string): readonly string[] {
  const reader = openAudit(dataDir);
  // Without a database there is nothing to protect, and one that cannot be read cannot be opened for writing either.
  if (!reader.ok) return [];
  try {
    return reader.value.listClusters().filter((name) => name !== REHEARSAL_CLUSTER);
  } catch (error) {
    if (error instanceof StoreError) return [];
    throw error;
  } finally {
    reader.value.close();
  }
}

const REHEARSAL_CLUSTER = 'rehearsal';

/** The path of the configuration that `lockstep start` would use; null if there is no valid one. */
function findConfiguration(): string | null {
  const loaded = loadConfigured({ config: undefined, data: undefined });
  return loaded.ok ? loaded.value.clustersPath : null;
}

/** For a console that opens the rehearsal because it was given no `--config`. */
export function tellOfConfiguration(): void {
  const path = findConfiguration();
  if (path !== null) tell(simulationWords(commandLine(`console --config ${path}`)));
}

type Ready =
  | { readonly ok: true; readonly config: string; readonly scenario: string }
  | { readonly ok: false; readonly exitCode: number };

interface Start {
  readonly dir: string;
  readonly scenario: string | null;
  readonly fresh: boolean;
}

async function startRehearsal({ dir, scenario, fresh }: Start): Promise<Ready> {
  try {
    const { ensureRehearsal, stopRehearsal } = await import('../simulator/ensure.ts');
    if (fresh) await stopRehearsal(dir);
    const info = await ensureRehearsal({ dir, scenario, fresh });
    return { ok: true, config: info.config, scenario: info.scenario };
  } catch (error) {
    return failed(complain(OPENING_FAULTS.rehearsal(error instanceof Error ? error.message : String(error))));
  }
}

export function unknownScenario(name: string, names: readonly string[]): number {
  return complain(OPENING_FAULTS.noScenario(name, suggest(name, names)));
}

function explain(problems: Parameters<typeof formatConfigProblems>[0]): number {
  process.stderr.write(placeFiles(formatConfigProblems(problems)));
  const errors = problems.filter((problem) => problem.severity === 'error').length;
  tell(`lockstep: ${putRightWords(errors)}`);
  return USAGE_EXIT;
}

function failed(exitCode: number): { readonly ok: false; readonly exitCode: number } {
  return { ok: false, exitCode };
}
