/**
 * Slack's Web API as this adapter uses it: three verbs over the vendor's client, which rejects with its own errors. Owns the client's
 * settings: no retries of its own, since an answer that is awaited by a person, and the outbox, each have theirs. Owns too that a
 * method which Slack wants left alone for a while is not asked meanwhile, by whomever: its limits are those of the whole workspace
 * (https://docs.slack.dev/apis/web-api/rate-limits).
 */
import { webApi, type Logger } from '@slack/bolt';
import { uploadLimitMs } from '../../chat/upload.ts';
import type { FilePart } from '../../ports/chat.ts';
import type { Clock } from '../../ports/system.ts';
import { isRecord } from '../../domain/common/json.ts';
import type { Json } from './json.ts';

export interface SlackApi {
  call(method: string, args: Json): Promise<Json>;
  upload(
    place: { readonly channel: string; readonly thread: string | null },
    files: readonly FilePart[],
  ): Promise<void>;
  /** Posts to a `response_url`. */
  respond(url: string, body: Json): Promise<void>;
  /** How far this host's clock was ahead of Slack's at the last answer, in ms; null before the first. */
  clockOffsetMs(): number | null;
}

export interface ApiOptions {
  readonly botToken: string;
  readonly logger: Logger;
  /** Null for Slack itself. */
  readonly apiUrl: string | null;
  readonly clock: Clock;
}

const TIMEOUT_MS = 8_000;

export function clientOptions({ apiUrl, logger }: Pick<ApiOptions, 'apiUrl' | 'logger'>): webApi.WebClientOptions {
  return {
    logger,
    retryConfig: { retries: 0 },
    rejectRateLimitedCalls: true,
    timeout: TIMEOUT_MS,
    ...(apiUrl === null ? {} : { slackApiUrl: apiUrl }),
  };
}

export function createApi(options: ApiOptions): SlackApi {
  const { botToken, clock } = options;
  const pauses = new Map<string, number>();
  let offset: number | null = null;
  const client = new webApi.WebClient(botToken, {
    ...clientOptions(options),
    async fetch(input, init) {
      const answer = await fetch(input, init);
      const date = Date.parse(answer.headers.get('date') ?? '');
      if (!Number.isNaN(date)) offset = clock.nowMs() - date;
      return answer;
    },
  });

  async function call(method: string, args: Json): Promise<Json> {
    const left = (pauses.get(method) ?? 0) - clock.monotonicMs();
    if (left > 0) throw new webApi.WebAPIRateLimitedError(Math.ceil(left / 1000));
    try {
      const answer: unknown = await client.apiCall(method, { ...args });
      return isRecord(answer) ? answer : {};
    } catch (error) {
      if (error instanceof webApi.WebAPIRateLimitedError) {
        pauses.set(method, clock.monotonicMs() + error.retryAfter * 1000);
      }
      throw error;
    }
  }

  return {
    call,
    clockOffsetMs: () => offset,
    async upload({ channel, thread }, files) {
      const uploads = files.map(({ name, bytes }) => ({ filename: name, title: name, file: Buffer.from(bytes) }));
      const place = thread === null ? { channel_id: channel } : { channel_id: channel, thread_ts: thread };
      // The client's limit is for each request, the bytes included.
      const uploader = new webApi.WebClient(botToken, { ...clientOptions(options), timeout: uploadLimitMs(files) });
      await uploader.filesUploadV2({ ...place, file_uploads: uploads });
    },
    async respond(url, body) {
      const answer = await fetch(url, {
        method: 'POST',
        headers: { 'content-type': 'application/json; charset=utf-8' },
        body: JSON.stringify(body),
        redirect: 'error',
        signal: AbortSignal.timeout(TIMEOUT_MS),
      });
      await answer.arrayBuffer();
      if (!answer.ok) throw new Error(`a response_url answered ${answer.status}`);
    },
  };
}
