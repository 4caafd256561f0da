import { testParity } from '../../support/e2e/parity-tests.ts';

testParity('an upgrade on all four front ends', {
  scenario: 'upgrade-due',
  ownClusters: true,
  async play(driver) {
    await driver.type('ada', { command: 'upgrade', options: { cluster: 'rehearsal' } });
    await driver.click('ben', 'Approve');
    await driver.type('ada', { command: 'status', options: { cluster: 'rehearsal' } });
  },
  expected: { kinds: ['plan', 'run', 'status'], text: 'upgraded to LXD' },
});
