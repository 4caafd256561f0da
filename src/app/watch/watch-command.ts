/** Checks and dispatches the actions of `watch`, and shows the monitoring settings. */
import { watchData, watchMessage, type WatchedCluster } from '../../chat/views/watch.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import { err } from '../../domain/common/result.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { unprefixedCommand, type RichText } from '../../domain/common/rich-text.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { parseTimeOrDuration } from '../../domain/time/parse-time.ts';
import {
  buildMuteEndProblem,
  formatMuteCoversCluster,
  formatNotMonitored,
  formatOnlyMuteEnds,
  formatReasonNeedsOption,
  formatWatchActionFirst,
  formatWatchNeedsCluster,
} from '../../messages/answers/watch-input.ts';
import { formatMemberIsNotCluster, formatUnknownClusterBrief } from '../../messages/answers/parse-errors.ts';
import { formatRefusedActionTitle } from '../../messages/answers/refusal-titles.ts';
import { replyWithProblem, refuse } from '../context/error-replies.ts';
import { findRoleRefusal } from '../context/role-checks.ts';
import type { CommandContext } from '../context/command-context.ts';
import { findImpliedCluster, listLocalClusters, selectClusters } from '../context/cluster-lookup.ts';
import { type ConfiguredNames, quoteIfNeeded } from '../parser/command-definition.ts';
import { findClustersOf } from '../parser/member-arguments.ts';
import {
  muteCluster,
  type SettingReply,
  turnMonitoringOff,
  turnMonitoringOn,
  unmuteCluster,
} from './change-setting.ts';
import { findMute, findWatchSetting, getWatchPeriod, getWatchScope } from './watch-settings.ts';
import { formatClusterChoice } from '../../messages/answers/parse-errors.ts';
import { applyRestart, listFiringAlerts } from '../../domain/watch/watch-state.ts';
import { loadRecord } from '../problems/stored-record.ts';
import { findWatchState } from '../problems/stored-notices.ts';
import { hasExpired, listAccepted } from '../../domain/problems/acceptance.ts';
import { acceptWarning, unacceptWarning, type AcceptArgs } from './accept-warning.ts';
import type { Message } from '../../chat/message.ts';
import { validateAcceptance } from './validate-acceptance.ts';
import { parseMutePeriod, splitMuteReason } from './watch-period.ts';
import { findWebhookFailure } from './webhook-health.ts';

export const WATCH_ACTIONS = ['on', 'off', 'list', 'mute', 'unmute', 'accept', 'unaccept'] as const;

export interface WatchArgs extends AcceptArgs {
  readonly act: (typeof WATCH_ACTIONS)[number];
  readonly cluster: ClusterConfig | null;
}

/**
 * Refuses text that is not the end of a mute. An unrecognized cluster name is parsed as `until`, and must not turn
 * monitoring on or off for the default cluster.
 */
export function validateWatch(
  args: Omit<WatchArgs, 'cluster'> & { readonly cluster: string | null },
  names: ConfiguredNames,
): Problem | null {
  const { act, cluster, until } = args;
  if (act === 'accept' || act === 'unaccept') {
    const problem = validateAcceptance({ ...args, act }, names);
    if (problem !== null || act === 'accept') return problem;
  }
  if (until === null) return null;
  const [first = '', ...others] = until.split(/\s+/);
  const buildNext = (action: string, rest: readonly string[]): RichText =>
    unprefixedCommand(['watch', action, ...(cluster === null ? [] : [cluster]), ...rest].join(' '));
  const owners = findClustersOf(first, names);
  if (owners.length > 0 && act === 'mute')
    return {
      code: 'unknown-cluster',
      text: formatMuteCoversCluster(first, cluster ?? owners[0] ?? ''),
      next: unprefixedCommand(
        ['watch mute', cluster ?? owners[0], ...(others.length === 0 ? ['2h'] : others)].join(' '),
      ),
    };
  if (owners.length > 0)
    return { code: 'unknown-cluster', text: formatMemberIsNotCluster(first, owners), next: buildNext('list', []) };
  if (act === 'mute') return null;
  const action = WATCH_ACTIONS.find((each) => each === first.toLowerCase());
  if (act === 'list' && action !== undefined)
    return { code: 'bad-argument', text: formatWatchActionFirst(), next: buildNext(action, others) };
  if (act !== 'list' && parseTimeOrDuration(until, 0, 'next').ok)
    return { code: 'bad-argument', text: formatOnlyMuteEnds(), next: buildNext('mute', [until]) };
  if (act === 'off' && cluster !== null && !names.clusters.includes(first))
    return {
      code: 'bad-argument',
      text: formatReasonNeedsOption(),
      next: buildNext('off', ['--reason', quoteIfNeeded(until)]),
    };
  return { code: 'unknown-cluster', text: formatUnknownClusterBrief(until), next: unprefixedCommand('watch list') };
}

