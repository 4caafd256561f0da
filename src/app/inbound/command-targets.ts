/** Determines which clusters a command is about, before it runs. */
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { findCluster, listLocalClusters, selectClusters } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import { visibleClusters } from '../context/role-checks.ts';
import { isReadOnlyCommand } from '../parser/command-definition.ts';
import type { ParsedLine } from '../parser/parse.ts';
import { findSubjectById, type ThreadSubject } from '../routing/resolve-place.ts';

/** The parameters with which commands name a cluster, a run or an incident. */
const TARGET_PARAMS = ['cluster', 'staging', 'run', 'incident', 'about'];

export function listTargetNames({ values }: ParsedLine): readonly string[] {
  return TARGET_PARAMS.map((name) => values[name]).filter((value) => typeof value === 'string');
}

export function findNamedSubject(deps: AppDeps, name: string): ThreadSubject | null {
  return findCluster(deps, name) === undefined ? findSubjectById(deps.store, name) : { cluster: name };
}

/** Lists every cluster that the command's replies can be about. */
export function listTargetClusters(ctx: CommandContext, line: ParsedLine): readonly ClusterConfig[] {
  const visible = visibleClusters(ctx.person, ctx.deps.clusters);
  // `help` lists the user's clusters in any thread.
  if (line.command.role === null) return visible;
  const names = listTargetNames(line);
  if (names.length === 0)
    return isReadOnlyCommand(line.command, line.values) ? selectClusters(ctx, null) : listLocalClusters(ctx);
  const subjects = names.map((name) => findNamedSubject(ctx.deps, name));
  // Only the handler resolves a member's name, the start of an ID, or `last`.
  if (subjects.includes(null)) return visible;
  return visible.filter(({ name }) => subjects.some((subject) => subject?.cluster === name));
}
