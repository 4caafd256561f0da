/** The smoke tests in which all members are down at some point. */
import { afterAll, afterEach, beforeAll, test } from 'vitest';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import { cleanUpTest } from '../../support/lab/cluster.ts';
import { expectStrategySucceeds } from './strategy.ts';

let lab: Lab;

beforeAll(async () => {
  lab = await startLab();
});

afterEach(cleanUpTest);

afterAll(() => lab?.down());

test.each([
  { strategy: 'patch-in-place', scenario: 'downgraded-all', request: 'recover lab', revision: '501' },
  {
    strategy: 'stop-patch-start',
    scenario: 'downgraded-all',
    request: 'recover lab --strategy stop-patch-start --instances keep',
    revision: '501',
  },
  { strategy: 'upgrade', scenario: 'newer-in-channel', request: 'upgrade lab', revision: '502' },
])('$strategy succeeds with verification and restarts no instance', (run) => expectStrategySucceeds(lab, run));