export async function handleWatch(ctx: CommandContext, args: WatchArgs): Promise<void> {
  if (args.act === 'list')
    return args.cluster === null ? postSettings(ctx, null, selectClusters(ctx, null)) : showSetting(ctx, args.cluster);
  const cluster = args.cluster ?? findImpliedCluster(ctx);
  if (cluster === undefined) {
    return replyWithProblem(ctx, {
      code: 'missing-argument',
      text: formatWatchNeedsCluster(args.act) + formatClusterChoice(listLocalClusters(ctx).map(({ name }) => name)),
      next: unprefixedCommand(
        ['watch', args.act, '<cluster>', args.warning, args.until].filter((word) => word !== null).join(' '),
      ),
    });
  }
  const refusal = findRoleRefusal(ctx.person, 'operate', cluster);
  if (refusal !== null) return refuse(ctx, formatRefusedActionTitle('change-watch', cluster.name), refusal);
  switch (args.act) {
    case 'on':
      return postSettings(ctx, await turnMonitoringOn(ctx, cluster), [cluster]);
    case 'off':
      return postSettings(ctx, await turnMonitoringOff(ctx, cluster, args.reason), [cluster]);
    case 'mute':
      return mute(ctx, cluster, separateReason(ctx, args));
    case 'unmute':
      return postSettings(ctx, await unmuteCluster(ctx, cluster), [cluster]);
    case 'accept':
      return confirm(ctx, cluster, await acceptWarning(ctx, cluster, args));
    case 'unaccept':
      return confirm(ctx, cluster, await unacceptWarning(ctx, cluster, args.warning));
    default:
      return assertNever(args.act);
  }
}

async function confirm(ctx: CommandContext, cluster: ClusterConfig, reply: Message | null): Promise<void> {
  if (reply !== null) await ctx.post({ message: reply, data: watchData([loadWatchStatus(ctx, cluster)]) });
}

/** Without a cluster's name in its place, the words after a duration could be a mistyped one. */
function separateReason({ deps }: CommandContext, args: WatchArgs): WatchArgs {
  if (args.cluster === null || args.until === null || args.reason !== null) return args;
  const split = splitMuteReason(
    args.until,
    deps.clusters.map(({ name }) => name.toLowerCase()),
  );
  return split === null ? args : { ...args, until: split.period, reason: split.reason };
}

async function mute(ctx: CommandContext, cluster: ClusterConfig, { until, reason }: WatchArgs): Promise<void> {
  const period = until === null ? err({ of: 'missing' } as const) : parseMutePeriod(until, ctx.deps.clock.nowMs());
  if (!period.ok) {
    const code = period.error.of === 'missing' ? 'missing-argument' : 'bad-argument';
    return replyWithProblem(ctx, { code, ...buildMuteEndProblem(cluster.name, period.error) });
  }
  await postSettings(ctx, await muteCluster(ctx, cluster, period.value, reason), [cluster]);
}

/** `watch prod` may have been meant to turn monitoring on, so the reply says how. */
async function showSetting(ctx: CommandContext, cluster: ClusterConfig): Promise<void> {
  const { periodMs } = loadWatchStatus(ctx, cluster);
  const reply = periodMs === null ? { title: formatNotMonitored(cluster.name), remarks: '' } : null;
  await postSettings(ctx, reply, [cluster]);
}

async function postSettings(
  ctx: CommandContext,
  reply: SettingReply | null,
  clusters: readonly ClusterConfig[],
): Promise<void> {
  const shown = clusters.map((cluster) => loadWatchStatus(ctx, cluster));
  const failure = ctx.deps.webhook === undefined ? null : findWebhookFailure(ctx.deps.store);
  await ctx.post({ message: watchMessage(reply, shown, failure?.reason), data: watchData(shown) });
}

function loadWatchStatus({ deps }: CommandContext, cluster: ClusterConfig): WatchedCluster {
  const { store, clock } = deps;
  const setting = findWatchSetting(store, cluster.name);
  const state = findWatchState(store, cluster.name);
  const incident = store.findOpenIncident(cluster.name);
  const { record, members } = loadRecord(store, cluster.name);
  return {
    cluster: cluster.name,
    accepted: listAccepted(record.problems).filter((warning) => !hasExpired(warning, clock.nowMs())),
    periodMs: getWatchPeriod(cluster, setting, getWatchScope(deps.chats)),
    by: setting.on === null ? null : setting.by,
    off: setting.on === false ? { reason: setting.offReason ?? null } : null,
    mute: findMute(setting, clock.nowMs()),
    lastProbeAt: members?.at ?? null,
    inTrouble: listFiringAlerts(applyRestart(state, setting.onSince ?? null)).length > 0,
    flaps: state.flaps,
    incident: incident?.id ?? null,
  };
}
