/** @module-tag long */
import { testParity } from './support/parity-tests.ts';

/** Up to the decision: nothing changes the cluster, so that one is enough. The whole incident is in parity.long.test.ts. */
testParity('a request on four ways', {
  scenario: 'stopped-all',
  ownClusters: false,
  async play(side) {
    await side.type('ada', { command: 'recover', options: { cluster: 'rehearsal' } });
    await side.press('ada', 'Approve');
    await side.type('ada', { command: 'timeline', options: {} });
  },
  tells: { kinds: ['plan', 'refusal', 'timeline'], words: 'own-approval' },
});
