/** Choosing the target revision of an upgrade from the state of the members and the snap store's channels. */
import { describe, expect, test } from 'vitest';
import { chooseTracking } from '../../src/app/upgrade/choose-channel.ts';
import { chooseTarget, type UpgradeCandidates } from '../../src/app/upgrade/choose-revision.ts';
import { requireClusterName, requireMemberName } from '../../src/domain/common/ids.ts';
import { richTextToString } from '../../src/domain/common/rich-text.ts';
import type { UpdateCheckResult } from '../../src/domain/observation/snap-updates.ts';
import { releaseTable } from '../../src/lxd/data/index.ts';
import { formatUpgradeTargetHint, formatUpgradeTargetError } from '../../src/messages/answers/upgrade.ts';

const PROD = requireClusterName('prod');
const AMD = 'x86_64';
const ARM = 'aarch64';
const UP_TO_DATE: UpdateCheckResult = { kind: 'up-to-date' };

function available(revision: string, version = '5.21.4-aee7e08'): UpdateCheckResult {
  return { kind: 'offered', revision, version };
}

interface Spec {
  readonly revision?: string;
  readonly architecture?: string;
  readonly offer?: UpdateCheckResult;
  readonly tracking?: string;
}

function buildInput(members: readonly Spec[], overrides: Partial<UpgradeCandidates> = {}) {
  const named = members.map((spec, index) => ({ ...spec, member: requireMemberName(`m${index + 1}`) }));
  return {
    members: named.map(({ member, revision = '32455', architecture = AMD, tracking = '5.21/stable' }) => {
      return { member, revision, architecture, tracking, version: '5.21.3-75def3c' };
    }),
    to: null,
    offers: new Map(named.map(({ member, offer: update = UP_TO_DATE }) => [member, update])),
    heads: new Map(),
    retainedRevisions: new Map(),
    ...overrides,
  };
}

