/**
 * Tracks the upgrades and host updates whose files are being staged, at most one per cluster. They have no run yet, so
 * `abort` finds them here.
 */
import type { ClusterName } from '../../domain/common/ids.ts';
import { lxdCommand, richText } from '../../domain/common/rich-text.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { formatPerson } from '../../domain/common/person.ts';
import { formatRefusedActionTitle } from '../../messages/answers/refusal-titles.ts';
import { STAGING_CARD } from '../../messages/cards/staging.ts';
import { refuse, renderRefusal } from '../context/error-replies.ts';
import { buildClusterRefusal, findRoleRefusal, visibleClusters } from '../context/role-checks.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import { skipIfInterrupted } from '../context/interruption.ts';
import { message, text } from '../../chat/build.ts';
import type { Action } from '../../chat/message.ts';
import { abortedMessage } from '../../chat/views/staging.ts';
import { raceWithAbort } from '../../ports/abortable.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import { buildCommandActions } from '../button-tokens/command-button.ts';
import { cleanUpStagedFiles } from '../staged-snaps/cleanup.ts';
import { isEnded } from '../../domain/run/run.ts';
import { formatWhichRunTitle } from '../../messages/answers/run-selection.ts';
import { listRecentRuns } from './visible-runs.ts';
import { includesCluster, includesRun } from '../context/place.ts';

const preparations = new WeakMap<AppDeps, Map<ClusterName, AbortController>>();

function getPreparations(deps: AppDeps): Map<ClusterName, AbortController> {
  const byCluster = preparations.get(deps) ?? new Map<ClusterName, AbortController>();
  preparations.set(deps, byCluster);
  return byCluster;
}

/**
 * Runs `prepare` unless the cluster has a preparation already, and then removes the files that no run needs. The
 * signal's abort reason is the user who aborted.
 */
export async function runPreparation(
  ctx: CommandContext,
  cluster: ClusterConfig,
  refusalTitle: string,
  prepare: (aborted: AbortSignal) => Promise<void>,
): Promise<void> {
  const { deps } = ctx;
  if (getPreparations(deps).has(cluster.name)) {
    const reason = { code: 'run-active', text: STAGING_CARD.already(cluster.name) } as const;
    return refuse(ctx, refusalTitle, buildClusterRefusal(cluster, [reason], lxdCommand('runs')));
  }
  const controller = new AbortController();
  getPreparations(deps).set(cluster.name, controller);
  const prepareAndCleanUp = async (): Promise<void> => {
    try {
      await prepare(controller.signal);
    } finally {
      endPreparation(deps, cluster.name, controller.signal);
      await cleanUpStagedFiles(deps);
    }
  };
  const preparing = prepareAndCleanUp();
  if (ctx.address.platform !== 'console') return preparing;
  // The console handles one line at a time. Return to the prompt when the user stops waiting, so that they can type
  // `abort`.
  skipIfInterrupted(preparing).catch((cause: unknown) => {
    if (ctx.detached.aborted) deps.log.error('staging failed', { cluster: cluster.name }, cause);
  });
  await raceWithAbort(preparing, ctx.detached);
}

export function buildAbortActions({ tokenKey }: AppDeps, cluster: ClusterName): readonly Action[] {
  return buildCommandActions(tokenKey, [{ label: 'Abort', line: `abort --staging ${cluster}` }]);
}

/** The data is a refusal, so that a script can tell that no plan was made. `command` repeats the request. */
export function renderAborted(
  cluster: ClusterConfig,
  aborted: AbortSignal,
  { refusalTitle, command }: { readonly refusalTitle: string; readonly command: string },
): RenderedMessage {
  const card = abortedMessage(cluster.name, String(aborted.reason), command);
  const reason = { code: 'not-staged', text: card.summary } as const;
  return { ...renderRefusal(refusalTitle, buildClusterRefusal(cluster, [reason], lxdCommand(command))), message: card };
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
  const open = listRecentRuns(ctx).filter((run) => !isEnded(run.state) && includesRun(ctx.place, run));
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
