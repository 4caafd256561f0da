/** The regressions and a few seeds on the simulator. `npm run explore -- partitions` plays any range of seeds. */
import { expect, test } from 'vitest';
import { explorePartitions } from './simulated-testbed.ts';
import { createStory, REGRESSIONS } from './story.ts';

const STORIES = [...REGRESSIONS, ...Array.from({ length: 8 }, (_, index) => createStory(index + 1))];

test.for(STORIES)('the rules hold for $name', { timeout: 120_000 }, async (story) => {
  const { violation, transcript, reached } = await explorePartitions(story, STORIES.indexOf(story) + 1);
  expect(violation, transcript.join('\n')).toBeNull();
  expect(reached).toContain('all-clear');
});
