/**
 * Applies a changed configuration to the running service. An invalid configuration changes nothing, and a valid one is
 * applied atomically. Settings that require a restart are reported.
 */
import type { Config } from '../../config/load.ts';
import { formatConfigProblems, type ConfigProblem } from '../../config/problem.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { Result } from '../../domain/common/result.ts';
import type { Store } from '../../ports/store.ts';
import {
  formatRemovedClusterInUse,
  RESTART_ONLY_SETTINGS,
  formatReloadFailed,
  formatReloaded,
} from '../../messages/cli/service.ts';
import { expandBundledPaths } from '../shared/installation.ts';
import { listIdentityWarnings } from '../shared/identity-warnings.ts';

export interface ReloadInput {
  /** Reads the configuration again from its original location. */
  readonly read: () => Result<Config, readonly ConfigProblem[]>;
  /** The configuration currently in effect. */
  readonly config: Config;
  /** The cluster list that all parts of the service share. It is updated in place. */
  readonly clusters: ClusterConfig[];
  readonly store: Pick<Store, 'listRuns'>;
}

/** `lines` is the output for the user who requested the reload, and for the log. */
export type ReloadResult =
  | { readonly ok: true; readonly config: Config; readonly lines: readonly string[] }
  | { readonly ok: false; readonly lines: readonly string[] };

export function reload({ read, config, clusters, store }: ReloadInput): ReloadResult {
  const loaded = read();
  if (!loaded.ok) return rejectReload(loaded.error);
  const next = loaded.value;
  const names = new Set(next.clusters.map(({ name }) => name));
  const removed = clusters.filter(({ name }) => !names.has(name));
  const problems = removed.map((cluster) => findRemovalBlockers(store, cluster, next)).flat();
  if (problems.length > 0) return rejectReload(problems);
  clusters.splice(0, clusters.length, ...next.clusters);
  const needsRestart = RESTART_ONLY_SETTINGS.filter((key) => JSON.stringify(next[key]) !== JSON.stringify(config[key]));
  const lines = [
    ...formatProblemLines([...next.warnings, ...listIdentityWarnings(next)]),
    ...formatReloaded([...names], needsRestart),
  ];
  return { ok: true, config: next, lines };
}

/**
 * Returns an error if a cluster that is being removed has an active or scheduled run, which users could then neither
 * see nor stop.
 */
function findRemovalBlockers(
  store: ReloadInput['store'],
  { name }: ClusterConfig,
  { clustersPath }: Config,
): readonly ConfigProblem[] {
  const [run] = store.listRuns({ cluster: name, states: ['approved', 'running', 'paused'] });
  if (run === undefined) return [];
  const file = clustersPath ?? 'clusters.yaml';
  return [{ severity: 'error', file, line: null, where: `clusters.${name}`, ...formatRemovedClusterInUse(run) }];
}

function rejectReload(problems: readonly ConfigProblem[]): ReloadResult {
  return { ok: false, lines: [...formatProblemLines(problems), formatReloadFailed(false)] };
}

function formatProblemLines(problems: readonly ConfigProblem[]): readonly string[] {
  return expandBundledPaths(formatConfigProblems(problems))
    .split('\n')
    .filter((line) => line !== '');
}
