/** `watch on|off|list|mute`: what people say about the watch, kept for good, and what is watched now. */
import { watchData, watchMessage, type WatchedCluster } from '../../chat/views/watch.ts';
import { shortTime } from '../../messages/cards/values.ts';
import { assertNever } from '../../domain/common/assert-never.ts';
import { err } from '../../domain/common/result.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { describePerson } from '../../domain/policy/person.ts';
import { noClusterAloneWords } from '../../messages/answers/lines.ts';
import { notDone } from '../../messages/answers/not-done.ts';
import { mutedWords, untilFault, watchedWords, watchNeedsClusterWords } from '../../messages/watch.ts';
import { answerProblem, refuse } from '../context/answer.ts';
import { refusedRole, visibleClusters } from '../context/authorise.ts';
import type { Call } from '../context/command-context.ts';
import { clusterOfChannel } from '../incident/incident-choice.ts';
import { findMemberMemory } from '../status/member-states.ts';
import { findWatchSetting, isMuted, periodOf, scopeOf, saveWatchSetting, type WatchSetting } from './settings.ts';
import { parseUntil } from './until.ts';
import { findWatchState } from './watch-once.ts';
import { bare } from '../../domain/common/rich-text.ts';

export interface WatchLine {
  readonly act: 'on' | 'off' | 'list' | 'mute';
  readonly cluster: ClusterConfig | null;
  readonly until: string | null;
}

export async function handleWatch(call: Call, line: WatchLine): Promise<void> {
  const visible = visibleClusters(call.person, call.deps.clusters);
  // A word that is no cluster of theirs must not turn another one on or off.
  if (line.act !== 'mute' && line.until !== null) {
    return answerProblem(call, {
      code: 'unknown-cluster',
      text: noClusterAloneWords(line.until),
      next: bare('watch list'),
    });
  }
  if (line.act === 'list') return list(call, line.cluster === null ? visible : [line.cluster]);
  const cluster = line.cluster ?? clusterOfChannel(call, visible) ?? (visible.length === 1 ? visible[0] : undefined);
  if (cluster === undefined) {
    return answerProblem(call, {
      code: 'missing-argument',
      text: watchNeedsClusterWords(line.act),
      next: bare(`watch ${line.act} ${visible[0]?.name ?? '<cluster>'}`),
    });
  }
  const role = refusedRole(call.person, 'operate', cluster);
  if (role !== null) return refuse(call, notDone('change-watch', cluster.name), role);
  switch (line.act) {
    case 'on':
      return set(call, cluster, { on: true }, watchedWords(cluster.name, true));
    case 'off':
      return set(call, cluster, { on: false }, watchedWords(cluster.name, false));
    case 'mute':
      return mute(call, cluster, line.until);
    default:
      return assertNever(line.act);
  }
}

async function mute(call: Call, cluster: ClusterConfig, text: string | null): Promise<void> {
  const now = call.deps.clock.nowMs();
  const until = text === null ? err({ of: 'missing' } as const) : parseUntil(text, now);
  if (!until.ok) {
    const code = until.error.of === 'missing' ? 'missing-argument' : 'bad-argument';
    return answerProblem(call, { code, ...untilFault(cluster.name, until.error) });
  }
  const words = mutedWords(cluster.name, until.value - now, shortTime(until.value));
  await set(call, cluster, { mutedUntil: until.value }, words);
}

async function set(
  call: Call,
  cluster: ClusterConfig,
  change: Partial<Pick<WatchSetting, 'on' | 'mutedUntil'>>,
  words: string,
): Promise<void> {
  const before = await findWatchSetting(call.deps.store, cluster.name);
  // Turning it on or off ends a silence.
  const setting = { on: before.on, mutedUntil: null, ...change, by: describePerson(call.person) };
  await saveWatchSetting(call.deps.store, cluster.name, setting);
  await post(call, words, [cluster]);
}

async function list(call: Call, clusters: readonly ClusterConfig[]): Promise<void> {
  await post(call, null, clusters);
}

async function post(call: Call, words: string | null, clusters: readonly ClusterConfig[]): Promise<void> {
  const shown = await Promise.all(clusters.map((cluster) => describe(call, cluster)));
  await call.post({ message: watchMessage(words, shown), data: watchData(shown) });
}

async function describe({ deps }: Call, cluster: ClusterConfig): Promise<WatchedCluster> {
  const { store, clock } = deps;
  const setting = await findWatchSetting(store, cluster.name);
  const state = await findWatchState(store, cluster.name);
  const incident = await store.findOpenIncident(cluster.name);
  return {
    cluster: cluster.name,
    periodMs: periodOf(cluster, setting, scopeOf(deps.chats)),
    by: setting.by,
    mutedUntil: isMuted(setting, clock.nowMs()) ? setting.mutedUntil : null,
    lastLookAt: (await findMemberMemory(store, cluster.name))?.at ?? null,
    inTrouble: state.told.length > 0,
    flaps: state.flaps,
    incident: incident?.id ?? null,
  };
}
