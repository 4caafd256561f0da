/**
 * The action line of the approval card must describe the steps, even if none of them changes the nodes table or a snap.
 */
import { expect, test } from 'vitest';
import { summarizePlan } from '../../src/messages/cards/plan-summary.ts';
import { downgradedAll, planAndFormat, requirePlan } from '../support/decisions/planning.ts';

test.each([
  [['remove-patch'], 'Withdraw a database change that LXD has not applied.'],
  [['start', 'await-ready'], 'Start all members together; Wait for all members to be ready'],
])('describes a plan with the steps %j', (kinds, expected) => {
  const stages = kinds.map((kind) => ({ steps: [{ member: 'm1', call: { kind } }] }));
  expect(summarizePlan({ ...requirePlan(planAndFormat(downgradedAll())), stages })[0]).toEqual(['Action', expected]);
});
