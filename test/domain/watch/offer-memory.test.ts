/** Who is asked what the store offers, when, and what is remembered of it. */
import { describe, expect, test } from 'vitest';
import type { UpdateCheckResult } from '../../../src/domain/observation/offer.ts';
import {
  listDueForUpdateCheck,
  findUpdateCheck,
  groupByChannel,
  type UpdateCheckState,
  withUpdateCheck,
} from '../../../src/domain/watch/offer-memory.ts';
import { parseUpdateState } from '../../../src/app/watch/remembered.ts';
import type { MemberSpec } from '../../support/observation-spec.ts';
import { NOW, observationOf, three, UNREACHABLE } from '../../support/observation.ts';
import { aSnap } from '../../support/member-facts.ts';

const HOUR = 3_600_000;
const UP_TO_DATE: UpdateCheckResult = { kind: 'up-to-date' };
const UNKNOWN: UpdateCheckResult = { kind: 'unknown', text: 'no route to the store' };
const OFFERED: UpdateCheckResult = { kind: 'offered', version: '5.0.4-a3c1b2d', revision: '504' };

type Members = readonly MemberSpec[];
const ALIKE = three({});

function due(memory: UpdateCheckState, at: number, members: Members = ALIKE): readonly string[] {
  return listDueForUpdateCheck(memory, observationOf({ members }), at).map(({ member }) => member);
}

function told(
  memory: UpdateCheckState,
  name: string,
  answer: UpdateCheckResult,
  at: number,
  members: Members = ALIKE,
): UpdateCheckState {
  const follower = groupByChannel(observationOf({ members }))
    .flat()
    .find(({ member }) => member === name);
  if (follower === undefined) throw new Error(`${name} follows no channel`);
  return withUpdateCheck(memory, follower, answer, at);
}

describe('who is asked', () => {
  test('one member of a channel, and nobody again for six hours; then the next one', () => {
    expect(due({}, NOW)).toEqual(['m1']);
    const first = told({}, 'm1', UP_TO_DATE, NOW);
    expect(due(first, NOW + 6 * HOUR - 1)).toEqual([]);
    expect(due(first, NOW + 6 * HOUR)).toEqual(['m2']);
    const second = told(first, 'm2', UP_TO_DATE, NOW + 6 * HOUR);
    const third = told(second, 'm3', UP_TO_DATE, NOW + 12 * HOUR);
    expect(due(third, NOW + 18 * HOUR)).toEqual(['m1']);
  });

  test('another member after an hour when one had no answer, and nobody sooner', () => {
    const failed = told({}, 'm1', UNKNOWN, NOW);
    expect(due(failed, NOW + HOUR - 1)).toEqual([]);
    expect(due(failed, NOW + HOUR)).toEqual(['m2']);
    const answered = told({}, 'm1', UP_TO_DATE, NOW - 6 * HOUR);
    expect(due(told(answered, 'm1', UNKNOWN, NOW), NOW + HOUR)).toEqual(['m2']);
  });

  test('one member of each channel, and of each architecture', () => {
    const members = three({}, { m2: { build: '5.21.3' }, m3: { facts: { architecture: 'aarch64' } } });
    expect(due({}, NOW, members)).toEqual(['m1', 'm2', 'm3']);
  });

  test('at once a member that has changed its revision since it was asked, and once', () => {
    const asked = told({}, 'm1', UP_TO_DATE, NOW);
    const moved = three({}, { m1: { build: '5.0.4' } });
    expect(due(asked, NOW + 1, moved)).toEqual(['m1']);
    const again = told(asked, 'm1', UNKNOWN, NOW + 1, moved);
    expect(due(again, NOW + 2, moved)).toEqual([]);
  });

  test('nobody who did not answer, has no snap, follows no channel, or whose snap is disabled', () => {
    const snap = aSnap();
    const of = (change: Partial<typeof snap> | { readonly tracking: null }) => ({
      facts: { snap: { ...snap, ...change } },
    });
    expect(due({}, NOW, three({ reach: UNREACHABLE }))).toEqual([]);
    expect(due({}, NOW, three({ facts: { snap: null } }))).toEqual([]);
    expect(
      due({}, NOW, three(of({ disabled: true }), { m2: of({ broken: true }), m3: of({ tracking: null }) })),
    ).toEqual([]);
    expect(due({}, NOW, three(of({}), { m1: { reach: UNREACHABLE } }))).toEqual(['m2']);
  });
});

describe('what is remembered', () => {
  const [follower] = groupByChannel(observationOf({ members: ALIKE })).flat();

  test('an answer stays while later questions have none', () => {
    const memory = told(told({}, 'm1', OFFERED, NOW), 'm1', UNKNOWN, NOW + HOUR);
    expect(findUpdateCheck(memory, follower!)).toMatchObject({
      triedAt: NOW + HOUR,
      answer: { offer: OFFERED, at: NOW },
    });
  });

  test('an answer does not outlive the revision that it was given for', () => {
    const memory = told({}, 'm1', OFFERED, NOW);
    const moved = three({}, { m1: { build: '5.0.4' } });
    const [after] = groupByChannel(observationOf({ members: moved })).flat();
    expect(findUpdateCheck(memory, after!)).toBeNull();
    expect(findUpdateCheck(told(memory, 'm1', UNKNOWN, NOW + 1, moved), after!)?.answer).toBeNull();
  });

  test('it comes back from its text as it was, and a text that is none is nothing remembered', () => {
    const memory = told(told(told({}, 'm1', OFFERED, NOW), 'm2', UP_TO_DATE, NOW), 'm3', UNKNOWN, NOW);
    expect(parseUpdateState(JSON.stringify(memory))).toEqual(memory);
    for (const text of [null, '', '[]', 'null', '{"m1":1}', '{"m1":{"tracking":"x"}}']) {
      expect(parseUpdateState(text)).toEqual({});
    }
    const damaged = { m1: { ...memory['m1'], answer: { at: 1, offer: { kind: 'offered', version: 5 } } } };
    expect(parseUpdateState(JSON.stringify(damaged))['m1']?.answer).toBeNull();
  });
});
