/**
 * Avoids duplicates when a post is retried after a lost response. Slack documents no idempotency key, but the errors of
 * `chat.postMessage` mention `client_msg_id`, which Slack's own clients send
 * (https://docs.slack.dev/reference/methods/chat.postMessage#errors). If Slack honors the ID, it returns the existing
 * message, which is then updated. If not, the ID has no effect.
 */
import { sha256 } from '../../domain/common/canonical-json.ts';
import { postWithoutPreviews, type SlackApi } from './api.ts';
import { getErrorCode } from './errors.ts';
import { getRecord, getString, type Json } from './json.ts';
import type { SlackPayload } from './render.ts';

/** Error codes that mean the message with this `client_msg_id`, or its channel, has been deleted. */
const ORIGINAL_DELETED_CODES: readonly (string | null)[] = [
  'duplicate_message_not_found',
  'duplicate_channel_not_found',
];

/**
 * Posts a message at most once, where Slack supports it. `nonce` must be unique to the message and the same for every
 * retry. Rejects with Slack's errors.
 */
export async function postOnce(
  api: Pick<SlackApi, 'call'>,
  destination: Json,
  { text, blocks }: SlackPayload,
  nonce: string,
): Promise<Json> {
  const contentHash = sha256(JSON.stringify([text, blocks])).slice(0, 16);
  const metadata = { event_type: 'lockstep_card', event_payload: { nonce, says: contentHash } };
  const body = { ...destination, text, blocks, metadata };
  try {
    const response = await postWithoutPreviews(api, { ...body, client_msg_id: deriveUuid(nonce) });
    const existingHash = getString(
      getRecord(getRecord(getRecord(response, 'message'), 'metadata'), 'event_payload'),
      'says',
    );
    if (existingHash !== null && existingHash !== contentHash) {
      const { channel, ts } = response;
      await api.call('chat.update', { channel, ts, text, blocks, metadata });
    }
    return response;
  } catch (error) {
    if (!ORIGINAL_DELETED_CODES.includes(getErrorCode(error))) throw error;
    return postWithoutPreviews(api, body);
  }
}

/** Derives a UUID from the nonce, using the custom format (version 8) of RFC 9562. */
function deriveUuid(nonce: string): string {
  const hex = sha256(nonce);
  return [hex.slice(0, 8), hex.slice(8, 12), `8${hex.slice(13, 16)}`, `a${hex.slice(17, 20)}`, hex.slice(20, 32)].join(
    '-',
  );
}
