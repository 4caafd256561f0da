/** A rendered card with the metadata that the gallery needs to show it. */
import type { Message } from '../../../src/chat/message.ts';
import type { RenderedMessage } from '../../../src/ports/chat.ts';
import type { SentMessage } from './stage.ts';

export interface CardSample {
  /** Unique ID, used as the page anchor and as the screenshot's file name. */
  readonly id: string;
  readonly group: string;
  readonly title: string;
  /** The functions in `src/chat/views` that rendered the card. */
  readonly views: readonly string[];
  /** Where the card appears: in a channel, in a thread, as an ephemeral message, or on the user's home tab. */
  readonly place: 'channel' | 'thread' | 'private' | 'home';
  readonly rendered: RenderedMessage;
}

/** Builds a sample from the first sent message that matches `predicate`. Its location is derived from its address. */
export function pickSample(
  meta: Omit<CardSample, 'place' | 'rendered'>,
  messages: readonly SentMessage[],
  predicate: (sent: SentMessage) => boolean = () => true,
): CardSample {
  const found = messages.find(predicate);
  if (found === undefined) {
    const summaries = messages.map((sent) => sent.rendered.message.summary).join('; ');
    throw new Error(`no message matches the sample ${meta.id}: ${summaries}`);
  }
  const { address, rendered } = found;
  return {
    ...meta,
    place: address.user !== null ? 'private' : address.thread === null ? 'channel' : 'thread',
    rendered,
  };
}

export function toSample(meta: Omit<CardSample, 'rendered'>, message: Message): CardSample {
  return { ...meta, rendered: { message, data: null } };
}

export function hasData(kind: string): (sent: SentMessage) => boolean {
  return ({ rendered }) => rendered.data?.kind === kind;
}
