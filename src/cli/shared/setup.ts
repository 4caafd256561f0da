/**
 * Resolves command-line options to a `Setup`: loads the configuration, or starts the simulator if there is none to use,
 * and derives the help notes. All configuration problems are printed together, and the caller then exits with code 2.
 */
import { join, resolve } from 'node:path';
import { openAudit } from '../../adapters/sqlite/audit.ts';
import { suggest } from '../../app/parser/suggest.ts';
import type { Owner } from '../../config/files.ts';
import { loadConfig, type Config, type LoadOptions } from '../../config/load.ts';
import { type Locations, type Need, selectLocations } from '../../config/locations.ts';
import { formatConfigProblems } from '../../config/problem.ts';
import { getErrorMessage } from '../../domain/common/errors.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import { richTextToString } from '../../domain/common/rich-text.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { didYouMean } from '../../messages/answers/parse-errors.ts';
import { formatConfigErrorSummary, formatSimulationNotice, formatSimulatorFooter } from '../../messages/cli/console.ts';
import { StoreError } from '../../ports/store.ts';
import type { EnsuredSimulator, EnsureOptions } from '../../simulator/ensure.ts';
import type { Hint } from '../../text/hint.ts';
import { reportUsageError, printStderr, USAGE_EXIT } from './usage-error.ts';
import { makeDirectory } from './directory.ts';
import { formatCliCommand, expandBundledPaths } from './installation.ts';
import type { PathOptions } from './options.ts';

export interface Setup {
  readonly config: Config;
  /** The data directory of this process. */
  readonly dataDir: string;
  /** The user of the host's service, if these are its files. */
  readonly serviceOwner: Owner | null;
  readonly rehearsal: {
    readonly scenario: string;
    readonly dir: string;
    readonly pid?: number;
    readonly isFresh?: boolean;
  } | null;
}

export interface SetupOptions extends PathOptions {
  readonly scenario: string | undefined;
  /** Restart the simulation from scratch instead of continuing from its saved state. */
  readonly fresh: boolean;
}

export type SetupResult =
  | { readonly ok: true; readonly setup: Setup }
  | { readonly ok: false; readonly exitCode: number };

/** Opens the configuration given with `--config`, or that of the host's service, or otherwise the simulator. */
export async function openSetup(options: SetupOptions): Promise<SetupResult> {
  if (options.config !== undefined && options.scenario !== undefined) {
    return failed(
      reportUsageError({
        text: '--scenario (simulated cluster) and --config (real clusters) cannot be used together.',
        next: 'Omit --config to use the simulator, or omit --scenario to use your clusters.',
      }),
    );
  }
  const wantsSimulator = options.scenario !== undefined || options.fresh;
  const isReal = options.config !== undefined || (!wantsSimulator && defaultsToService(options));
  return isReal ? openConfigured(options, 'database') : openSimulator(options);
}

/** Decides between the files of the host's service and the user's own. */
export function locate({ config, data }: PathOptions, need: Need): Result<Locations, Problem> {
  return selectLocations({ need, cwd: process.cwd(), config, data });
}

/** Whether the command is about the data of the host's service, even if it cannot reach that data. */
export function defaultsToService(paths: PathOptions): boolean {
  const located = locate(paths, 'directory');
  return !located.ok || located.value.serviceOwner !== null;
}

/** Loads the configuration, and creates the data directory. */
export function openConfigured(options: ReadOptions, need: Need = 'directory'): SetupResult {
  const opened = readConfigured(options, need);
  if (!opened.ok) return opened;
  const created = makeDirectory(opened.setup.dataDir, opened.setup.serviceOwner);
  return created.ok ? opened : failed(reportUsageError(created.error));
}

interface ReadOptions extends PathOptions {
  /**
   * Suppresses warnings about settings whose key path ends with this suffix, because the calling command is about to
   * fix them.
   */
  readonly ignoreWarningsFor?: string;
  /** Selects the warnings to print. Defaults to all. */
  readonly selectWarnings?: (config: Config) => Config['warnings'];
}

