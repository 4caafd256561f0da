/** A few fixed stories. `npm run explore` plays any range of seeds. */
import { expect, test } from 'vitest';
import { explainViolation, explore } from './explore.ts';
import { createStory } from './story.ts';

const FIRST_STORIES = Array.from({ length: 30 }, (_, index) => createStory(index + 1));
/** Each of these has found a fault. A change to `createStory` gives the seeds other stories. */
const REGRESSIONS = [
  ...[79, 96, 153, 349, 1033, 1241, 2153, 2497, 3037].map((seed) => createStory(seed, 'mixed')),
  ...[399, 582, 1917, 4365, 4569, 5082, 6171, 8070].map((seed) => createStory(seed, 'aftermath')),
];

test.for([...FIRST_STORIES, ...REGRESSIONS])(
  'story $seed violates no invariant',
  { timeout: 120_000 },
  async (story) => {
    const { violation } = await explore(story);
    expect(violation === null ? null : await explainViolation(story, violation)).toBeNull();
  },
);

test('a seed always gives the same transcript', async () => {
  const first = await explore(createStory(7));
  expect(first.reached).toContain('recover-quorum running');
  expect(await explore(createStory(7))).toEqual(first);
});