function choose(members: readonly Spec[], overrides: Partial<UpgradeCandidates> = {}) {
  const answer = chooseTarget(buildInput(members, overrides));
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

test('chooses the newest revision of the tracked channel', () => {
  expect(choose([{ offer: available('38767') }, { offer: available('38767') }])).toEqual({
    to: '38767',
    revisions: ['38767', '38767'],
  });
});

test('upgrades the remaining members if an automatic refresh reached only some of them', () => {
  expect(choose([{ revision: '38767' }, { offer: available('38767') }])).toMatchObject({ to: '38767' });
});

test('suggests the revision that completes the upgrade when snap store access is blocked', () => {
  const closed = { kind: 'unknown', text: 'failed: error: cannot list updates: store is marked offline' };
  expect(choose([{ offer: closed }, { offer: closed, revision: '38767' }])).toMatch(/^store-closed: .* --to 38767$/);
  expect(choose([{ offer: closed }, { offer: closed }])).toMatch(/^store-closed: .* status prod$/);
});

test('upgrades all members to the newest revision if the snap store offers it to only some of them', () => {
  expect(choose([{ offer: available('38767') }, {}])).toMatchObject({ revisions: ['38767', '38767'] });
});

test('chooses a revision per architecture and passes the version to the planner', () => {
  const members = [{ offer: available('38767') }, { architecture: ARM, revision: '32460', offer: available('38770') }];
  expect(choose(members)).toEqual({ to: '5.21.4-aee7e08', revisions: ['38767', '38770'] });
  expect(choose(members, { to: '38767' })).toMatch(/^several-architectures: .*--to 5\.21\.4/);
});

test('refuses an unsigned build, which snapd would install under another revision', () => {
  expect(choose([{}, {}], { to: 'x1' })).toMatch(/^local-build: Revision x1 /);
});

test('reports that every member already runs the target', () => {
  expect(choose([{}, {}])).toMatch(/^there-already: .*newest release in their channel: LXD 5\.21\.3/);
  expect(choose([{}, {}], { to: '5.21.3' })).toMatch(/^there-already: All members already have LXD 5\.21\.3/);
});

test('resolves a version from any channel or from the revisions kept on the members', () => {
  expect(choose([{}], { to: '6.6', heads: HEADS })).toMatchObject({ to: '38700' });
  expect(choose([{}], { to: '5.21.2', retainedRevisions: new Map([[AMD, '30131']]) })).toMatchObject({ to: '30131' });
  expect(choose([{}], { to: '5.21.9', heads: HEADS })).toMatch(/^no-version: LXD 5\.21\.9 is not/);
});

test('accepts a revision that is in no channel and leaves its validation to the snap store', () => {
  expect(choose([{}], { to: '31000' })).toMatchObject({ to: '31000' });
});

test('does not mistake an unreachable snap store for an up-to-date channel', () => {
  const members = [{ offer: { kind: 'unknown', text: 'no such host' } as const }];
  expect(choose(members)).toMatch(/^store-silent: .* on m1: no such host/);
  expect(choose(members, { heads: HEADS })).toMatch(/^there-already/);
});

describe('the tracked channel after the upgrade', () => {
  // The channels are in the order that `snap info` prints them, with latest first.
  const LISTED = [
    ['latest/stable', '6.9-ab8fad2', '40900'],
    ['latest/candidate', '6.10.0-1a2b3c4', '41000'],
    ['6/stable', '6.9-ab8fad2', '40900'],
    ['6/candidate', '6.10.0-1a2b3c4', '41000'],
    ['5.21/stable', '5.21.7-1234567', '40000'],
    ['5.21/candidate', '5.21.8-7654321', '40100'],
    ['5.0/stable', '5.0.9-abcdef0', '39000'],
  ].map(([channel, version, revision]) => ({ channel, version, revision }));
  const NO_ANSWER = { kind: 'unknown', text: 'no answer' };
  const STABLE = available('40000', '5.21.7-1234567');

  function plan(to, spec = {}, { heads = LISTED, staged = null } = {}) {
    const input = buildInput([{ offer: STABLE, ...spec }], { to, heads: new Map([[AMD, heads]]) });
    const target = chooseTarget(input);
    if (!target.ok) return target.error.of;
    const tracking = chooseTracking(input, target.value, staged ?? target.value.version, releaseTable);
    return tracking.ok ? [target.value.to, tracking.value.channel, tracking.value.hold] : tracking.error.of;
  }

  test.each([
    ['does not change if the target is its head', null, ['40000', null, false]],
    ['switches to the track of another series instead of latest', '6.9', ['40900', '6/stable', false]],
    ['switches to stable and is held for a candidate of another series', '6.10.0', ['41000', '6/stable', true]],
    ['is held for a candidate of the tracked series', '5.21.8', ['40100', null, true]],
    ['switches to the requested channel', '5.21/candidate', ['40100', '5.21/candidate', false]],
    ['keeps its track if only a risk level is given', 'candidate', ['40100', '5.21/candidate', false]],
    [
      'uses the release of the next safer risk level if it has no release of its own',
      '6/edge',
      ['41000', '6/edge', false],
    ],
    ['switches to latest if latest is requested', 'latest', ['40900', 'latest/stable', false]],
    ['cannot be a channel that does not exist', '7/stable', 'no-channel'],
    ['cannot have a misspelled risk level', '6/stabel', 'no-channel'],
  ])('%s', (_, to, expected) => {
    expect(plan(to)).toEqual(expected);
  });

  test('is chosen by the version in the staged snap if only a revision is given', () => {
    expect(plan('40800', {}, { staged: '6.8-0a0a0a0' })).toEqual(['40800', '6/stable', true]);
    expect(plan('38767', {}, { staged: '5.21.4-aee7e08' })).toEqual(['38767', null, true]);
    expect(plan('50000', {}, { staged: '7.1-0a0a0a0' })).toBe('no-track');
  });

  test('is held if the head of the channel is unknown', () => {
    expect(plan('40000', { offer: NO_ANSWER }, { heads: [], staged: '5.21.7-1234567' })).toEqual(['40000', null, true]);
  });

  test('uses the parent channel of a branch if no member reports an available update', () => {
    expect(plan(null, { offer: NO_ANSWER, tracking: '5.0/stable/…' })).toEqual(['39000', null, false]);
    expect(plan(null, { offer: NO_ANSWER, tracking: '4.0/stable/…' })).toBe('store-silent');
  });

  test('does not change for members that track latest', () => {
    expect(plan('6.10.0', { tracking: 'latest/stable', offer: available('40900', '6.9-ab8fad2') })).toEqual([
      '41000',
      null,
      true,
    ]);
  });
});
