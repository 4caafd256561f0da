/** Implements `runs`: lists recent runs, or shows one with its steps and their last lines of output. */
import { runDetailData, runDetailMessage, runsData, runsMessage, runTextMessage } from '../../chat/views/run.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import { isPending, OPEN_STATES, RUN_STATES, type Run } from '../../domain/run/run.ts';
import { planDetailMessage } from '../../chat/views/plan.ts';
import { listStepSql } from '../../lxd/step-sql.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { CommandContext } from '../context/command-context.ts';
import { loadPlanView } from './render-card.ts';
import { chooseRun } from './choose-run.ts';
import { buildPlanFiles } from './plan-files.ts';
import { expireOverdueRuns, loadListedRuns, MAX_RECENT_RUNS } from './visible-runs.ts';
import type { RenderedMessage } from '../../ports/chat.ts';
import { includesCluster, UNBOUND } from '../context/place.ts';
import { visibleClusters } from '../context/role-checks.ts';

/**
 * Shows one run, or lists the recent runs if `id` is null. If the list has a single run, its details are posted in the
 * list's thread.
 */
export async function showRuns(ctx: CommandContext, id: string | null): Promise<void> {
  if (id !== null) return showOne(ctx, id, renderRunDetail);
  await expireOverdueRuns(ctx);
  const place = ctx.place.clusters.length === 0 ? UNBOUND : ctx.place;
  const visible = visibleClusters(ctx.person, ctx.deps.clusters).map(({ name }) => name);
  const clusters = visible.filter((name) => includesCluster(place, name));
  const { runs, hasOlder } = loadRunList(ctx, clusters);
  const message = runsMessage(runs, ctx.deps.clock.nowMs(), { hasOlder });
  const root = await ctx.post({ message, data: runsData(runs) });
  const only = runs[0];
  if (only !== undefined && runs.length === 1)
    await ctx.post(await renderRunDetail(ctx, only), ctx.address.thread ?? root);
}

interface RunList {
  readonly runs: readonly Run[];
  readonly hasOlder: boolean;
}

/** A scheduled or paused run is listed however many runs were requested after it. */
function loadRunList(ctx: CommandContext, clusters: readonly ClusterName[]): RunList {
  const { store } = ctx.deps;
  const summaries = store.listRunSummaries({ clusters, limit: MAX_RECENT_RUNS + 1 });
  const recent = loadListedRuns(ctx, summaries.slice(0, MAX_RECENT_RUNS));
  if (summaries.length <= MAX_RECENT_RUNS) return { runs: recent, hasOlder: false };
  const open = store.listRuns({ states: OPEN_STATES });
  const olderOpen = open.filter(
    ({ id, cluster }) => clusters.includes(cluster) && !recent.some((run) => run.id === id),
  );
  return { runs: [...recent, ...olderOpen], hasOlder: true };
}

/** Shows the exact command of every step. */
export async function showRunScripts(ctx: CommandContext, id: string | null): Promise<void> {
  await showOne(ctx, id, async (_ctx, run) => ({
    message: runTextMessage(run, listStepSql),
    data: runDetailData(run),
  }));
}

type Render = (ctx: CommandContext, run: Run) => Promise<RenderedMessage>;

async function showOne(ctx: CommandContext, id: string | null, render: Render): Promise<void> {
  const chosen = await chooseRun(ctx, { id, acceptedStates: RUN_STATES, command: 'runs' });
  if (chosen.ok) await ctx.post(await render(ctx, chosen.value));
  else await ctx.replyPrivately(chosen.error);
}

async function renderRunDetail(ctx: CommandContext, run: Run): Promise<RenderedMessage> {
  if (isPending(run)) {
    const message = planDetailMessage(await loadPlanView(ctx.deps, run, ctx.address.platform), listStepSql);
    return { message, data: runDetailData(run), ...buildPlanFiles(run.plan) };
  }
  const pruned = ctx.deps.store.getMeta(META_KEYS.backupsPruned(run.id));
  const prunedAt = pruned === null ? null : Number(pruned);
  return {
    message: runDetailMessage(run, ctx.deps.clock.nowMs(), prunedAt),
    data: runDetailData(run, prunedAt),
    ...buildPlanFiles(run.plan),
  };
}
