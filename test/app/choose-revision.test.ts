/** Which revision an upgrade leads to, out of what members, store and channels say. */
import { expect, test } from 'vitest';
import { chooseTarget, type Known } from '../../src/app/upgrade/choose-revision.ts';
import { requireClusterName, requireMemberName } from '../../src/domain/base/ids.ts';
import type { OfferAnswer } from '../../src/domain/facts/offer.ts';
import { noTargetNext, noTargetWords } from '../../src/words/answers/upgrade.ts';
import { phraseText } from '../../src/domain/base/phrase.ts';

const PROD = requireClusterName('prod');
const AMD = 'x86_64';
const ARM = 'aarch64';
const UP: OfferAnswer = { kind: 'up-to-date' };

function offer(revision: string, version = '5.21.4-aee7e08'): OfferAnswer {
  return { kind: 'offered', revision, version };
}

interface Spec {
  readonly revision?: string;
  readonly architecture?: string;
  readonly offer?: OfferAnswer;
}

function choose(members: readonly Spec[], more: Partial<Known> = {}) {
  const named = members.map((spec, index) => ({ ...spec, member: requireMemberName(`m${index + 1}`) }));
  const answer = chooseTarget({
    members: named.map(({ member, revision = '32455', architecture = AMD }) => {
      return { member, revision, architecture, version: '5.21.3-75def3c' };
    }),
    tracked: '5.21/stable',
    to: null,
    offers: new Map(named.map(({ member, offer: said = UP }) => [member, said])),
    heads: new Map(),
    kept: new Map(),
    ...more,
  });
  if (!answer.ok)
    return `${answer.error.of}: ${noTargetWords(answer.error)} ${phraseText(noTargetNext(PROD, answer.error))}`;
  const { to, revisions, channel } = answer.value;
  return { to, revisions: [...revisions.values()], ...(channel === null ? {} : { channel }) };
}

const HEADS = new Map([
  [
    AMD,
    [
      { channel: '5.21/stable', version: '5.21.3-75def3c', revision: '32455' },
      { channel: '6/stable', version: '6.6-4c5d6e7', revision: '38700' },
    ],
  ],
]);

test('the newest of the channel', () => {
  expect(choose([{ offer: offer('38767') }, { offer: offer('38767') }])).toEqual({
    to: '38767',
    revisions: ['38767', '38767'],
  });
});

test('where LXD’s own refresh left some behind, they are brought along', () => {
  expect(choose([{ revision: '38767' }, { offer: offer('38767') }])).toMatchObject({ to: '38767' });
});

test('where the store lets some have it before others, all get the newest', () => {
  expect(choose([{ offer: offer('38767') }, {}])).toMatchObject({ revisions: ['38767', '38767'] });
});

test('each architecture has its own revision, and the plan is asked for the version', () => {
  const members = [{ offer: offer('38767') }, { architecture: ARM, revision: '32460', offer: offer('38770') }];
  expect(choose(members)).toEqual({ to: '5.21.4-aee7e08', revisions: ['38767', '38770'] });
  expect(choose(members, { to: '38767' })).toMatch(/several architectures.*--to 5\.21\.4/);
});

test('every member has it already', () => {
  expect(choose([{}, {}])).toMatch(/^there-already: Every member has the newest of its channel: LXD 5\.21\.3/);
  expect(choose([{}, {}], { to: '5.21.3' })).toMatch(/^there-already: Every member has LXD 5\.21\.3/);
});

test('by version: from any channel, or from what members keep', () => {
  expect(choose([{}], { to: '6.6', heads: HEADS })).toMatchObject({ to: '38700', channel: '6/stable' });
  expect(choose([{}], { to: '5.21.2', kept: new Map([[AMD, '30131']]) })).toMatchObject({ to: '30131' });
  expect(choose([{}], { to: '5.21.9', heads: HEADS })).toMatch(/^no-version: No channel has LXD 5\.21\.9/);
});

test('by revision: the store decides whether it gives one that no channel has', () => {
  expect(choose([{}], { to: '31000' })).toMatchObject({ to: '31000' });
});

test('a store that can’t be asked is no channel without news', () => {
  const members = [{ offer: { kind: 'unknown', text: 'no such host' } as const }];
  expect(choose(members)).toMatch(/could not be asked on m1: no such host/);
  expect(choose(members, { heads: HEADS })).toMatch(/^there-already/);
});
