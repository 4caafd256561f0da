/**
 * Implements `watch on`, `off`, `mute` and `unmute`. Each change is committed with its timeline entry and posted in the
 * cluster's channels, so that people can tell who has silenced the alerts.
 */
import { formatPerson } from '../../domain/common/person.ts';
import { toSingleLine, truncate } from '../../domain/common/truncate.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { buildOwnEntry } from '../../domain/timeline/timeline.ts';
import { WATCH_SETTING_TEXT } from '../../messages/watch-settings.ts';
import { joinSentences } from '../../text/grammar.ts';
import type { CommandContext } from '../context/command-context.ts';
import { listChannelAddresses } from '../routing/card-addresses.ts';
import { postEntryAt } from './post-entries.ts';
import type { Period } from './watch-period.ts';
import {
  findMute,
  findWatchSetting,
  getWatchPeriod,
  getWatchScope,
  saveWatchSetting,
  type WatchSetting,
  withoutMute,
} from './watch-settings.ts';

export interface SettingReply {
  readonly title: string;
  /** What else the change means. */
  readonly remarks: string;
}

const MAX_REASON_LENGTH = 200;

/** Turning monitoring on or off also ends a mute. */
export async function turnMonitoringOn(ctx: CommandContext, cluster: ClusterConfig): Promise<SettingReply> {
  const { before, by, now, isMonitored } = loadSituation(ctx, cluster);
  const title = WATCH_SETTING_TEXT.turnedOn(cluster.name, by);
  const remarks = formatEndedMute(before, now);
  const setting = { on: true, onSince: isMonitored ? before.onSince : now, mutedUntil: null, by };
  await commitSetting(ctx, cluster, setting, joinSentences(title, remarks));
  return { title, remarks: remarks ?? '' };
}

export async function turnMonitoringOff(
  ctx: CommandContext,
  cluster: ClusterConfig,
  typedReason: string | null,
): Promise<SettingReply> {
  const { before, by, now } = loadSituation(ctx, cluster);
  const reason = normalizeReason(typedReason);
  const title = WATCH_SETTING_TEXT.turnedOff(cluster.name, by, reason);
  const remarks = joinSentences(formatEndedMute(before, now), WATCH_SETTING_TEXT.noAlerts(cluster.name));
  const setting = { on: false, onSince: before.onSince, mutedUntil: null, by, offReason: reason ?? undefined };
  await commitSetting(ctx, cluster, setting, joinSentences(title, remarks));
  return { title, remarks };
}

export async function muteCluster(
  ctx: CommandContext,
  cluster: ClusterConfig,
  { from, until }: Period,
  typedReason: string | null,
): Promise<SettingReply> {
  const { before, by, now, isMonitored } = loadSituation(ctx, cluster);
  const mute = { from: from > now ? from : null, until, by, reason: normalizeReason(typedReason) };
  const replaced = findMute(before, now);
  const title = WATCH_SETTING_TEXT.muted(cluster.name, mute);
  const replacement = replaced === null ? null : WATCH_SETTING_TEXT.replaces(replaced);
  const setting = {
    ...before,
    mutedFrom: mute.from ?? undefined,
    mutedUntil: until,
    mutedBy: by,
    muteReason: mute.reason ?? undefined,
  };
  await commitSetting(ctx, cluster, setting, joinSentences(title, replacement));
  const effect = mute.from === null ? WATCH_SETTING_TEXT.keepsProbing() : WATCH_SETTING_TEXT.alertsUntilThen();
  return {
    title,
    remarks: joinSentences(replacement, isMonitored ? effect : WATCH_SETTING_TEXT.nothingToMute(cluster.name)),
  };
}

export async function unmuteCluster(ctx: CommandContext, cluster: ClusterConfig): Promise<SettingReply> {
  const { before, by, now, isMonitored } = loadSituation(ctx, cluster);
  const mute = findMute(before, now);
  const remarks = isMonitored ? '' : WATCH_SETTING_TEXT.noAlerts(cluster.name);
  if (mute === null) return { title: WATCH_SETTING_TEXT.notMuted(cluster.name), remarks };
  const title = WATCH_SETTING_TEXT.unmuted(cluster.name, by, mute);
  await commitSetting(ctx, cluster, withoutMute(before), joinSentences(title, remarks));
  return { title, remarks };
}

interface Situation {
  readonly before: WatchSetting;
  readonly by: string;
  readonly now: number;
  readonly isMonitored: boolean;
}

function loadSituation({ deps, person }: CommandContext, cluster: ClusterConfig): Situation {
  const before = findWatchSetting(deps.store, cluster.name);
  const isMonitored = getWatchPeriod(cluster, before, getWatchScope(deps.chats)) !== null;
  return { before, by: formatPerson(person), now: deps.clock.nowMs(), isMonitored };
}

function formatEndedMute(before: WatchSetting, now: number): string | null {
  const mute = findMute(before, now);
  return mute === null ? null : WATCH_SETTING_TEXT.ends(mute);
}

function normalizeReason(typed: string | null): string | null {
  const reason = toSingleLine(typed ?? '').trim();
  return reason === '' ? null : truncate(reason, MAX_REASON_LENGTH);
}

async function commitSetting(
  { deps, person, address }: CommandContext,
  cluster: ClusterConfig,
  setting: WatchSetting,
  line: string,
): Promise<void> {
  const now = deps.clock.nowMs();
  const says = [{ code: 'watch-changed' }] as const;
  const note = { ...buildOwnEntry(cluster.name, 'note', now, line), actor: formatPerson(person), says };
  // The channel in which the command was typed gets its reply instead.
  const others = listChannelAddresses(deps.chats, cluster).filter(
    ({ platform, channel }) => platform !== address.platform || channel !== address.channel || address.thread !== null,
  );
  await deps.store.transaction((tx) => {
    saveWatchSetting(tx, cluster.name, setting);
    for (const entry of tx.appendTimeline([note], now)) postEntryAt({ ...deps, tx }, others, entry);
  });
  deps.outbox.kick();
}