/** Loads the configuration and returns its problems instead of printing them. */
export function loadConfigured(paths: PathOptions, need: Need): ReturnType<typeof loadConfig> {
  const located = locate(paths, need);
  if (located.ok) return loadConfig({ ...located.value.sources, clusters: 'required' });
  const { text, next } = located.error;
  return err([{ severity: 'error', file: 'environment', line: null, where: '', text, next: richTextToString(next) }]);
}

/** Loads the configuration and prints its problems, without creating the data directory. */
export function readConfigured(options: ReadOptions, need: Need = 'config'): SetupResult {
  const { ignoreWarningsFor, selectWarnings } = options;
  const opened = open(options, need, { clusters: 'required' });
  if (!opened.ok) return opened;
  const { config } = opened.setup;
  const warnings = (selectWarnings?.(config) ?? config.warnings).filter(
    ({ where }) => ignoreWarningsFor === undefined || !where.endsWith(ignoreWarningsFor),
  );
  if (warnings.length > 0) process.stderr.write(expandBundledPaths(formatConfigProblems(warnings)));
  return opened;
}

/** Loads the configuration without clusters. */
export function openWithoutClusters(data: string | undefined, need: Need = 'own'): SetupResult {
  return open({ data }, need, { clusters: 'none' });
}

/** For commands that need only the data directory, and that an invalid token must not stop. */
export function openDataDir(data: string | undefined, need: Need): SetupResult {
  return open({ data }, need, { clusters: 'none', chats: 'ignore' });
}

function open(paths: PathOptions, need: Need, parts: Pick<LoadOptions, 'clusters' | 'chats'>): SetupResult {
  const located = locate(paths, need);
  if (!located.ok) return failed(reportUsageError(located.error));
  const { sources, serviceOwner } = located.value;
  const loaded = loadConfig({ ...sources, ...parts });
  if (!loaded.ok) return failed(reportConfigProblems(loaded.error));
  return { ok: true, setup: { config: loaded.value, dataDir: loaded.value.dataDir, serviceOwner, rehearsal: null } };
}

/** Returns the data directory even if the cluster configuration is invalid. */
export function findDataDir(paths: PathOptions): Result<string, Problem> {
  const located = locate(paths, 'database');
  if (!located.ok) return located;
  const { sources } = located.value;
  if (sources.dataDir !== undefined) return ok(resolve(sources.dataDir));
  const loaded = loadConfig({ ...sources, clusters: 'none' });
  if (loaded.ok) return ok(loaded.value.dataDir);
  return err({
    code: 'config-invalid',
    text: 'The environment or .env is invalid.',
    next: formatCliCommand('config validate'),
  });
}

async function openSimulator({ data, scenario, fresh }: SetupOptions): Promise<SetupResult> {
  const base = openWithoutClusters(data);
  if (!base.ok) return base;
  const { SCENARIOS, DEFAULT_SCENARIO } = await import('../../simulator/scenarios.ts');
  const name = scenario ?? DEFAULT_SCENARIO;
  const names = SCENARIOS.map((each) => each.name);
  if (!names.includes(name)) return failed(reportUnknownScenario(name, names));
  const home = data === undefined ? join(base.setup.dataDir, 'rehearsal') : base.setup.dataDir;
  const dir = join(home, data === undefined ? name : 'rehearsal');
  const realClusters = data === undefined ? [] : findRealClusters(home);
  if (realClusters.length > 0) {
    const command = formatCliCommand(`console --config ${findConfiguration() ?? 'clusters.yaml'} --data ${home}`);
    return failed(
      reportUsageError({
        text: `${home} contains data for real clusters (${realClusters.join(', ')}). Without --config the console runs a simulation, which cannot use this directory.`,
        next: command,
      }),
    );
  }
  // With `--data` and no `--scenario`, continue the simulation that is running or saved in that directory.
  const created = makeDirectory(dir);
  if (!created.ok) return failed(reportUsageError(created.error));
  const ready = await launchSimulator({ dir, scenario: scenario ?? (data === undefined ? name : null), fresh });
  if (!ready.ok) return failed(reportUsageError(ready.error));
  const loaded = loadConfig({
    cwd: process.cwd(),
    clusters: 'rehearsal',
    clustersPath: ready.value.config,
    dataDir: data === undefined ? join(dir, 'data') : home,
  });
  if (!loaded.ok) return failed(reportConfigProblems(loaded.error));
  const rehearsal = { scenario: ready.value.scenario, dir, pid: ready.value.pid, isFresh: fresh };
  return { ok: true, setup: { config: loaded.value, dataDir: loaded.value.dataDir, serviceOwner: null, rehearsal } };
}

