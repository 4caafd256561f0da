import { testParity } from './support/parity-tests.ts';

testParity('one upgrade on four ways', {
  scenario: 'upgrade-due',
  ownClusters: true,
  async play(side) {
    await side.type('ada', { command: 'upgrade', options: { cluster: 'rehearsal' } });
    await side.press('ben', 'Approve');
    await side.type('ada', { command: 'status', options: { cluster: 'rehearsal' } });
  },
  tells: { kinds: ['plan', 'run', 'status'], words: 'every member has LXD' },
});
