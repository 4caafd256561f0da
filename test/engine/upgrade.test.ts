/** An upgrade as a run: killed, refused and given up, it opens the store only when that is safe, and who decides knows both ways. */
import { describe, expect, test } from 'vitest';
import { FAILPOINTS } from '../../src/engine/failpoints.ts';
import { aRig, type Rig } from '../support/engine.ts';
import { RUN } from '../support/planning.ts';
import { staged } from '../support/staged.ts';
import { whyOf } from '../support/why.ts';
import { runMessage } from '../../src/chat/views/run.ts';

/** All serve with 5.21.2, and 5.21.3 lies ready. */
function anUpgrade(): Promise<Rig> {
  return aRig({
    daemon: 'serving',
    strategy: 'upgrade',
    prepare: ({ members }) => {
      for (const member of members) {
        member.row = 387;
        member.facts = { staged: { ...staged('5.21.3').facts!.staged!, certificateUntil: null } };
      }
    },
  });
}

const buildsOn = ({ world }: Rig) => world.members.map(({ build }) => build);
const closedOn = ({ world }: Rig) => world.members.filter(({ prepared }) => prepared).map(({ name }) => name);
const installs = ({ world }: Rig) => world.sent.filter((text) => text.startsWith('install-staged'));

test('changes one member, then the others, and opens every store once the end is verified', async () => {
  const rig = await anUpgrade();
  const run = await rig.runner.start(RUN);
  expect(run.state, whyOf(run)).toBe('succeeded');
  expect(installs(rig)).toEqual(['install-staged@m1', 'install-staged@m2', 'install-staged@m3']);
  expect(rig.world.sent.indexOf('install-staged@m2')).toBeGreaterThan(rig.world.sent.indexOf('check-upgraded@m1'));
  expect(rig.world.members.map(({ daemon, row }) => [daemon, row])).toEqual(Array(3).fill(['serving', 402]));
  expect(closedOn(rig)).toEqual([]);
});

test.each(FAILPOINTS.filter((place) => place !== 'before-look'))(
  'killed at %s the next process goes on, and asks no member twice',
  async (place) => {
    for (const nth of [1, 8, 12]) {
      if (nth > 1 && ['after-marker', 'before-running', 'before-verify', 'before-end'].includes(place)) continue;
      const rig = await anUpgrade();
      await rig.startAndDieAt(place, nth);
      const [run] = await rig.restart().reconcile();
      expect(run?.state, `${place} ${nth}: ${whyOf(run)}`).toBe('succeeded');
      expect(new Set(installs(rig)).size).toBe(installs(rig).length);
      expect([buildsOn(rig), closedOn(rig)]).toEqual([Array(3).fill('5.21.3'), []]);
    }
  },
);

describe('a member that refuses', () => {
  test('before the first one changed, as with an open session: nothing was touched, and it goes on later', async () => {
    const rig = await anUpgrade();
    rig.world.member('m3').session = true;
    expect((await rig.runner.start(RUN)).state).toBe('paused');
    expect([installs(rig), closedOn(rig)]).toEqual([[], []]);
    rig.world.member('m3').session = false;
    await rig.runner.resume({ run: RUN, verdict: 'retry', step: null, member: null, by: 'console:bob' });
    expect((await rig.runner.settled(RUN))?.state).toBe('succeeded');
  });

  test('after it is a pause that names both ways; given up, the stores stay closed', async () => {
    const rig = await anUpgrade();
    rig.world.mishap('install-staged', 'm3', { kind: 'exit', code: 5 });
    const run = await rig.runner.start(RUN);
    expect(run.state).toBe('paused');
    expect(buildsOn(rig)).toEqual(['5.21.3', '5.21.3', '5.21.2']);
    expect(whyOf(run)).toContain('The new LXD is on m1, m2 and not on m3');
    expect(whyOf(run)).toContain('/lxd upgrade prod --to 30131');
    const at = rig.time.clock.nowMs();
    await rig.store.changeState({ run: RUN, from: ['paused'], to: 'aborted', at, explanation: null, entries: [] });
    await rig.runner.release(RUN);
    expect(rig.world.keptClosed).toEqual(['m1', 'm2', 'm3']);
  });
});

test('an abort under way leaves every store open', async () => {
  const rig = await anUpgrade();
  rig.world.onExec = async (sent) => {
    if (sent !== 'prepare-upgrade@m2') return;
    await rig.store.requestAbort({ run: RUN, by: 'console:bob', at: rig.time.clock.nowMs(), entries: [] });
  };
  expect((await rig.runner.start(RUN)).state).toBe('aborted');
  expect([installs(rig), closedOn(rig), rig.world.keptClosed]).toEqual([[], [], []]);
});

test.each([
  { outcome: 'succeeds', mishaps: [] },
  { outcome: 'fails', mishaps: [{ kind: 'exit', code: 5 }] },
])(
  'an abort while the first installation $outcome keeps every store closed, and offers no retry',
  async ({ mishaps }) => {
    const rig = await anUpgrade();
    rig.world.mishap('install-staged', 'm1', ...mishaps);
    rig.world.onExec = async (sent) => {
      if (sent !== 'install-staged@m1') return;
      await rig.store.requestAbort({ run: RUN, by: 'console:bob', at: rig.time.clock.nowMs(), entries: [] });
    };
    const run = await rig.runner.start(RUN);
    expect([run.state, rig.world.keptClosed]).toEqual(['aborted', ['m1', 'm2', 'm3']]);
    expect(whyOf(run)).not.toMatch(/retry|abort this run/i);
  },
);

test('the card of an upgrade that was aborted half way shows both commands and their deadline', async () => {
  const rig = await anUpgrade();
  rig.world.onExec = async (sent) => {
    if (sent !== 'install-staged@m1') return;
    await rig.store.requestAbort({
      run: RUN,
      by: 'console:alice (OS user root)',
      at: rig.time.clock.nowMs(),
      entries: [],
    });
  };
  const card = JSON.stringify(runMessage({ run: await rig.runner.start(RUN), now: 0, actions: [] }));
  expect(card).toMatch(/Within 30 min.*upgrade prod.*upgrade prod --to 30131/);
});

test('killed before it tidies up, the next process does that without waiting for the limit of the step', async () => {
  const rig = await anUpgrade();
  const { steps } = (await rig.store.findRun(RUN))!;
  await rig.startAndDieAt('after-intent', steps.findIndex(({ id }) => id.endsWith('tidy-upgrade')) + 1);
  const killedAt = rig.time.clock.nowMs();
  const [run] = await rig.restart().reconcile();
  expect([run?.state, closedOn(rig)]).toEqual(['succeeded', []]);
  expect(rig.time.clock.nowMs() - killedAt).toBeLessThan(120_000);
});
