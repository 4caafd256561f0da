/**
 * Tracks the upgrades that are being prepared, at most one per cluster. They have no run yet, so `abort` finds them
 * here.
 */
import type { ClusterName } from '../../domain/common/ids.ts';
import { lxdCommand, richText } from '../../domain/common/rich-text.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { formatPerson } from '../../domain/common/person.ts';
import { formatRefusedActionTitle } from '../../messages/answers/refusal-titles.ts';
import { STAGING_CARD } from '../../messages/cards/staging.ts';
import { refuse } from '../context/error-replies.ts';
import { buildClusterRefusal, findRoleRefusal, visibleClusters } from '../context/role-checks.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import { message, text } from '../../chat/build.ts';
import { isEnded } from '../../domain/run/run.ts';
import { formatWhichRunTitle } from '../../messages/answers/run-selection.ts';
import { listRecentRuns } from '../run/visible-runs.ts';
import { includesCluster, includesRun } from '../context/place.ts';

const preparations = new WeakMap<AppDeps, Map<ClusterName, AbortController>>();

function getPreparations(deps: AppDeps): Map<ClusterName, AbortController> {
  const byCluster = preparations.get(deps) ?? new Map<ClusterName, AbortController>();
  preparations.set(deps, byCluster);
  return byCluster;
}

/**
 * Registers an upgrade that is being prepared. Returns a signal whose abort reason is the user who aborted, or null if
 * an upgrade is already being prepared for the cluster.
 */
export function beginPreparation(deps: AppDeps, cluster: ClusterName): AbortSignal | null {
  const all = getPreparations(deps);
  if (all.has(cluster)) return null;
  const controller = new AbortController();
  all.set(cluster, controller);
  return controller.signal;
}

/**
 * Unregisters the preparation because its plan is being stored or it has ended. It cannot be aborted through this
 * module afterwards.
 */
export function endPreparation(deps: AppDeps, cluster: ClusterName, signal: AbortSignal): void {
  const all = getPreparations(deps);
  if (all.get(cluster)?.signal === signal) all.delete(cluster);
}

export function listPreparing({ deps, person }: CommandContext): readonly ClusterConfig[] {
  return visibleClusters(person, deps.clusters).filter(({ name }) => getPreparations(deps).has(name));
}

/** Lists the upgrades that `abort` can mean without a name. In the thread of a run, it means only that run. */
export function listPreparingHere(ctx: CommandContext): readonly ClusterConfig[] {
  if (ctx.place.onlyRuns !== null) return [];
  return listPreparing(ctx).filter(({ name }) => includesCluster(ctx.place, name));
}

export async function abortPreparation(ctx: CommandContext, cluster: ClusterConfig): Promise<void> {
  const title = formatRefusedActionTitle('abort-staging', cluster.name);
  const refusal = findRoleRefusal(ctx.person, 'operate', cluster);
  if (refusal !== null) return refuse(ctx, title, refusal);
  const controller = getPreparations(ctx.deps).get(cluster.name);
  if (controller === undefined) {
    const reason = { code: 'no-pending-run', text: STAGING_CARD.none(cluster.name) } as const;
    return refuse(ctx, title, buildClusterRefusal(cluster, [reason], lxdCommand('runs')));
  }
  controller.abort(formatPerson(ctx.person));
  const summary = STAGING_CARD.aborting(cluster.name);
  await ctx.post({ message: message(summary, 'neutral', [text(summary)]), data: null });
}

/**
 * Handles `abort` without arguments while an upgrade is being staged. It refuses to guess between that upgrade and a
 * run, or between two such upgrades.
 */
export async function abortOnlyPreparation(ctx: CommandContext): Promise<void> {
  const [first, ...others] = listPreparingHere(ctx);
  if (first === undefined) return;
  const open = (await listRecentRuns(ctx)).filter((run) => !isEnded(run.state) && includesRun(ctx.place, run));
  if (others.length + open.length === 0) return abortPreparation(ctx, first);
  const reason = {
    code: 'ambiguous-run',
    text: STAGING_CARD.several([first, ...others].map(({ name }) => name).join(', ')),
  } as const;
  const staging = lxdCommand(`abort --staging ${others.length === 0 ? first.name : '<cluster>'}`);
  const run = lxdCommand(`abort ${open.length === 1 ? open[0]?.id : '<run>'}`);
  const next = open.length === 0 ? staging : richText`${staging} or ${run}`;
  return refuse(ctx, formatWhichRunTitle('abort'), buildClusterRefusal(first, [reason], next));
}
