/**
 * Keeps monitoring audible while Lockstep's database cannot be written, as on a full disk. The outbox needs that
 * database, so these messages go directly to the cluster's channels and the webhook. One that is not delivered is
 * sent again after the next probe.
 */
import { message, text } from '../../chat/build.ts';
import type { Tone } from '../../chat/message.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';
import type { WatchDecision } from '../../domain/watch/notifications.ts';
import type { WatchState } from '../../domain/watch/watch-state.ts';
import { formatRecordingFailed, formatRecordingWorks, formatUnrecorded } from '../../messages/watch.ts';
import type { StoreError } from '../../ports/store.ts';
import { truncateSentences } from '../../text/grammar.ts';
import { getIncidentMentions } from '../run/mentions.ts';
import { listNotificationAddresses } from './post-entries.ts';
import type { WatchDeps } from './watch-deps.ts';
import type { ProblemRecord } from '../../domain/problems/record.ts';

export interface RecordingFailure {
  /** What has been reported directly. The stored state stays behind, so that the incident opens once it can. */
  readonly state: WatchState;
  /** The record of problems as it would have been stored. */
  readonly record: ProblemRecord;
  readonly isReported: boolean;
  readonly goodPasses: number;
}

interface UnrecordedPass {
  readonly error: StoreError;
  readonly failure: RecordingFailure;
  readonly decision: WatchDecision;
  readonly pkg: Packaging;
  readonly isMuted: boolean;
}

/** On a full disk, a small write can succeed between two that fail. */
const PASSES_TO_RECOVER = 3;
const MAX_SUMMARY_LENGTH = 140;

export async function reportUnrecorded(
  deps: WatchDeps,
  cluster: ClusterConfig,
  { error, failure, decision, pkg, isMuted }: UnrecordedPass,
): Promise<RecordingFailure> {
  deps.log.error('monitoring cannot record', { cluster: cluster.name }, error);
  const isReported =
    failure.isReported ||
    (!isMuted && (await send(deps, cluster, formatRecordingFailed(cluster.name, error.problem), 'danger')));
  for (const notification of decision.notifications) {
    const tone = notification.kind === 'trouble' && notification.isNew ? 'danger' : 'neutral';
    if (!(await send(deps, cluster, formatUnrecorded(cluster.name, notification, pkg), tone)))
      return { ...failure, isReported, goodPasses: 0 };
  }
  return { ...failure, state: decision.state, isReported, goodPasses: 0 };
}

export async function noteRecorded(
  deps: WatchDeps,
  cluster: ClusterConfig,
  failure: RecordingFailure | undefined,
): Promise<RecordingFailure | undefined> {
  if (failure === undefined) return undefined;
  if (failure.goodPasses + 1 < PASSES_TO_RECOVER) return { ...failure, goodPasses: failure.goodPasses + 1 };
  if (failure.isReported) await send(deps, cluster, formatRecordingWorks(cluster.name), 'good');
  return undefined;
}

/** Returns whether any destination took the message. One with the tone `danger` mentions people. */
async function send(deps: WatchDeps, cluster: ClusterConfig, line: string, tone: Tone): Promise<boolean> {
  const id = deps.ids.messageId();
  const rendered = {
    message: message(truncateSentences(line, MAX_SUMMARY_LENGTH), tone, [text(line)]),
    data: null,
    calls: tone === 'danger' ? getIncidentMentions(cluster) : [],
  };
  const event = {
    id,
    event: 'monitoring.unrecorded',
    at: deps.clock.nowMs(),
    cluster: cluster.name,
    text: line,
  } as const;
  const results = await Promise.all([
    ...listNotificationAddresses(deps, cluster).map(async (to) => deps.chats.get(to.platform)?.post(to, rendered, id)),
    deps.webhook?.send(event),
  ]);
  return results.some((result) => result?.kind === 'delivered');
}
