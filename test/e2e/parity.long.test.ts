import { testParity } from './support/parity-tests.ts';

testParity('one incident on four ways', {
  scenario: 'downgraded-all',
  ownClusters: true,
  async play(side) {
    const rehearsal = { cluster: 'rehearsal' };
    await side.type('ada', { command: 'status', options: rehearsal });
    await side.type('ada', { command: 'explain', options: rehearsal });
    await side.type('ada', { command: 'recover', options: rehearsal });
    await side.press('ada', 'Approve');
    await side.press('ben', 'Approve');
    await side.type('ada', { command: 'timeline', options: {} });
  },
  tells: { kinds: ['status', 'explanation', 'plan', 'refusal', 'run', 'timeline'], words: 'succeeded' },
});
