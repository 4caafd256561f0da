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

describe("the members' timers", () => {
  const RETRY = { run: RUN, verdict: 'retry', step: null, member: null, by: 'console:bob' } as const;
  const listTimers = ({ locks }: EngineFixture) => Object.fromEntries(locks.timers);

  async function createFailingFixture(): Promise<EngineFixture> {
    const fixture = await createUpgradeFixture();
    fixture.world.injectFault('install-staged', 'm3', { kind: 'exit', code: 5 });
    return fixture;
  }

  test('are stopped by a pause, and started again before the next step of a resume', async () => {
    const fixture = await createFailingFixture();
    expect((await fixture.runner.start(RUN)).state).toBe('paused');
    expect(listTimers(fixture)).toEqual({ m1: null, m2: null, m3: null });
    let running = [];
    fixture.world.onExec = (sent) => {
      if (sent === 'install-staged@m3') running = [...fixture.locks.timers.values()];
    };
    await fixture.runner.resume(RETRY);
    expect((await fixture.runner.settled(RUN))?.state).toBe('succeeded');
    expect(running).toEqual(Array(3).fill(expect.any(Number)));
  });

  test('never fire during a run whose steps take ten minutes each', async () => {
    const fixture = await createUpgradeFixture();
    const { clock, timers } = fixture.time;
    const leftMs: number[] = [];
    fixture.world.onExec = async (sent) => {
      const [kind, member] = sent.split('@');
      if (kind === 'prepare-upgrade') fixture.locks.timers.set(member, clock.nowMs() + 1_800_000);
      if (kind !== 'install-staged' && kind !== 'check-upgraded') return;
      await timers.sleep(600_000);
      leftMs.push(Math.min(...fixture.locks.timers.values()) - clock.nowMs());
    };
    expect((await fixture.runner.start(RUN)).state).toBe('succeeded');
    expect(leftMs).toHaveLength(5);
    expect(Math.min(...leftMs)).toBeGreaterThan(0);
  });

  test.each(['paused', 'aborted'])(
    'of a member that does not respond are stopped later if the run is %s',
    async (state) => {
      const fixture = await createFailingFixture();
      const setReachable = (isReachable: boolean) => {
        fixture.world.member('m3').dead = !isReachable;
        fixture.locks.silent[isReachable ? 'delete' : 'add']('m3');
      };
      fixture.world.onExec = async (sent) => {
        if (sent !== 'install-staged@m3') return;
        setReachable(false);
        if (state === 'aborted') await fixture.store.requestAbort({ run: RUN, by: 'console:bob', at: 0, entries: [] });
      };
      const warning = { code: 'timer-left', members: ['m3'] };
      expect(await fixture.runner.start(RUN)).toMatchObject({ state, explanation: expect.arrayContaining([warning]) });
      await fixture.runner.stopRemainingTimers();
      expect((await fixture.run()).explanation).toContainEqual(warning);

      setReachable(true);
      await fixture.restart().stopRemainingTimers();
      expect(fixture.locks.timers.get('m3')).toBeNull();
      expect(await fixture.run()).toMatchObject({ state, explanation: expect.not.arrayContaining([warning]) });
      expect([fixture.locks.held.has('m3'), fixture.world.member('m3').prepared]).toEqual(
        Array(2).fill(state === 'paused'),
      );
    },
  );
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

test('the card of an upgrade that was aborted halfway shows both commands', async () => {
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
  expect(card).toMatch(/Finish with.*upgrade prod.*upgrade prod --to 30131/);
});

test('after a crash before cleanup, the next process cleans up without waiting for the step timeout', async () => {
  const fixture = await createUpgradeFixture();
  const { steps } = fixture.store.findRun(RUN)!;
  await fixture.startAndCrashAt('after-intent', steps.findIndex(({ id }) => id.endsWith('tidy-upgrade')) + 1);
  const killedAt = fixture.time.clock.nowMs();
  const [run] = await fixture.restart().reconcile();
  expect([run?.state, listBlockedMembers(fixture)]).toEqual(['succeeded', []]);
  expect(fixture.time.clock.nowMs() - killedAt).toBeLessThan(120_000);
});
