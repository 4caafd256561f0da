/** A closed store, and a channel that does not fit the installed LXD. */
import { expect, test } from 'vitest';
import { diagnose } from '../../../src/domain/diagnosis/index.ts';
import { formatFindingTitle } from '../../../src/messages/findings/index.ts';
import { NOW, observationOf, three } from '../../support/observation.ts';
import { RELEASES } from '../../support/releases.ts';

const findingsOf = (member, each) => diagnose(observationOf({ members: three(member, each) }), RELEASES).findings;
const closed = (opensAt) => ({ facts: { storeClosed: { opensAt } } });

function tracking(build, channel) {
  const { snap } = observationOf({ members: three({ build }) }).members[0].facts;
  return { build, facts: { snap: { ...snap, tracking: channel } } };
}

test.each([
  [NOW + 600_000, 'info', 'until 04:50 UTC'],
  [NOW - 600_000, 'warning', 'should have reopened at 04:30 UTC'],
  [null, 'info', 'closed on m2'],
])('a closed store with the deadline %s', (opensAt, severity, words) => {
  const [finding, ...others] = findingsOf({}, { m2: closed(opensAt) });
  expect([finding, others]).toMatchObject([{ kind: 'store-closed', members: ['m2'], severity }, []]);
  expect(formatFindingTitle(finding)).toContain(words);
});

test('a member whose store is closed is not said to refresh itself', () => {
  const each = { m1: { build: '5.21.4', daemon: 'waiting' }, m3: closed(NOW) };
  expect(findingsOf({ build: '5.21.3' }, each)[0]).toMatchObject({
    kind: 'upgrade-waiting',
    says: { refreshing: ['m2'] },
  });
});

test.each([
  ['5.21/stable', ['channel-mismatch']],
  ['5.21/stable/…', ['channel-mismatch']],
  ['6/candidate', ['in-step']],
  ['latest/stable', ['in-step']],
])('LXD 6.6 that tracks %s', (channel, kinds) => {
  expect(findingsOf(tracking('6.6', channel)).map(({ kind }) => kind)).toEqual(kinds);
});

test('a channel with a branch is compared by its track', () => {
  const findings = findingsOf(tracking('5.21.3', '5.21/stable/…'), { m3: tracking('5.21.3', '6/stable') });
  expect(findings).toMatchObject([{ kind: 'channel-differs', members: ['m3'] }]);
});