/**
 * Lists the real clusters recorded in a data directory. If the simulator used that directory, it would cancel their
 * runs and write a simulated outage to their append-only timeline.
 */
function findRealClusters(dataDir: string): readonly string[] {
  const reader = openAudit(dataDir);
  // A missing database has no real clusters to protect, and the simulator could not write to an unreadable one.
  if (!reader.ok) return [];
  try {
    return reader.value.listClusters().filter((name) => name !== SIMULATED_CLUSTER);
  } catch (error) {
    if (error instanceof StoreError) return [];
    throw error;
  } finally {
    reader.value.close();
  }
}

const SIMULATED_CLUSTER = 'rehearsal';

/** Returns the path of the default configuration, or null if there is no valid one. */
export function findConfiguration(): string | null {
  const loaded = loadConfigured({}, 'config');
  return loaded.ok ? loaded.value.clustersPath : null;
}

/**
 * Prints how to use the existing configuration when the console starts the simulator because `--config` was not given.
 */
export function printConfigurationHint(): void {
  const path = findConfiguration();
  if (path !== null) printStderr(formatSimulationNotice(formatCliCommand(`console --config ${path}`)));
}

async function launchSimulator(options: EnsureOptions): Promise<Result<EnsuredSimulator, Hint>> {
  try {
    const { ensureSimulator, stopSimulator } = await import('../../simulator/ensure.ts');
    if (options.fresh === true) await stopSimulator(options.dir);
    return ok(await ensureSimulator(options));
  } catch (error) {
    return err({
      text: `Cannot start the simulator: ${getErrorMessage(error)}.`,
      next: 'To use your own clusters instead: lockstep console --config clusters.yaml',
    });
  }
}

/** Finds the cluster that an argument names. `formatNext` formats the command to try with another name. */
export function selectCluster(
  clusters: readonly ClusterConfig[],
  name: string,
  formatNext: (name: string) => string,
): Result<ClusterConfig, Hint> {
  const cluster = clusters.find((each) => each.name === name);
  if (cluster !== undefined) return ok(cluster);
  const names = clusters.map((each) => each.name);
  const suggestion = suggest(name, names);
  return err({
    text: `Unknown cluster ${JSON.stringify(name)}.${didYouMean(suggestion)}`,
    next: formatNext(suggestion ?? names[0] ?? 'CLUSTER'),
  });
}

export function reportUnknownScenario(name: string, names: readonly string[]): number {
  return reportUsageError({
    text: `Unknown simulator scenario ${JSON.stringify(name)}.${didYouMean(suggest(name, names))}`,
    next: 'Run "lockstep help rehearsal" to list the scenarios.',
  });
}

function reportConfigProblems(problems: Parameters<typeof formatConfigProblems>[0]): number {
  process.stderr.write(expandBundledPaths(formatConfigProblems(problems)));
  const errors = problems.filter((problem) => problem.severity === 'error').length;
  printStderr(`lockstep: ${formatConfigErrorSummary(errors)}`);
  return USAGE_EXIT;
}

function failed(exitCode: number): SetupResult {
  return { ok: false, exitCode };
}

export function buildHelpNotes({ rehearsal }: Pick<Setup, 'rehearsal'>): readonly string[] {
  return rehearsal === null ? [] : [formatSimulatorFooter(rehearsal.scenario)];
}
