/**
 * Taking a changed configuration while the service runs. Owns that a bad one changes nothing, that a good one counts at once and as a
 * whole, and what of it has to wait for another start.
 */
import type { Config } from '../config/load.ts';
import { formatConfigProblems, type ConfigProblem } from '../config/problem.ts';
import type { ClusterConfig } from '../domain/observation/cluster.ts';
import type { Result } from '../domain/common/result.ts';
import { isAppointed, isAtWork } from '../domain/run/run.ts';
import type { Store } from '../ports/store.ts';
import { clusterInUse, type Later, notReloadedWords, reloadedLines } from '../messages/cli/service.ts';
import { placeFiles } from './installation.ts';

export interface ReloadParts {
  /** Reads it anew, from where the service had it. */
  readonly read: () => Result<Config, readonly ConfigProblem[]>;
  /** What counts now. */
  readonly config: Config;
  /** The list that every part of the service holds. */
  readonly clusters: ClusterConfig[];
  readonly store: Pick<Store, 'findActiveRun'>;
}

/** `lines` are for whoever asked, and for the log. */
export type Reloaded =
  | { readonly ok: true; readonly config: Config; readonly lines: readonly string[] }
  | { readonly ok: false; readonly lines: readonly string[] };

export async function reload({ read, config, clusters, store }: ReloadParts): Promise<Reloaded> {
  const loaded = read();
  if (!loaded.ok) return refused(loaded.error);
  const next = loaded.value;
  const names = new Set(next.clusters.map(({ name }) => name));
  const gone = clusters.filter(({ name }) => !names.has(name));
  const problems = (await Promise.all(gone.map((cluster) => findWork(store, cluster, next)))).flat();
  if (problems.length > 0) return refused(problems);
  clusters.splice(0, clusters.length, ...next.clusters);
  const later = LATER.filter(({ of }) => JSON.stringify(of(next)) !== JSON.stringify(of(config))).map(
    ({ what }) => what,
  );
  const lines = [
    ...linesOf(next.warnings),
    ...reloadedLines(
      next.clusters.map(({ name }) => name),
      later,
    ),
  ];
  return { ok: true, config: next, lines };
}

/** What is opened once, at the start. */
const LATER: readonly { readonly what: Later; readonly of: (config: Config) => unknown }[] = [
  { what: 'slack', of: ({ slack }) => slack },
  { what: 'discord', of: ({ discord }) => discord },
  { what: 'data', of: ({ dataDir }) => dataDir },
  { what: 'log-level', of: ({ logLevel }) => logLevel },
  { what: 'metrics', of: ({ metrics }) => metrics },
  { what: 'proxy', of: ({ proxy }) => proxy },
];

/** Nobody could see or stop a run of a cluster that is configured no more. */
async function findWork(
  store: ReloadParts['store'],
  { name }: ClusterConfig,
  { clustersPath }: Config,
): Promise<readonly ConfigProblem[]> {
  const run = await store.findActiveRun(name);
  if (run === null || !(isAtWork(run) || isAppointed(run))) return [];
  const file = clustersPath ?? 'clusters.yaml';
  return [{ severity: 'error', file, line: null, where: `clusters.${name}`, ...clusterInUse(run) }];
}

function refused(problems: readonly ConfigProblem[]): Reloaded {
  return { ok: false, lines: [...linesOf(problems), notReloadedWords(false)] };
}

function linesOf(problems: readonly ConfigProblem[]): readonly string[] {
  return placeFiles(formatConfigProblems(problems))
    .split('\n')
    .filter((line) => line !== '');
}
