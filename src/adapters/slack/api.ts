/**
 * Thin wrapper around Slack's Web API client. Methods reject with the SDK's errors. SDK retries are disabled, because
 * interactive replies and the outbox (the queue of undelivered cards) each have their own retry policy. A rate-limited
 * method is not called again until its delay has passed, because the limits apply to the whole workspace
 * (https://docs.slack.dev/apis/web-api/rate-limits).
 */
import { webApi, type Logger } from '@slack/bolt';
import { computeUploadTimeoutMs } from '../../chat/upload.ts';
import type { FileAttachment } from '../../ports/chat.ts';
import type { Clock } from '../../ports/system.ts';
import { isRecord } from '../../domain/common/json.ts';
import { fetchResponse } from '../http/client.ts';
import { escapeText } from './escape.ts';
import { getString, type Json } from './json.ts';

export interface SlackApi {
  call(method: string, args: Json): Promise<Json>;
  /** Resolves to the files' IDs. */
  upload(
    destination: { readonly channel: string; readonly thread: string | null },
    files: readonly FileAttachment[],
  ): Promise<readonly string[]>;
  /** Posts to a `response_url`. */
  respond(url: string, body: Json): Promise<void>;
  /** How far this host's clock was ahead of Slack's at the last response, in ms. Null before the first response. */
  clockOffsetMs(): number | null;
}

export interface ApiOptions {
  readonly botToken: string;
  readonly logger: Logger;
  /** Base URL override, or null to use Slack's API. */
  readonly apiUrl: string | null;
  readonly clock: Clock;
}

const TIMEOUT_MS = 8_000;

export function buildClientOptions({ apiUrl, logger }: Pick<ApiOptions, 'apiUrl' | 'logger'>): webApi.WebClientOptions {
  return {
    logger,
    fetch: fetchResponse,
    retryConfig: { retries: 0 },
    rejectRateLimitedCalls: true,
    timeout: TIMEOUT_MS,
    ...(apiUrl === null ? {} : { slackApiUrl: apiUrl }),
  };
}

export function createApi(options: ApiOptions): SlackApi {
  const { botToken, clock } = options;
  const rateLimitedUntil = new Map<string, number>();
  let clockOffset: number | null = null;
  const client = new webApi.WebClient(botToken, {
    ...buildClientOptions(options),
    async fetch(input, init) {
      const response = await fetchResponse(input, init);
      const date = Date.parse(response.headers.get('date') ?? '');
      if (!Number.isNaN(date)) clockOffset = clock.nowMs() - date;
      return response;
    },
  });

  async function withRateLimit<T>(method: string, send: () => Promise<T>): Promise<T> {
    const remainingMs = (rateLimitedUntil.get(method) ?? 0) - clock.monotonicMs();
    if (remainingMs > 0) throw new webApi.WebAPIRateLimitedError(Math.ceil(remainingMs / 1000));
    try {
      return await send();
    } catch (error) {
      if (error instanceof webApi.WebAPIRateLimitedError) {
        rateLimitedUntil.set(method, clock.monotonicMs() + error.retryAfter * 1000);
      }
      throw error;
    }
  }

  return {
    async call(method, args) {
      const response: unknown = await withRateLimit(method, () => client.apiCall(method, { ...args }));
      return isRecord(response) ? response : {};
    },
    clockOffsetMs: () => clockOffset,
    async upload({ channel, thread }, files) {
      const uploads = files.map(({ name, bytes }) => ({ filename: name, title: name, file: Buffer.from(bytes) }));
      const destination = thread === null ? { channel_id: channel } : { channel_id: channel, thread_ts: thread };
      const captions = files.flatMap(({ caption }) => caption ?? []);
      const comment = captions.length === 0 ? {} : { initial_comment: escapeText(captions.join('\n')) };
      // The client timeout covers a whole request, including the file data, so each upload gets a client with a
      // size-based timeout.
      const uploader = new webApi.WebClient(botToken, {
        ...buildClientOptions(options),
        timeout: computeUploadTimeoutMs(files),
      });
      const response = await withRateLimit('files.uploadV2', () =>
        uploader.filesUploadV2({ ...destination, ...comment, file_uploads: uploads }),
      );
      return response.files.flatMap((completion) => completion.files ?? []).flatMap(({ id }) => id ?? []);
    },
    respond: (url, body) => withRateLimit('response_url', () => postResponse(url, body)),
  };
}

/** Posts a message without previews of its links. */
export function postWithoutPreviews(api: Pick<SlackApi, 'call'>, body: Json): Promise<Json> {
  return api.call('chat.postMessage', { ...body, unfurl_links: false, unfurl_media: false });
}

/** Returns null if the lookup fails, for example because the bot is not a member of the channel. */
export async function fetchPermalink(api: SlackApi, channel: string, ts: string): Promise<string | null> {
  try {
    return getString(await api.call('chat.getPermalink', { channel, message_ts: ts }), 'permalink');
  } catch {
    return null;
  }
}

async function postResponse(url: string, body: Json): Promise<void> {
  const response = await fetchResponse(url, {
    method: 'POST',
    headers: { 'content-type': 'application/json; charset=utf-8' },
    body: JSON.stringify(body),
    redirect: 'error',
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  if (response.status === 429)
    throw new webApi.WebAPIRateLimitedError(Number(response.headers.get('retry-after')) || 1);
  if (!response.ok) throw new Error(`response_url returned HTTP ${response.status}`);
}
