import { expect, test } from 'vitest';
import { aRig, type Rig } from '../support/engine.ts';
import { RUN } from '../support/planning.ts';
import { leftBehind } from '../support/situations.ts';
import { whyOf } from '../support/why.ts';

const LIMIT_MS = 915_000;
/** m3 alone went lower, and is brought up to the others. */
const AT = 'refresh@m3';

function refreshing(): Promise<Rig> {
  return aRig({ prepare: leftBehind, strategy: 'align-revision' });
}

async function dieBeforeItIsSent(rig: Rig): Promise<void> {
  const before = (await rig.run()).steps.findIndex(({ id }) => id === '3-refresh');
  await rig.startAndDieAt('after-intent', before + 1);
}

test('a refresh that was never sent is sent after one look, since a second sending joins the first', async () => {
  const rig = await refreshing();
  await dieBeforeItIsSent(rig);
  const begun = rig.time.clock.nowMs();
  const [run] = await rig.restart().reconcile();
  expect(run?.state, whyOf(run)).toBe('succeeded');
  expect(rig.world.sent.filter((text) => text.endsWith(AT))).toEqual([`look ${AT}`, AT]);
  expect(rig.time.clock.nowMs() - begun).toBeLessThan(LIMIT_MS);
});

test('one whose answer is lost is watched until snapd has ended, and not sent again', async () => {
  const rig = await refreshing();
  rig.world.mishap('refresh', 'm3', { kind: 'lost', effect: true });
  let looks = 0;
  rig.world.onExec = (text) => {
    if (text !== `look ${AT}`) return;
    looks += 1;
    rig.world.blindLook = looks < 10 ? 'unknown' : null;
  };
  const begun = rig.time.clock.nowMs();
  const run = await rig.runner.start(RUN);
  expect(run.state, whyOf(run)).toBe('succeeded');
  expect(looks).toBe(10);
  expect(rig.world.sent.filter((text) => text === AT)).toHaveLength(1);
  expect(rig.time.clock.nowMs() - begun).toBeLessThan(LIMIT_MS);
});

test('one of which nobody can tell waits for a person, once its own time is over', async () => {
  const rig = await refreshing();
  rig.world.mishap('refresh', 'm3', { kind: 'lost', effect: false });
  rig.world.blindLook = 'unknown';
  const begun = rig.time.clock.nowMs();
  const run = await rig.runner.start(RUN);
  expect(run.state).toBe('paused');
  expect(await rig.steps()).toContain(`${AT}=unknown`);
  expect(rig.time.clock.nowMs() - begun).toBeGreaterThanOrEqual(LIMIT_MS);
});
