/**
 * The whole configuration in one pass: environment, `.env`, `clusters.yaml`, each problem with its place, before anything
 * connects. The only place where the process's environment is read; everything else gets values.
 */
import { homedir } from 'node:os';
import { basename, isAbsolute, resolve } from 'node:path';
import type { ClusterConfig } from '../domain/observation/cluster.ts';
import { err, ok, type Result } from '../domain/common/result.ts';
import { parseEnvFile } from './env-file.ts';
import { type ConfigFiles, nodeFiles } from './files.ts';
import { type MetricsAddress, readMetrics } from './metrics.ts';
import { defaultDataDir, expandPath } from './paths.ts';
import { type ConfigProblem, sortProblems } from './problem.ts';
import { type ReadClusters, readClusters, NO_CLUSTERS } from './read-clusters.ts';
import { FILE_VARIABLES, withSecretFiles } from './secret-files.ts';
import { CLUSTER_FAULTS } from '../messages/configuration/clusters.ts';
import { type Beside, FILE_FAULTS } from '../messages/configuration/files.ts';
import { VALUE_FAULTS } from '../messages/configuration/values.ts';
import { passwordOf, type Proxy, readProxy } from './proxy.ts';
import type { KeepPolicy } from './clusters-schema.ts';
import { readTokens, type Tokens, hasChat } from './tokens.ts';
import {
  checkVariable,
  collectVariables,
  type ConfiguredLogLevel,
  type Environment,
  type EnvSource,
  findUnknownVariables,
  parseLogLevel,
  type Variables,
} from './variables.ts';
import { type DecidingFile, findWriters } from './writers.ts';
import type { ClusterOutline } from './cluster-outline.ts';

export interface LoadOptions {
  /** The process's own when left out. */
  readonly env?: Environment;
  /** Folder that relative paths on the command line belong to. */
  readonly cwd: string;
  /** Named on the command line, so it has to be there; else `.env` in `cwd`, which may be missing. */
  readonly envFile?: string;
  /** From the command line; else LOCKSTEP_CONFIG, else `clusters.yaml` in `cwd`. */
  readonly clustersPath?: string;
  /** From the command line; else LOCKSTEP_DATA, else the user's state directory. */
  readonly dataDir?: string;
  /** `none` reads no clusters.yaml: for commands without clusters. `rehearsal`: what is in it decides over nothing real. */
  readonly clusters: 'required' | 'none' | 'rehearsal';
  readonly files?: ConfigFiles;
}

export interface Config extends Tokens {
  readonly clusters: readonly ClusterConfig[];
  readonly keep: KeepPolicy;
  /** Absolute, null when none was read. */
  readonly clustersPath: string | null;
  /** Absolute. */
  readonly dataDir: string;
  readonly logLevel: ConfiguredLogLevel;
  /** SSH_AUTH_SOCK, or null. */
  readonly agentSocket: string | null;
  /** Null where nobody watches from outside. */
  readonly metrics: MetricsAddress | null;
  /** On the way to the chats, or null. */
  readonly proxy: Proxy | null;
  /** To be told at the start; none of them is an error. */
  readonly warnings: readonly ConfigProblem[];
}

export function loadConfig(options: LoadOptions): Result<Config, readonly ConfigProblem[]> {
  const env = options.env ?? process.env;
  const files = options.files ?? nodeFiles;
  const home = textOr(env['HOME'], homedir());
  const problems: ConfigProblem[] = [];
  const source = readEnvSource(options, files, problems);
  problems.push(...findUnknownVariables(source, FILE_VARIABLES));
  const around = { environment: env, source, files, cwd: options.cwd, home };
  const variables = withSecretFiles(collectVariables(env, source), around, problems);
  const agentSocket = textOr(env['SSH_AUTH_SOCK'], '') === '' ? null : textOr(env['SSH_AUTH_SOCK'], '');
  const clustersPath = options.clusters === 'none' ? null : findClustersPath(options, variables, home, problems);
  const { clusters, outlines, keep, problems: found } = loadClusters(clustersPath, { files, home, agentSocket });
  problems.push(...found);
  const tokens = readTokens(variables, outlines, problems);
  const metrics = readMetrics(variables, tokens, problems);
  const proxy = readProxy(env, source, problems);
  if (options.clusters !== 'rehearsal') {
    problems.push(...findWriters(files, decidingFiles(options, source, clustersPath, outlines)));
    if (clustersPath !== null) problems.push(...findAsserted(clustersPath.file, outlines, tokens));
  }
  const dataDir = findDataDir({ options, variables, home, xdg: env['XDG_STATE_HOME'] }, problems);
  const logLevel = checkVariable(variables, 'LOCKSTEP_LOG_LEVEL', parseLogLevel, problems) ?? 'info';
  if (problems.some((problem) => problem.severity === 'error')) return err(sortProblems(problems));
  const warnings = sortProblems(problems);
  return ok({
    clusters,
    keep,
    clustersPath: clustersPath?.path ?? null,
    dataDir,
    logLevel,
    agentSocket,
    ...tokens,
    secrets: [...tokens.secrets, ...passwordOf(proxy)],
    metrics,
    proxy,
    warnings,
  });
}

