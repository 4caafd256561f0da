/**
 * Whether a cluster is watched, how often, and until when nothing is said of it: the configuration, and over it what people said.
 * Owns that order and the durable record of what they said.
 */
import { z } from 'zod';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import type { Platform } from '../../domain/policy/person.ts';
import type { Store } from '../../ports/store.ts';
import { isConsoleAlone } from '../context/console-alone.ts';
import { parseJson } from '../../domain/common/json.ts';

export interface WatchSetting {
  /** What a person said; null while the configuration decides. */
  readonly on: boolean | null;
  /** ms UTC. */
  readonly mutedUntil: number | null;
  /** Who said the last of it, as described. */
  readonly by: string | null;
}

/** Period of a cluster that is turned on and has none configured, in ms. */
const USUAL_PERIOD_MS = 60_000;

const SETTING = z.object({
  on: z.boolean().nullable().catch(null),
  mutedUntil: z.number().nullable().catch(null),
  by: z.string().nullable().catch(null),
});

const NOTHING_SAID: WatchSetting = { on: null, mutedUntil: null, by: null };

/** `asked`: only clusters that a person turned on, whatever is configured. */
type WatchScope = 'configured' | 'asked';

/** A console alone is somebody's session and not the service: it watches only what was turned on. */
export function scopeOf(chats: ReadonlyMap<Platform, unknown>): WatchScope {
  return isConsoleAlone(chats) ? 'asked' : 'configured';
}

/** Period in ms, null for a cluster that is not watched. */
export function periodOf(
  { watchEveryMs }: Pick<ClusterConfig, 'watchEveryMs'>,
  { on }: WatchSetting,
  scope: WatchScope,
): number | null {
  if (on ?? (scope === 'configured' && watchEveryMs !== null)) return watchEveryMs ?? USUAL_PERIOD_MS;
  return null;
}

export function isMuted({ mutedUntil }: WatchSetting, now: number): boolean {
  return mutedUntil !== null && now < mutedUntil;
}

export async function findWatchSetting(store: Pick<Store, 'getMeta'>, cluster: ClusterName): Promise<WatchSetting> {
  return SETTING.safeParse(parseJson(await store.getMeta(keyOf(cluster)))).data ?? NOTHING_SAID;
}

export async function saveWatchSetting(
  store: Pick<Store, 'setMeta'>,
  cluster: ClusterName,
  setting: WatchSetting,
): Promise<void> {
  await store.setMeta(keyOf(cluster), JSON.stringify(setting));
}

function keyOf(cluster: ClusterName): string {
  return `watch-setting:${cluster}`;
}
