import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { createCommandContext, type CommandContext } from '../../src/app/context/command-context.ts';
import type { DeliveryResult } from '../../src/ports/chat.ts';
import { aPerson } from '../support/observation/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { createWorld, type World } from './world.ts';

const RATE_LIMITED: DeliveryResult = { kind: 'retry', afterMs: 1_000, reason: 'rate limited' };
const DELIVERED: DeliveryResult = { kind: 'delivered', externalId: 'm1' };
const ANSWER = { message: { summary: 'pong', tone: 'info', blocks: [], actions: [] }, data: null } as const;

let world: World;

beforeEach(() => {
  world = createWorld({ observation: buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) }) });
});

afterEach(() => world.close());

/**
 * Creates a command context whose chat returns `answers` in order and then repeats the last one. The clock advances
 * only during sleeps.
 */
function createTestContext(
  answers: readonly DeliveryResult[],
  detached = new AbortController().signal,
): CommandContext & { attempts: () => number } {
  let now = 0;
  let attempts = 0;
  const next = async (): Promise<DeliveryResult> => answers[Math.min(attempts++, answers.length - 1)] ?? DELIVERED;
  const deps = {
    ...world.deps,
    chats: new Map([['console', { platform: 'console', post: next, edit: next }]] as const),
    clock: { ...world.deps.clock, monotonicMs: () => now },
    timers: {
      sleep: async (ms: number, signal?: AbortSignal) => {
        now += ms;
        return signal?.aborted === true ? ('aborted' as const) : ('elapsed' as const);
      },
    },
  };
  const address = { platform: 'console', channel: 'here', user: null, thread: null } as const;
  const ctx = createCommandContext({
    deps,
    person: aPerson('console:alice'),
    address,
    detached,
    trackRun: () => undefined,
  });
  return { ...ctx, attempts: () => attempts };
}

describe('posting a reply', () => {
  test('retries until the platform accepts the message', async () => {
    const ctx = createTestContext([...Array<DeliveryResult>(9).fill(RATE_LIMITED), DELIVERED]);
    expect(await ctx.post(ANSWER)).toBe('m1');
    expect(ctx.attempts()).toBe(10);
  });

  test('gives up after a minute', async () => {
    const ctx = createTestContext([RATE_LIMITED]);
    expect(await ctx.post(ANSWER)).toBeNull();
    expect(ctx.attempts()).toBeGreaterThan(5);
    expect(ctx.attempts()).toBeLessThan(61);
  });

  test('gives up immediately if the channel is gone or the caller has detached', async () => {
    const gone = createTestContext([{ kind: 'gone', reason: 'no such channel' }]);
    expect(await gone.post(ANSWER)).toBeNull();
    expect(gone.attempts()).toBe(1);
    const detached = createTestContext([RATE_LIMITED], AbortSignal.abort());
    expect(await detached.post(ANSWER)).toBeNull();
    expect(detached.attempts()).toBe(1);
  });
});