/** Those that are there. A key that others may read is refused with its cluster. */
function decidingFiles(
  options: LoadOptions,
  source: EnvSource,
  clustersPath: NamedPath | null,
  clusters: readonly ClusterOutline[],
): readonly DecidingFile[] {
  return [
    ...(clustersPath === null ? [] : [clustersPath]),
    ...(source.parsed === null ? [] : [{ file: source.file, path: resolve(options.cwd, source.file) }]),
    ...clusters.flatMap(({ knownHostsPath: path }) => (path === null ? [] : [{ file: path, path }])),
  ];
}

/** Beside a chat that proves who somebody is, a name that is only asserted is the weakest way to an approval. */
function findAsserted(file: string, clusters: readonly ClusterOutline[], tokens: Tokens): readonly ConfigProblem[] {
  if (!hasChat(tokens)) return [];
  return clusters
    .filter(({ hasConsoleApprover }) => hasConsoleApprover)
    .map(({ name }) => ({
      severity: 'warning',
      file,
      line: null,
      where: `clusters.${name}.approvals.console`,
      ...CLUSTER_FAULTS.asserted(),
    }));
}

function textOr(value: string | undefined, fallback: string): string {
  return value === undefined || value === '' ? fallback : value;
}

function readEnvSource(options: LoadOptions, files: ConfigFiles, problems: ConfigProblem[]): EnvSource {
  const file = options.envFile ?? '.env';
  const path = resolve(options.cwd, file);
  const read = files.read(path);
  if (read.kind === 'text') {
    const parsed = parseEnvFile(file, read.text, read.foreign);
    problems.push(...parsed.problems);
    const facts = files.look(path);
    if (facts.kind === 'file' && (facts.mode & 0o077) !== 0 && parsed.values.size > 0) {
      problems.push({ severity: 'warning', file, line: null, where: '', ...FILE_FAULTS.openTokens(path) });
    }
    return { file, parsed };
  }
  const beside = read.kind === 'missing' ? findBeside(files, path, [`${path}.txt`]) : null;
  if (read.kind === 'unreadable' || options.envFile !== undefined || beside !== null) {
    const severity = read.kind === 'missing' && options.envFile === undefined ? 'warning' : 'error';
    const advice = FILE_FAULTS.env(read.kind === 'missing' ? null : read.reason, beside);
    problems.push({ severity, file, line: null, where: '', ...advice });
  }
  return { file, parsed: null };
}

/** What people's programs call the file instead. */
function findBeside(files: ConfigFiles, path: string, others: readonly string[]): Beside | null {
  const other = others.find((each) => each !== path && files.look(each).kind === 'file');
  return other === undefined ? null : { path: other, name: basename(path) };
}

interface NamedPath {
  /** As it was named. */
  readonly file: string;
  readonly path: string;
}

function findClustersPath(
  options: LoadOptions,
  variables: Variables,
  home: string,
  problems: ConfigProblem[],
): NamedPath | null {
  if (options.clustersPath !== undefined) {
    return { file: options.clustersPath, path: resolve(options.cwd, options.clustersPath) };
  }
  const variable = variables.get('LOCKSTEP_CONFIG');
  if (variable === undefined) return { file: 'clusters.yaml', path: resolve(options.cwd, 'clusters.yaml') };
  const path = expandPath(variable.value, options.cwd, home);
  if (path.ok) return { file: variable.value, path: path.value };
  const { file, line } = variable;
  const advice = VALUE_FAULTS.path(variable.value, path.error);
  problems.push({ severity: 'error', file, line, where: 'LOCKSTEP_CONFIG', ...advice });
  return null;
}

type Machine = Parameters<typeof readClusters>[1];

function loadClusters(named: NamedPath | null, machine: Machine): ReadClusters {
  if (named === null) return { ...NO_CLUSTERS, problems: [] };
  const read = machine.files.read(named.path);
  if (read.kind === 'text') return readClusters({ ...named, ...read }, machine);
  const stem = named.path.replace(/\.ya?ml$/, '');
  const others = [`${stem}.yml`, `${stem}.yaml`, `${named.path}.txt`];
  const advice =
    read.kind === 'missing'
      ? FILE_FAULTS.clusters(null, findBeside(machine.files, named.path, others))
      : FILE_FAULTS.clusters(read.reason, null);
  return {
    ...NO_CLUSTERS,
    problems: [{ severity: 'error', file: named.file, line: null, where: '', ...advice }],
  };
}

interface DataDirSources {
  readonly options: LoadOptions;
  readonly variables: Variables;
  readonly home: string;
  readonly xdg: string | undefined;
}

function findDataDir({ options, variables, home, xdg }: DataDirSources, problems: ConfigProblem[]): string {
  if (options.dataDir !== undefined) return resolve(options.cwd, options.dataDir);
  const variable = variables.get('LOCKSTEP_DATA');
  const fallback = defaultDataDir(xdg, home);
  if (variable === undefined) return fallback;
  const path = expandPath(variable.value, options.cwd, home);
  const { file, line } = variable;
  if (path.ok) {
    if (path.value === resolve(options.cwd, variable.value) && !isAbsolute(variable.value)) {
      const advice = FILE_FAULTS.dataBelow(variable.value, path.value);
      problems.push({ severity: 'warning', file, line, where: 'LOCKSTEP_DATA', ...advice });
    }
    return path.value;
  }
  const advice = VALUE_FAULTS.path(variable.value, path.error);
  problems.push({ severity: 'error', file, line, where: 'LOCKSTEP_DATA', ...advice });
  return fallback;
}
