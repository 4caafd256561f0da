/**
 * Determines whether a cluster is monitored, how often, and until when it is muted. The service monitors every cluster
 * unless a user has turned that off. Settings made with `watch` are persisted.
 */
import * as z from 'zod';
import type { ClusterName } from '../../domain/common/ids.ts';
import { parseJson } from '../../domain/common/json.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { Platform } from '../../domain/common/person.ts';
import type { Mute } from '../../domain/watch/mute.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store, Transaction, Writing } from '../../ports/store.ts';
import { isStandaloneConsole } from '../routing/card-addresses.ts';
import type { WatchDeps } from './watch-deps.ts';

/** Probe period of a cluster that has none in the configuration. */
export const DEFAULT_PERIOD_MS = 60_000;

const SETTING = z.object({
  /** Whether a user turned monitoring on or off, or null if no user has. */
  on: z.boolean().nullable().catch(null),
  /** When monitoring last started afresh, as after `watch on`, in ms since the epoch. */
  onSince: z.number().optional().catch(undefined),
  /** Start of a mute that was set in advance, in ms since the epoch. */
  mutedFrom: z.number().optional().catch(undefined),
  /** End of the mute, in ms since the epoch. */
  mutedUntil: z.number().nullable().catch(null),
  /** Description of the user who turned monitoring on or off. Up to 0.7.0, a mute also set it. */
  by: z.string().nullable().catch(null),
  mutedBy: z.string().optional().catch(undefined),
  muteReason: z.string().optional().catch(undefined),
  offReason: z.string().optional().catch(undefined),
});

export type WatchSetting = Readonly<z.infer<typeof SETTING>>;

const NO_OVERRIDE: WatchSetting = { on: null, mutedUntil: null, by: null };

/** With `configured`, every cluster is monitored until `watch off`. With `asked`, none is until `watch on`. */
type WatchScope = 'configured' | 'asked';

/** A standalone console is a user's session rather than the service, so it monitors a cluster only after `watch on`. */
export function getWatchScope(chats: ReadonlyMap<Platform, unknown>): WatchScope {
  return isStandaloneConsole(chats) ? 'asked' : 'configured';
}

/** Returns the probe period in ms, or null if the cluster is not monitored. */
export function getWatchPeriod(
  { watchEveryMs }: Pick<ClusterConfig, 'watchEveryMs'>,
  { on }: WatchSetting,
  scope: WatchScope,
): number | null {
  const isMonitored = on ?? scope === 'configured';
  return isMonitored ? (watchEveryMs ?? DEFAULT_PERIOD_MS) : null;
}

export function isMuted({ mutedFrom = 0, mutedUntil }: WatchSetting, now: number): boolean {
  return mutedUntil !== null && mutedFrom <= now && now < mutedUntil;
}

/** Returns the mute that is in effect, or that starts later. */
export function findMute(setting: WatchSetting, now: number): Mute | null {
  const { mutedFrom = 0, mutedUntil, mutedBy, muteReason } = setting;
  if (mutedUntil === null || mutedUntil <= now) return null;
  return {
    from: mutedFrom > now ? mutedFrom : null,
    until: mutedUntil,
    by: mutedBy ?? null,
    reason: muteReason ?? null,
  };
}

export function withoutMute({ on, onSince, by, offReason }: WatchSetting): WatchSetting {
  return { on, onSince, by, offReason, mutedUntil: null };
}

export function findWatchSetting(store: Pick<Store, 'getMeta'>, cluster: ClusterName): WatchSetting {
  const setting = SETTING.safeParse(parseJson(store.getMeta(META_KEYS.watchSetting(cluster)))).data ?? NO_OVERRIDE;
  // People may have heard more since a restored backup was made.
  const restoredAt = Number(store.getMeta(META_KEYS.restoredAt));
  return restoredAt > (setting.onSince ?? 0) ? { ...setting, onSince: restoredAt } : setting;
}

export function saveWatchSetting(tx: Transaction, cluster: ClusterName, setting: WatchSetting): void {
  tx.setMeta(META_KEYS.watchSetting(cluster), JSON.stringify(setting));
}

/** Makes monitoring report the cluster's current problems again. */
export function reportAfresh(
  { store, tx, clock }: Writing<Pick<WatchDeps, 'store' | 'clock'>>,
  cluster: ClusterName,
): void {
  saveWatchSetting(tx, cluster, { ...findWatchSetting(store, cluster), onSince: clock.nowMs() });
}

/** A mute that stayed stored would apply again if the clock were set back. */
export function dropExpiredMute(
  { store, clock }: Pick<WatchDeps, 'store' | 'clock'>,
  cluster: ClusterName,
): Promise<void> {
  return store.transaction((tx) => {
    const setting = findWatchSetting(store, cluster);
    if (setting.mutedUntil !== null && setting.mutedUntil <= clock.nowMs())
      saveWatchSetting(tx, cluster, withoutMute(setting));
  });
}
