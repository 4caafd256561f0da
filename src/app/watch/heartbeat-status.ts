/** Stores the outcome of the service's last heartbeat, so that `doctor` can show it from any process. */
import * as z from 'zod';
import { assertNever } from '../../domain/common/assert-never.ts';
import { parseJson } from '../../domain/common/json.ts';
import { MINUTE_MS } from '../../domain/time/units.ts';
import { HEARTBEAT_TEXT } from '../../messages/heartbeat.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Store } from '../../ports/store.ts';
import type { Hint } from '../../text/hint.ts';
import type { DoctorCheck } from '../context/deps.ts';

const OUTCOME = z.union([
  z.object({ kind: z.enum(['sent', 'web-page', 'starting', 'unmonitored', 'no-destination']) }),
  z.object({ kind: z.enum(['overdue', 'unheard']), clusters: z.array(z.string()).readonly() }),
  z.object({ kind: z.literal('failed'), reason: z.string() }),
]);
const STATUS = z.object({ at: z.number(), outcome: OUTCOME });

export type HeartbeatOutcome = Readonly<z.infer<typeof OUTCOME>>;

/** A running service stores an outcome about once a minute. */
const MAX_AGE_MS = 2 * MINUTE_MS;

export function saveHeartbeatOutcome(
  store: Pick<Store, 'setMeta'>,
  outcome: HeartbeatOutcome,
  at: number,
): Promise<void> {
  return store.setMeta(META_KEYS.heartbeat, JSON.stringify({ at, outcome }));
}

/** A shell may lack the service's URL, so a current outcome is shown even if `isConfigured` is false. */
export function checkHeartbeat(
  store: Pick<Store, 'getMeta'>,
  { isConfigured, now }: { readonly isConfigured: boolean; readonly now: number },
): readonly DoctorCheck[] {
  const status = STATUS.safeParse(parseJson(store.getMeta(META_KEYS.heartbeat))).data;
  if (status === undefined || Math.abs(now - status.at) > MAX_AGE_MS)
    return isConfigured ? [toCheck('warn', HEARTBEAT_TEXT.noService())] : [];
  return [describeOutcome(status.outcome, Math.max(0, now - status.at))];
}

const CHECK = { id: 'heartbeat', target: 'LOCKSTEP_HEARTBEAT_URL' };

function describeOutcome(outcome: HeartbeatOutcome, agoMs: number): DoctorCheck {
  switch (outcome.kind) {
    case 'sent':
      return { ...CHECK, state: 'ok', detail: HEARTBEAT_TEXT.sent(agoMs), next: null };
    case 'web-page':
      return toCheck('warn', HEARTBEAT_TEXT.webPage());
    case 'starting':
      return toCheck('warn', HEARTBEAT_TEXT.starting());
    case 'unmonitored':
      return toCheck('fail', HEARTBEAT_TEXT.unmonitored());
    case 'no-destination':
      return toCheck('fail', HEARTBEAT_TEXT.noDestination());
    case 'overdue':
      return { ...toCheck('fail', HEARTBEAT_TEXT.overdue(outcome.clusters)), clusters: outcome.clusters };
    case 'unheard':
      return { ...toCheck('fail', HEARTBEAT_TEXT.unheard(outcome.clusters)), clusters: outcome.clusters };
    case 'failed':
      return toCheck('fail', HEARTBEAT_TEXT.failed(outcome.reason));
    default:
      return assertNever(outcome);
  }
}

function toCheck(state: DoctorCheck['state'], { text, next }: Hint): DoctorCheck {
  return { ...CHECK, state, detail: text, next };
}
