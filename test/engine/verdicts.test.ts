/** A paused run and the person's word on it, typed or pressed: the same comes of both. */
import { afterEach, describe, expect, test } from 'vitest';
import type { Run } from '../../src/domain/run/run.ts';
import { aCluster } from '../support/cluster.ts';
import { createMemoryStore } from '../support/memory-store.ts';
import { loopAll } from '../support/situations.ts';
import { createSystem, type Disk, type System } from './model/system.ts';
import { whyOf } from '../support/why.ts';

let system: System;
afterEach(() => system.close());

async function newest(): Promise<Run> {
  return (await system.newest())!;
}

/** The answer to the writing of the file was lost, and nobody could tell what became of it. */
async function pausedAtWrite(healingS = 0): Promise<Run> {
  const disk: Disk = { store: createMemoryStore(), reopen: async () => disk, remove: async () => undefined };
  system = await createSystem({ disk, cluster: aCluster(), prepare: loopAll });
  system.members.cluster.healingS = healingS;
  system.members.faultsOf.set('write-patch', ['lost']);
  system.members.blindLooks = 4;
  await system.type('alice', 'recover prod');
  await system.type('bob', 'approve --no-wait');
  await system.settle();
  const run = await newest();
  expect(run.state, whyOf(run)).toBe('paused');
  return run;
}

const WAYS: readonly (readonly [string, string, string])[] = [
  ['retry', 'resume retry', 'Try step 2 again'],
  ['done', 'resume done', 'Step 2 is done'],
  ['abort', 'abort', 'Stop here'],
];

describe.each(WAYS)('%s', (verdict, words, label) => {
  test.each(['typed', 'pressed'])('%s', async (how) => {
    const paused = await pausedAtWrite();
    const buttons = system.buttons(paused);
    expect(buttons.map((button) => button.label)).toContain(label);
    // The rows were put right by hand, where somebody says that it is done.
    if (verdict === 'done') for (const member of system.members.cluster.members) member.row = 387;
    // A word for what Lockstep did not see takes an approver; she asked for the run herself.
    const who = verdict === 'done' ? 'bob' : 'alice';
    if (how === 'typed') await system.type(who, words);
    else await system.press(who, buttons.find((button) => button.label === label)!.token);
    await system.settle();
    const run = await newest();
    const step = run.steps.find(({ id }) => id === '2-write-patch');
    const writes = system.events.filter((event) => event.kind === 'exec' && event.step === 'write-patch@m1');
    expect([run.state, step?.state], whyOf(run)).toEqual([
      verdict === 'abort' ? 'aborted' : verdict === 'done' ? 'accepted' : 'succeeded',
      verdict === 'abort' ? 'unknown' : 'done',
    ]);
    if (verdict === 'done')
      expect(step?.note).toEqual({ code: 'word', by: expect.stringContaining('console:bob') as string });
    expect(writes).toHaveLength(verdict === 'retry' ? 2 : 1);
    expect(system.markers.held.size).toBe(0);
    expect(system.errors).toEqual([]);
  });

  test('by somebody who may not: nothing comes of it', async () => {
    const paused = await pausedAtWrite();
    await system.type('eve', words);
    await system.press('eve', system.buttons(paused).find((button) => button.label === label)!.token);
    await system.settle();
    expect(await newest()).toMatchObject({ state: 'paused', abortRequestedBy: null });
  });
});

test('the requester alone gets no success by her word, however often she says it', async () => {
  const paused = await pausedAtWrite();
  const button = system.buttons(paused).find(({ label }) => label.endsWith('is done'))!;
  for (let times = 0; times < 5; times += 1) {
    await system.type('alice', 'resume done');
    await system.press('alice', button.token);
    await system.settle();
  }
  expect(await newest()).toMatchObject({ state: 'paused' });
  expect(system.answers.at(-1)).toMatchObject({ kind: 'refusal', code: 'not-allowed' });
});

test('an abort of a paused run says on its card that healing is still off, and how to put it back', async () => {
  await pausedAtWrite(300);
  await system.type('alice', 'abort');
  await system.settle();
  const run = await newest();
  expect(run.state).toBe('aborted');
  expect(whyOf(run)).toContain('console:alice');
  expect(whyOf(run)).toContain('lxc config set cluster.healing_threshold 300');
});
