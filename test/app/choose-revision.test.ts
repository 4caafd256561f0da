/** Which revision an upgrade leads to, out of what members, store and channels say. */
import { describe, expect, test } from 'vitest';
import { chooseTarget, type UpgradeCandidates } from '../../src/app/upgrade/choose-revision.ts';
import { requireClusterName, requireMemberName } from '../../src/domain/common/ids.ts';
import type { UpdateCheckResult } from '../../src/domain/observation/offer.ts';
import { formatUpgradeTargetHint, formatUpgradeTargetError } from '../../src/messages/answers/upgrade.ts';
import { richTextToString } from '../../src/domain/common/rich-text.ts';
import { chooseTracking } from '../../src/app/upgrade/choose-channel.ts';
import { releaseTable } from '../../src/lxd/data/index.ts';

const PROD = requireClusterName('prod');
const AMD = 'x86_64';
const ARM = 'aarch64';
const UP: UpdateCheckResult = { kind: 'up-to-date' };

function offer(revision: string, version = '5.21.4-aee7e08'): UpdateCheckResult {
  return { kind: 'offered', revision, version };
}

interface Spec {
  readonly revision?: string;
  readonly architecture?: string;
  readonly offer?: UpdateCheckResult;
  readonly tracking?: string;
}

function knownOf(members: readonly Spec[], more: Partial<UpgradeCandidates> = {}) {
  const named = members.map((spec, index) => ({ ...spec, member: requireMemberName(`m${index + 1}`) }));
  return {
    members: named.map(({ member, revision = '32455', architecture = AMD, tracking = '5.21/stable' }) => {
      return { member, revision, architecture, tracking, version: '5.21.3-75def3c' };
    }),
    to: null,
    offers: new Map(named.map(({ member, offer: said = UP }) => [member, said])),
    heads: new Map(),
    kept: new Map(),
    ...more,
  };
}

function choose(members: readonly Spec[], more: Partial<UpgradeCandidates> = {}) {
  const answer = chooseTarget(knownOf(members, more));
  if (!answer.ok)
    return `${answer.error.of}: ${formatUpgradeTargetError(answer.error)} ${richTextToString(formatUpgradeTargetHint(PROD, answer.error))}`;
  const { to, revisions } = answer.value;
  return { to, revisions: [...revisions.values()] };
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

test('with the store closed, the next step names the revision that finishes the upgrade', () => {
  const closed = { kind: 'unknown', text: 'failed: error: cannot list updates: store is marked offline' };
  expect(choose([{ offer: closed }, { offer: closed, revision: '38767' }])).toMatch(/^store-closed: .* --to 38767$/);
  expect(choose([{ offer: closed }, { offer: closed }])).toMatch(/^store-closed: .* status prod$/);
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
  expect(choose([{}], { to: '6.6', heads: HEADS })).toMatchObject({ to: '38700' });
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

describe('the channel afterwards', () => {
  // In the order of `snap info`: latest comes first.
  const LISTED = [
    ['latest/stable', '6.9-ab8fad2', '40900'],
    ['latest/candidate', '6.10.0-1a2b3c4', '41000'],
    ['6/stable', '6.9-ab8fad2', '40900'],
    ['6/candidate', '6.10.0-1a2b3c4', '41000'],
    ['5.21/stable', '5.21.7-1234567', '40000'],
    ['5.21/candidate', '5.21.8-7654321', '40100'],
    ['5.0/stable', '5.0.9-abcdef0', '39000'],
  ].map(([channel, version, revision]) => ({ channel, version, revision }));
  const SILENT = { kind: 'unknown', text: 'no answer' };
  const STABLE = offer('40000', '5.21.7-1234567');

  function plan(to, spec = {}, { heads = LISTED, staged = null } = {}) {
    const known = knownOf([{ offer: STABLE, ...spec }], { to, heads: new Map([[AMD, heads]]) });
    const target = chooseTarget(known);
    if (!target.ok) return target.error.of;
    const tracking = chooseTracking(known, target.value, staged ?? target.value.version, releaseTable);
    return tracking.ok ? [target.value.to, tracking.value.channel, tracking.value.hold] : tracking.error.of;
  }

  test.each([
    ['the head of the tracked channel changes nothing', null, ['40000', null, false]],
    ['another series switches to its own track, not to latest', '6.9', ['40900', '6/stable', false]],
    ['a candidate of another series is held on stable', '6.10.0', ['41000', '6/stable', true]],
    ['a candidate of the tracked series is held', '5.21.8', ['40100', null, true]],
    ['a channel is followed', '5.21/candidate', ['40100', '5.21/candidate', false]],
    ['a risk alone stays in the track', 'candidate', ['40100', '5.21/candidate', false]],
    ['a channel without its own release follows the next safer one', '6/edge', ['41000', '6/edge', false]],
    ['latest is followed where it is asked for', 'latest', ['40900', 'latest/stable', false]],
    ['a channel that does not exist', '7/stable', 'no-channel'],
    ['a misspelt risk', '6/stabel', 'no-channel'],
  ])('%s', (_, to, expected) => {
    expect(plan(to)).toEqual(expected);
  });

  test('a bare revision is judged by the version in the staged snap', () => {
    expect(plan('40800', {}, { staged: '6.8-0a0a0a0' })).toEqual(['40800', '6/stable', true]);
    expect(plan('38767', {}, { staged: '5.21.4-aee7e08' })).toEqual(['38767', null, true]);
    expect(plan('50000', {}, { staged: '7.1-0a0a0a0' })).toBe('no-track');
  });

  test('an unknown head means a hold', () => {
    expect(plan('40000', { offer: SILENT }, { heads: [], staged: '5.21.7-1234567' })).toEqual(['40000', null, true]);
  });

  test('a branch counts as its channel where no member says what it is offered', () => {
    expect(plan(null, { offer: SILENT, tracking: '5.0/stable/…' })).toEqual(['39000', null, false]);
    expect(plan(null, { offer: SILENT, tracking: '4.0/stable/…' })).toBe('store-silent');
  });

  test('members on latest stay there', () => {
    expect(plan('6.10.0', { tracking: 'latest/stable', offer: offer('40900', '6.9-ab8fad2') })).toEqual([
      '41000',
      null,
      true,
    ]);
  });
});
