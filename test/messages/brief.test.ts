/** The line by which somebody approves says what the steps do, also where none of them changes a row or a snap. */
import { expect, test } from 'vitest';
import { summarizePlan } from '../../src/messages/cards/brief.ts';
import { downgradedAll, plan, requirePlan } from '../support/planning.ts';

test.each([
  [['remove-patch'], 'removes a patch file that was not taken'],
  [['start', 'await-ready'], 'Start all members together; Wait until every member is ready'],
])('%j', (kinds, does) => {
  const stages = kinds.map((kind) => ({ steps: [{ member: 'm1', call: { kind } }] }));
  expect(summarizePlan({ ...requirePlan(plan(downgradedAll())), stages })[0]).toEqual(['Does', does]);
});
