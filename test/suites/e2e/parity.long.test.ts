import { testParity } from '../../support/e2e/parity-tests.ts';

testParity('an incident on all four front ends', {
  scenario: 'downgraded-all',
  ownClusters: true,
  async play(driver) {
    const clusterOption = { cluster: 'rehearsal' };
    await driver.type('ada', { command: 'status', options: clusterOption });
    await driver.type('ada', { command: 'explain', options: clusterOption });
    await driver.type('ada', { command: 'recover', options: clusterOption });
    await driver.click('ada', 'Approve');
    await driver.click('ben', 'Approve');
    await driver.type('ada', { command: 'timeline', options: {} });
  },
  expected: { kinds: ['status', 'explanation', 'plan', 'refusal', 'run', 'timeline'], text: 'succeeded' },
});
