import { expect, test } from 'vitest';
import { createEngineFixture, type EngineFixture } from '../support/engine/engine-fixture.ts';
import { RUN } from '../support/decisions/planning.ts';
import { arrangeOneDowngraded } from '../support/engine/cluster-states.ts';
import { formatExplanation } from '../support/engine/explanation.ts';

const STEP_TIMEOUT_MS = 915_000;
/** The refresh step on m3, which is the only downgraded member and is upgraded to match the others. */
const REFRESH_STEP = 'refresh@m3';

function createRefreshFixture(): Promise<EngineFixture> {
  return createEngineFixture({ prepare: arrangeOneDowngraded, strategy: 'align-revision' });
}

async function crashBeforeRefresh(fixture: EngineFixture): Promise<void> {
  const before = (await fixture.run()).steps.findIndex(({ id }) => id === '3-refresh');
  await fixture.startAndCrashAt('after-intent', before + 1);
}

test('sends an unsent refresh after a single check, because a repeated refresh joins the one in progress', async () => {
  const fixture = await createRefreshFixture();
  await crashBeforeRefresh(fixture);
  const startMs = fixture.time.clock.nowMs();
  const [run] = await fixture.restart().reconcile();
  expect(run?.state, formatExplanation(run)).toBe('succeeded');
  expect(fixture.world.sent.filter((text) => text.endsWith(REFRESH_STEP))).toEqual([
    `look ${REFRESH_STEP}`,
    REFRESH_STEP,
  ]);
  expect(fixture.time.clock.nowMs() - startMs).toBeLessThan(STEP_TIMEOUT_MS);
});

test('polls a refresh whose result was lost until snapd finishes, and does not resend it', async () => {
  const fixture = await createRefreshFixture();
  fixture.world.injectFault('refresh', 'm3', { kind: 'lost', effect: true });
  let checks = 0;
  fixture.world.onExec = (text) => {
    if (text !== `look ${REFRESH_STEP}`) return;
    checks += 1;
    fixture.world.blindLook = checks < 10 ? 'unknown' : null;
  };
  const startMs = fixture.time.clock.nowMs();
  const run = await fixture.runner.start(RUN);
  expect(run.state, formatExplanation(run)).toBe('succeeded');
  expect(checks).toBe(10);
  expect(fixture.world.sent.filter((text) => text === REFRESH_STEP)).toHaveLength(1);
  expect(fixture.time.clock.nowMs() - startMs).toBeLessThan(STEP_TIMEOUT_MS);
});

test('pauses after the step timeout if the result of a refresh cannot be determined', async () => {
  const fixture = await createRefreshFixture();
  fixture.world.injectFault('refresh', 'm3', { kind: 'lost', effect: false });
  fixture.world.blindLook = 'unknown';
  const startMs = fixture.time.clock.nowMs();
  const run = await fixture.runner.start(RUN);
  expect(run.state).toBe('paused');
  expect(await fixture.steps()).toContain(`${REFRESH_STEP}=unknown`);
  expect(fixture.time.clock.nowMs() - startMs).toBeGreaterThanOrEqual(STEP_TIMEOUT_MS);
});
