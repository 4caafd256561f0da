/** Tests which member queries the snap store for updates, when it does so and how the result is cached. */
import { describe, expect, test } from 'vitest';
import type { UpdateCheckResult } from '../../../src/domain/observation/snap-updates.ts';
import {
  listDueForUpdateCheck,
  findUpdateCheck,
  groupByChannel,
  type UpdateCheckState,
  withUpdateCheck,
} from '../../../src/domain/watch/update-checks.ts';
import { aSnap } from '../../support/observation/member-facts.ts';
import type { MemberSpec } from '../../support/observation/observation-spec.ts';
import { NOW, buildObservation, threeMemberSpecs, UNREACHABLE } from '../../support/observation/observation.ts';
import { parseUpdateState } from '../../../src/app/watch/update-checker.ts';

const HOUR = 3_600_000;
const UP_TO_DATE: UpdateCheckResult = { kind: 'up-to-date' };
const UNKNOWN: UpdateCheckResult = { kind: 'unknown', text: 'no route to the store' };
const UPDATE_AVAILABLE: UpdateCheckResult = { kind: 'offered', version: '5.0.4-a3c1b2d', revision: '504' };

type Members = readonly MemberSpec[];
const IDENTICAL_MEMBERS = threeMemberSpecs({});

function listDueMembers(cache: UpdateCheckState, at: number, members: Members = IDENTICAL_MEMBERS): readonly string[] {
  return listDueForUpdateCheck(cache, buildObservation({ members }), at).map(({ member }) => member);
}

function recordResult(
  cache: UpdateCheckState,
  name: string,
  answer: UpdateCheckResult,
  at: number,
  members: Members = IDENTICAL_MEMBERS,
): UpdateCheckState {
  const follower = groupByChannel(buildObservation({ members }))
    .flat()
    .find(({ member }) => member === name);
  if (follower === undefined) throw new Error(`${name} follows no channel`);
  return withUpdateCheck(cache, follower, answer, at);
}

describe('the update check', () => {
  test('queries one member per channel, then the next member six hours later', () => {
    expect(listDueMembers({}, NOW)).toEqual(['m1']);
    const first = recordResult({}, 'm1', UP_TO_DATE, NOW);
    expect(listDueMembers(first, NOW + 6 * HOUR - 1)).toEqual([]);
    expect(listDueMembers(first, NOW + 6 * HOUR)).toEqual(['m2']);
    const second = recordResult(first, 'm2', UP_TO_DATE, NOW + 6 * HOUR);
    const third = recordResult(second, 'm3', UP_TO_DATE, NOW + 12 * HOUR);
    expect(listDueMembers(third, NOW + 18 * HOUR)).toEqual(['m1']);
  });

  test('tries another member one hour after a failed query', () => {
    const failed = recordResult({}, 'm1', UNKNOWN, NOW);
    expect(listDueMembers(failed, NOW + HOUR - 1)).toEqual([]);
    expect(listDueMembers(failed, NOW + HOUR)).toEqual(['m2']);
    const answered = recordResult({}, 'm1', UP_TO_DATE, NOW - 6 * HOUR);
    expect(listDueMembers(recordResult(answered, 'm1', UNKNOWN, NOW), NOW + HOUR)).toEqual(['m2']);
  });

  test('queries one member per channel and architecture', () => {
    const members = threeMemberSpecs({}, { m2: { build: '5.21.3' }, m3: { facts: { architecture: 'aarch64' } } });
    expect(listDueMembers({}, NOW, members)).toEqual(['m1', 'm2', 'm3']);
  });

  test('queries a member immediately, and only once, after its revision changed', () => {
    const queried = recordResult({}, 'm1', UP_TO_DATE, NOW);
    const refreshed = threeMemberSpecs({}, { m1: { build: '5.0.4' } });
    expect(listDueMembers(queried, NOW + 1, refreshed)).toEqual(['m1']);
    const again = recordResult(queried, 'm1', UNKNOWN, NOW + 1, refreshed);
    expect(listDueMembers(again, NOW + 2, refreshed)).toEqual([]);
  });

  test('skips members that are unreachable, follow no channel, or have a missing, disabled or broken snap', () => {
    const snap = aSnap();
    const withSnap = (change: Partial<typeof snap> | { readonly tracking: null }) => ({
      facts: { snap: { ...snap, ...change } },
    });
    expect(listDueMembers({}, NOW, threeMemberSpecs({ reach: UNREACHABLE }))).toEqual([]);
    expect(listDueMembers({}, NOW, threeMemberSpecs({ facts: { snap: null } }))).toEqual([]);
    expect(
      listDueMembers(
        {},
        NOW,
        threeMemberSpecs(withSnap({ disabled: true }), {
          m2: withSnap({ broken: true }),
          m3: withSnap({ tracking: null }),
        }),
      ),
    ).toEqual([]);
    expect(listDueMembers({}, NOW, threeMemberSpecs(withSnap({}), { m1: { reach: UNREACHABLE } }))).toEqual(['m2']);
  });
});

describe('the update cache', () => {
  const [follower] = groupByChannel(buildObservation({ members: IDENTICAL_MEMBERS })).flat();

  test('keeps a result when later queries fail', () => {
    const cache = recordResult(recordResult({}, 'm1', UPDATE_AVAILABLE, NOW), 'm1', UNKNOWN, NOW + HOUR);
    expect(findUpdateCheck(cache, follower!)).toMatchObject({
      triedAt: NOW + HOUR,
      answer: { offer: UPDATE_AVAILABLE, at: NOW },
    });
  });

  test('discards a result when the installed revision changes', () => {
    const cache = recordResult({}, 'm1', UPDATE_AVAILABLE, NOW);
    const refreshed = threeMemberSpecs({}, { m1: { build: '5.0.4' } });
    const [after] = groupByChannel(buildObservation({ members: refreshed })).flat();
    expect(findUpdateCheck(cache, after!)).toBeNull();
    expect(findUpdateCheck(recordResult(cache, 'm1', UNKNOWN, NOW + 1, refreshed), after!)?.answer).toBeNull();
  });

  test('round-trips through JSON and treats invalid data as empty', () => {
    const cache = recordResult(
      recordResult(recordResult({}, 'm1', UPDATE_AVAILABLE, NOW), 'm2', UP_TO_DATE, NOW),
      'm3',
      UNKNOWN,
      NOW,
    );
    expect(parseUpdateState(JSON.stringify(cache))).toEqual(cache);
    for (const text of [null, '', '[]', 'null', '{"m1":1}', '{"m1":{"tracking":"x"}}']) {
      expect(parseUpdateState(text)).toEqual({});
    }
    const damaged = { m1: { ...cache['m1'], answer: { at: 1, offer: { kind: 'offered', version: 5 } } } };
    expect(parseUpdateState(JSON.stringify(damaged))['m1']?.answer).toBeNull();
  });
});
