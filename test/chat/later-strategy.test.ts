/** Somebody went back to an earlier Lockstep: the runs of the later one can still be read. */
import { expect, test } from 'vitest';
import { planDetailMessage, planMessage } from '../../src/chat/views/plan.ts';
import { runDetailMessage } from '../../src/chat/views/run.ts';
import { createStage } from '../gallery/stage.ts';
import { downgradedAll } from '../support/planning.ts';

test('a strategy that is not known here is shown by its name', async () => {
  const stage = createStage({ platform: 'slack', observation: downgradedAll() });
  await stage.say('ada', 'recover prod');
  const known = await stage.newestRun();
  const run = { ...known, strategy: 'of-tomorrow', plan: { ...known.plan, strategy: 'of-tomorrow' } };
  const view = { ...run, run: run.id, now: run.createdAt, alternatives: [], actions: [], approvers: [], required: 1 };
  expect(JSON.stringify(runDetailMessage(run, run.createdAt))).toContain(
    'of-tomorrow: known only to a later Lockstep.',
  );
  expect(JSON.stringify(planDetailMessage(view))).toContain('known only to a later Lockstep.');
  expect(JSON.stringify(planMessage(view))).toContain(run.id);
});
