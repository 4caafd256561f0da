import { testParity } from '../../support/e2e/parity-tests.ts';

/**
 * Stops before the approval, so the cluster is unchanged and can be shared. parity.long.test.ts covers a complete
 * incident.
 */
testParity('a recovery request on all four front ends', {
  scenario: 'stopped-all',
  ownClusters: false,
  async play(driver) {
    await driver.type('ada', { command: 'recover', options: { cluster: 'rehearsal' } });
    await driver.click('ada', 'Approve');
    await driver.type('ada', { command: 'timeline', options: {} });
  },
  expected: { kinds: ['plan', 'refusal', 'timeline'], text: 'own-approval' },
});
