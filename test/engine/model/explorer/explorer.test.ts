/** A few fixed stories. `npm run explore` plays any range of seeds. */
import { expect, test } from 'vitest';
import { explainViolation, explore } from './explore.ts';
import { createStory } from './story.ts';

const FIRST_SEEDS = Array.from({ length: 30 }, (_, index) => index + 1);
/** Each of these has found a fault. A change to `createStory` gives them other stories. */
const REGRESSION_SEEDS = [79, 96, 153, 349, 1033, 1241, 2153, 2497, 3037];

test.for([...FIRST_SEEDS, ...REGRESSION_SEEDS])(
  'story %i violates no invariant',
  { timeout: 120_000 },
  async (seed) => {
    const story = createStory(seed);
    const { violation } = await explore(story);
    expect(violation === null ? null : await explainViolation(story, violation)).toBeNull();
  },
);

test('a seed always gives the same transcript', async () => {
  const first = await explore(createStory(7));
  expect(first.reached).toContain('recover-quorum running');
  expect(await explore(createStory(7))).toEqual(first);
});
