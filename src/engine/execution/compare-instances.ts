/**
 * The two steps whose call only prints readings of the instances, which Lockstep then judges. `record-instances` stores
 * them, and `compare-instances` repeats its call until they are as good again or its time is up.
 */
import * as z from 'zod';
import { parseJson } from '../../domain/common/json.ts';
import type { InstanceReading } from '../../domain/observation/instance-reading.ts';
import type { Run } from '../../domain/run/run.ts';
import type { Step } from '../../domain/run/steps.ts';
import type { StepNote } from '../../domain/timeline/run-details.ts';
import { compareHost } from '../../domain/verification/host-comparison.ts';
import { parseInstanceReadings } from '../../lxd/parse/instance-readings.ts';
import { formatComparisonWait } from '../../messages/runs/comparison.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { RunContext } from '../run-context.ts';
import type { SendResult } from '../send.ts';
import { showWait } from './gate.ts';

const READING_INTERVAL_MS = 3_000;

const STORED_READINGS: z.ZodType<readonly InstanceReading[]> = z.array(
  z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('unread'), label: z.string() }),
    z.object({
      kind: z.literal('running'),
      label: z.string(),
      identity: z.string(),
      pid: z.number(),
      isVm: z.boolean(),
      addresses: z
        .array(z.object({ hwaddr: z.string(), family: z.enum(['IPv4', 'IPv6']), address: z.string() }))
        .nullable(),
      ports: z.array(z.string()).nullable(),
      reachesPeer: z.boolean().nullable(),
    }),
  ]),
);

const NO_ANSWER: StepNote = { code: 'answer', status: 'failed', values: { reason: 'no-answer' } };

interface ReadingStep {
  readonly run: Run;
  readonly step: Step;
  readonly send: () => Promise<SendResult>;
  readonly waitS: number;
}

export function recordInstances(context: RunContext, call: ReadingStep): Promise<SendResult> {
  return readUntilJudged(context, call, async (readings) => {
    const key = META_KEYS.instanceReadings(call.run.id, call.step.member);
    await context.deps.store.setMeta(key, JSON.stringify(readings));
    return toResult('done', { code: 'answer', status: 'done', values: {} });
  });
}

export async function compareWithRecord(context: RunContext, call: ReadingStep): Promise<SendResult> {
  const { run, step, waitS } = call;
  const stored = context.deps.store.getMeta(META_KEYS.instanceReadings(run.id, step.member));
  const before = STORED_READINGS.safeParse(parseJson(stored)).data;
  if (before === undefined) return toResult('done', { code: 'not-compared' });
  let intactPids: ReadonlyMap<string, number> = new Map();
  let isWaitShown = false;
  const result = await readUntilJudged(context, call, async (after, { isLast }) => {
    const { comparison, isFinal, isMostlyUnread, ...rest } = compareHost({ before, after, intactPids });
    intactPids = rest.intactPids;
    if (isLast && isMostlyUnread) return toResult('failed', NO_ANSWER);
    if (isLast || isFinal)
      return toResult(comparison.fault === null ? 'done' : 'failed', { code: 'compared', comparison });
    if (!isWaitShown) await showWait(context, [{ code: 'text', text: formatComparisonWait(step.member, waitS) }]);
    isWaitShown = true;
    return null;
  });
  await showWait(context, null);
  return result;
}

/** Returns null to ask for another reading. */
type Judge = (readings: readonly InstanceReading[], time: { readonly isLast: boolean }) => Promise<SendResult | null>;

/** Repeats the call until it is judged. A member that gives no reading has until the end of the wait too. */
async function readUntilJudged(context: RunContext, { send, waitS }: ReadingStep, judge: Judge): Promise<SendResult> {
  const { clock, timers } = context.deps;
  const deadline = clock.monotonicMs() + waitS * 1000;
  for (;;) {
    const sent = await send();
    const isLast = clock.monotonicMs() >= deadline;
    if (sent.kind === 'done' && sent.stdout !== undefined) {
      const result = await judge(parseInstanceReadings(sent.stdout), { isLast });
      if (result !== null) return result;
    } else if (sent.kind === 'not-sent' && !sent.retriable) return sent;
    else if (isLast) return { ...sent, kind: 'failed' };
    await timers.sleep(READING_INTERVAL_MS, context.draining);
    if (context.draining.aborted || context.journal.read().abortRequestedBy !== null) {
      return toResult('unknown', { code: 'unseen' });
    }
  }
}

function toResult(kind: SendResult['kind'], note: StepNote): SendResult {
  return { kind, retriable: false, note, exitCode: null, output: null };
}
