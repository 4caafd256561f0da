/** What is watched, how often, and what the watch makes of it: one table for all clusters, with its data. */
import type { WatchData } from '../../domain/json-output.ts';
import { heading, message, nextCommand, note, table } from '../build.ts';
import type { Message } from '../message.ts';
import { formatDuration } from '../../messages/time.ts';
import { isoTime, shortTime } from '../../messages/cards/values.ts';
import { plural } from '../../messages/grammar.ts';
import { STATUS_CARD } from '../../messages/cards/status.ts';

export interface WatchedCluster {
  readonly cluster: string;
  /** ms; null when it is not watched. */
  readonly periodMs: number | null;
  /** A person said so, against or beside the configuration; null while the configuration decides. */
  readonly by: string | null;
  /** ms UTC; null when nothing is muted now. */
  readonly mutedUntil: number | null;
  /** When anybody looked last, ms UTC. */
  readonly lastLookAt: number | null;
  readonly inTrouble: boolean;
  readonly flaps: number;
  readonly incident: string | null;
}

export function watchData(clusters: readonly WatchedCluster[]): WatchData {
  return {
    kind: 'watch',
    clusters: clusters.map((watched) => ({
      cluster: watched.cluster,
      on: watched.periodMs !== null,
      everySeconds: watched.periodMs === null ? null : watched.periodMs / 1000,
      setBy: watched.by,
      mutedUntil: watched.mutedUntil === null ? null : isoTime(watched.mutedUntil),
      lastLookAt: watched.lastLookAt === null ? null : isoTime(watched.lastLookAt),
      inTrouble: watched.inTrouble,
      flaps: watched.flaps,
      incident: watched.incident,
    })),
  };
}

/** `words`: what was just changed; null for a list. */
export function watchMessage(confirmation: string | null, clusters: readonly WatchedCluster[]): Message {
  const on = clusters.filter(({ periodMs }) => periodMs !== null).length;
  const title = confirmation ?? `${on} of ${plural(clusters.length, 'cluster')} watched`;
  const isAlerting = clusters.some(({ inTrouble }) => inTrouble);
  return message(title, isAlerting ? 'warning' : 'neutral', [
    heading(title),
    table(
      ['cluster', 'watched', 'said by', 'last look', 'trouble', 'flaps'],
      clusters.map((watched) => [
        watched.cluster,
        formatSchedule(watched),
        watched.by ?? 'configuration',
        watched.lastLookAt === null ? 'never' : shortTime(watched.lastLookAt),
        watched.incident ?? (watched.inTrouble ? 'yes' : ''),
        String(watched.flaps),
      ]),
    ),
    note(STATUS_CARD.flap()),
    nextCommand(chooseNextCommand(clusters)),
  ]);
}

/** What is going on comes first. */
function chooseNextCommand(clusters: readonly WatchedCluster[]): string {
  const incident = clusters.find((watched) => watched.incident !== null)?.incident ?? null;
  if (incident !== null) return `timeline ${incident}`;
  const first = clusters[0]?.cluster ?? '<cluster>';
  const isAnyOn = clusters.some(({ periodMs }) => periodMs !== null);
  return isAnyOn ? `status ${first} --since 7d` : `watch on ${first}`;
}

function formatSchedule({ periodMs, mutedUntil }: WatchedCluster): string {
  if (periodMs === null) return 'no';
  const every = `every ${formatDuration(periodMs)}`;
  return mutedUntil === null ? every : `${every}, silent until ${shortTime(mutedUntil)}`;
}
