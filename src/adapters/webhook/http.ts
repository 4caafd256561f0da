/** Posts events as JSON. It follows no redirect and reads no response body, so a receiver can only accept or refuse. */
import { toVisibleLine } from '../../domain/common/escape-text.ts';
import type { ExtraEventName } from '../../domain/common/extra-events.ts';
import { truncate } from '../../domain/common/truncate.ts';
import type { DeliveryResult } from '../../ports/chat.ts';
import type { AnnouncedPlan, Webhook, WebhookEvent } from '../../ports/webhook.ts';
import { canConnect, fetchResponseHead, type ResponseHead } from '../http/client.ts';
import { describeRefusal, describeRequestError, parseReceiver, TIMEOUT_MS } from './receiver.ts';

const MAX_TEXT_LENGTH = 500;
/** The receiver rejects this body, and would reject it again. */
const REJECTED_BODY = [400, 413, 422];

export function createWebhook(address: string, extraEvents: readonly ExtraEventName[] = []): Webhook {
  const { url, headers: login } = parseReceiver(address);
  const headers = { 'content-type': 'application/json', ...login };
  return {
    extraEvents,
    async send(event) {
      const signal = AbortSignal.timeout(TIMEOUT_MS);
      try {
        const request = { method: 'POST', headers, body: toBody(event), redirect: 'manual', signal } as const;
        return toResult(event, await fetchResponseHead(url, request));
      } catch (error) {
        return { kind: 'retry', afterMs: 0, reason: describeRequestError(error, signal) };
      }
    },
    isReachable: () => canConnect(url, TIMEOUT_MS),
  };
}

/** Chat systems that accept a field `text` would turn `<!channel>` or `@all` in a quoted log line into a mention. */
function toBody({
  id,
  event,
  at,
  cluster,
  incident = null,
  severity = null,
  run = null,
  outcome = null,
  finding = null,
  plan,
  text,
}: WebhookEvent): string {
  const inert = truncate(toVisibleLine(text), MAX_TEXT_LENGTH).replaceAll(/[<@]/g, '$&\u200b');
  return JSON.stringify({
    id,
    event,
    at: new Date(at).toISOString(),
    cluster,
    incident,
    severity,
    run,
    outcome,
    finding,
    text: inert,
    ...(plan !== undefined && toPlanFields(plan)),
  });
}

function toPlanFields({ strategy, startsAt, fates }: AnnouncedPlan): object {
  return { strategy, startsAt: startsAt === null ? null : new Date(startsAt).toISOString(), fates };
}

function toResult({ id }: WebhookEvent, { ok, status, headers }: ResponseHead): DeliveryResult {
  if (ok) return { kind: 'delivered', externalId: id };
  const reason = describeRefusal(status);
  if (REJECTED_BODY.includes(status)) return { kind: 'gone', reason };
  return { kind: 'retry', afterMs: (Number(headers.get('retry-after')) || 0) * 1000, reason };
}
