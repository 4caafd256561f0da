/** After a downgrade of Lockstep, runs created by the newer version must still be readable. */
import { expect, test } from 'vitest';
import { planDetailMessage, planMessage } from '../../src/chat/views/plan.ts';
import { runDetailMessage } from '../../src/chat/views/run.ts';
import { createStage } from '../tools/gallery/stage.ts';
import { downgradedAll } from '../support/decisions/planning.ts';

test('an unknown strategy is shown by its name', async () => {
  const stage = createStage({ platform: 'slack', observation: downgradedAll() });
  await stage.say('ada', 'recover prod');
  const known = await stage.newestRun();
  const run = { ...known, strategy: 'of-tomorrow', plan: { ...known.plan, strategy: 'of-tomorrow' } };
  const view = { ...run, run: run.id, now: run.createdAt, alternatives: [], actions: [], approvers: [], required: 1 };
  expect(JSON.stringify(runDetailMessage(run, run.createdAt))).toContain('of-tomorrow: a strategy from a newer');
  expect(JSON.stringify(planDetailMessage(view, () => []))).toContain('from a newer Lockstep');
  expect(JSON.stringify(planMessage(view))).toContain(run.id);
});
