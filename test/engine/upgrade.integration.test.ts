/**
 * Tests upgrade runs under crashes, failures and aborts. Snap store access is unblocked only when that is safe, and the
 * operator is shown how to continue and how to roll back.
 */
import { describe, expect, test } from 'vitest';
import { FAILPOINTS } from '../../src/engine/failpoints.ts';
import { createEngineFixture, type EngineFixture } from '../support/engine/engine-fixture.ts';
import { RUN } from '../support/decisions/planning.ts';
import { stagedMemberSpec } from '../support/observation/staged.ts';
import { formatExplanation } from '../support/engine/explanation.ts';
import { runMessage } from '../../src/chat/views/run.ts';

/** Creates a cluster whose members are online on 5.21.2 and have 5.21.3 staged. */
function createUpgradeFixture(): Promise<EngineFixture> {
  return createEngineFixture({
    daemon: 'serving',
    strategy: 'upgrade',
    prepare: ({ members }) => {
      for (const member of members) {
        member.row = 387;
        member.facts = { staged: { ...stagedMemberSpec('5.21.3').facts!.staged!, certificateUntil: null } };
      }
    },
  });
}

const listBuilds = ({ world }: EngineFixture) => world.members.map(({ build }) => build);
const listBlockedMembers = ({ world }: EngineFixture) =>
  world.members.filter(({ prepared }) => prepared).map(({ name }) => name);
const listInstalls = ({ world }: EngineFixture) => world.sent.filter((text) => text.startsWith('install-staged'));

test('upgrades one member, then the others, and unblocks snap store access after verification', async () => {
  const fixture = await createUpgradeFixture();
  const run = await fixture.runner.start(RUN);
  expect(run.state, formatExplanation(run)).toBe('succeeded');
  expect(listInstalls(fixture)).toEqual(['install-staged@m1', 'install-staged@m2', 'install-staged@m3']);
  expect(fixture.world.sent.indexOf('install-staged@m2')).toBeGreaterThan(
    fixture.world.sent.indexOf('check-upgraded@m1'),
  );
  expect(fixture.world.members.map(({ daemon, row }) => [daemon, row])).toEqual(Array(3).fill(['serving', 402]));
  expect(listBlockedMembers(fixture)).toEqual([]);
});

test.each(FAILPOINTS.filter((failpoint) => failpoint !== 'before-look'))(
  'after a crash at %s, the next process continues and installs on no member twice',
  async (failpoint) => {
    for (const nth of [1, 8, 12]) {
      if (nth > 1 && ['after-marker', 'before-running', 'before-verify', 'before-end'].includes(failpoint)) continue;
      const fixture = await createUpgradeFixture();
      await fixture.startAndCrashAt(failpoint, nth);
      const [run] = await fixture.restart().reconcile();
      expect(run?.state, `${failpoint} ${nth}: ${formatExplanation(run)}`).toBe('succeeded');
      expect(new Set(listInstalls(fixture)).size).toBe(listInstalls(fixture).length);
      expect([listBuilds(fixture), listBlockedMembers(fixture)]).toEqual([Array(3).fill('5.21.3'), []]);
    }
  },
);

describe('a member that cannot be upgraded', () => {
  test('pauses the run without changes if detected before the first install, and the run can continue later', async () => {
    const fixture = await createUpgradeFixture();
    fixture.world.member('m3').session = true;
    expect((await fixture.runner.start(RUN)).state).toBe('paused');
    expect([listInstalls(fixture), listBlockedMembers(fixture)]).toEqual([[], []]);
    fixture.world.member('m3').session = false;
    await fixture.runner.resume({ run: RUN, verdict: 'retry', step: null, member: null, by: 'console:bob' });
    expect((await fixture.runner.settled(RUN))?.state).toBe('succeeded');
  });

  test('pauses the run with both remediations after the first install, and an abort keeps the snap store blocked', async () => {
    const fixture = await createUpgradeFixture();
    fixture.world.injectFault('install-staged', 'm3', { kind: 'exit', code: 5 });
    const run = await fixture.runner.start(RUN);
    expect(run.state).toBe('paused');
    expect(listBuilds(fixture)).toEqual(['5.21.3', '5.21.3', '5.21.2']);
    expect(formatExplanation(run)).toContain('installed on m1 and m2 but not on m3');
    expect(formatExplanation(run)).toContain('/lxd upgrade prod --to 30131');
    const at = fixture.time.clock.nowMs();
    await fixture.store.changeState({ run: RUN, from: ['paused'], to: 'aborted', at, explanation: null, entries: [] });
    await fixture.runner.release(RUN);
    expect(fixture.world.snapStoreBlockedOn).toEqual(['m1', 'm2', 'm3']);
  });
});

test('an abort before the first install unblocks snap store access on every member', async () => {
  const fixture = await createUpgradeFixture();
  fixture.world.onExec = async (sent) => {
    if (sent !== 'prepare-upgrade@m2') return;
    await fixture.store.requestAbort({ run: RUN, by: 'console:bob', at: fixture.time.clock.nowMs(), entries: [] });
  };
  expect((await fixture.runner.start(RUN)).state).toBe('aborted');
  expect([listInstalls(fixture), listBlockedMembers(fixture), fixture.world.snapStoreBlockedOn]).toEqual([[], [], []]);
});

test.each([
  { outcome: 'succeeds', faults: [] },
  { outcome: 'fails', faults: [{ kind: 'exit', code: 5 }] },
])(
  'an abort while the first install $outcome keeps snap store access blocked and suggests no retry',
  async ({ faults }) => {
    const fixture = await createUpgradeFixture();
    fixture.world.injectFault('install-staged', 'm1', ...faults);
    fixture.world.onExec = async (sent) => {
      if (sent !== 'install-staged@m1') return;
      await fixture.store.requestAbort({ run: RUN, by: 'console:bob', at: fixture.time.clock.nowMs(), entries: [] });
    };
    const run = await fixture.runner.start(RUN);
    expect([run.state, fixture.world.snapStoreBlockedOn]).toEqual(['aborted', ['m1', 'm2', 'm3']]);
    expect(formatExplanation(run)).not.toMatch(/retry|abort this run/i);
  },
);

test('the card of an upgrade that was aborted halfway shows both commands and their deadline', async () => {
  const fixture = await createUpgradeFixture();
  fixture.world.onExec = async (sent) => {
    if (sent !== 'install-staged@m1') return;
    await fixture.store.requestAbort({
      run: RUN,
      by: 'console:alice (OS user root)',
      at: fixture.time.clock.nowMs(),
      entries: [],
    });
  };
  const card = JSON.stringify(runMessage({ run: await fixture.runner.start(RUN), now: 0, actions: [] }));
  expect(card).toMatch(/Within 30 min.*upgrade prod.*upgrade prod --to 30131/);
});

test('after a crash before cleanup, the next process cleans up without waiting for the step timeout', async () => {
  const fixture = await createUpgradeFixture();
  const { steps } = (await fixture.store.findRun(RUN))!;
  await fixture.startAndCrashAt('after-intent', steps.findIndex(({ id }) => id.endsWith('tidy-upgrade')) + 1);
  const killedAt = fixture.time.clock.nowMs();
  const [run] = await fixture.restart().reconcile();
  expect([run?.state, listBlockedMembers(fixture)]).toEqual(['succeeded', []]);
  expect(fixture.time.clock.nowMs() - killedAt).toBeLessThan(120_000);
});
