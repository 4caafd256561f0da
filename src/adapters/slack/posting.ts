/**
 * A post that is tried again because its answer was lost. Slack documents no key against doubles; but the errors of chat.postMessage
 * name `client_msg_id` (https://docs.slack.dev/reference/methods/chat.postMessage#errors), which Slack's own clients send. Where it
 * counts, the message that stands there is returned as it was, and is brought up to date; where it does not, nothing changes.
 */
import { createHash } from 'node:crypto';
import type { SlackApi } from './api.ts';
import { codeOf } from './errors.ts';
import { recordOf, stringOf, type Json } from './json.ts';
import type { Payload } from './render.ts';

/** The message of that id was deleted, or its channel: the id stands for nothing that could be returned. */
const SPENT: readonly (string | null)[] = ['duplicate_message_not_found', 'duplicate_channel_not_found'];

/** `nonce` is the same for each try of one message, and for no other message ever. Rejects with Slack's errors. */
export async function postOnce(
  api: Pick<SlackApi, 'call'>,
  place: Json,
  { text, blocks }: Payload,
  nonce: string,
): Promise<Json> {
  const says = digestOf(JSON.stringify([text, blocks])).slice(0, 16);
  const metadata = { event_type: 'lockstep_card', event_payload: { nonce, says } };
  const body = { ...place, text, blocks, metadata, unfurl_links: false, unfurl_media: false };
  try {
    const answer = await api.call('chat.postMessage', { ...body, client_msg_id: uuidOf(nonce) });
    const there = stringOf(recordOf(recordOf(recordOf(answer, 'message'), 'metadata'), 'event_payload'), 'says');
    if (there !== null && there !== says) {
      const { channel, ts } = answer;
      await api.call('chat.update', { channel, ts, text, blocks, metadata });
    }
    return answer;
  } catch (error) {
    if (!SPENT.includes(codeOf(error))) throw error;
    return api.call('chat.postMessage', body);
  }
}

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

/** Version 8 of RFC 9562: bits of one's own choice. */
function uuidOf(nonce: string): string {
  const hex = digestOf(nonce);
  return [hex.slice(0, 8), hex.slice(8, 12), `8${hex.slice(13, 16)}`, `a${hex.slice(17, 20)}`, hex.slice(20, 32)].join(
    '-',
  );
}
