/**
 * Tests individual monitoring decisions: when to probe again early, what state to keep and when to suppress a
 * notification.
 */
import { describe, expect, test } from 'vitest';
import type { FindingKind } from '../../../src/domain/finding/finding-kinds.ts';
import { requireMemberName } from '../../../src/domain/common/ids.ts';
import {
  decideNotifications,
  type WatchDecision,
  REFRESH_GRACE_MS,
  type WatchConditions,
  type WatchNotification,
} from '../../../src/domain/watch/decide.ts';
import type { Assessment, Alert } from '../../../src/domain/watch/assessment.ts';
import { INITIAL_WATCH_STATE, type WatchState } from '../../../src/domain/watch/watch-state.ts';
import { aFinding } from '../../support/finding.ts';

const T0 = Date.UTC(2026, 10, 23);
const DAY = 86_400_000;
const UNMUTED: WatchConditions = { isMuted: false, awaitsRun: false, isMitigated: false };
const MUTED: WatchConditions = { isMuted: true, awaitsRun: false, isMitigated: false };
const DURING_RUN: WatchConditions = { isMuted: false, awaitsRun: true, isMitigated: false };

function buildAlert(kind: FindingKind, ...names: readonly string[]): Alert {
  const key = `${kind}@${names.join(',')}`;
  return {
    key,
    kind,
    severity: 'critical',
    members: names.map(requireMemberName),
    finding: aFinding(kind, 'critical', ...names),
  };
}

function assessment(at: number, parts: Partial<Assessment> = {}): Assessment {
  return {
    at: T0 + at,
    out: [],
    warnings: [],
    rolling: null,
    remediation: [],
    complete: true,
    anyServes: true,
    ...parts,
  };
}

type ProbeInput = readonly [Assessment, WatchConditions?];

/** Runs the probes in order and returns the last decision. */
function lastDecision(...probes: readonly ProbeInput[]): WatchDecision {
  let last: WatchDecision = { state: INITIAL_WATCH_STATE, notifications: [], again: false };
  for (const [assessed, context = UNMUTED] of probes) last = decideNotifications(last.state, assessed, context);
  return last;
}

function listNotifications(...probes: readonly ProbeInput[]): readonly (readonly WatchNotification['kind'][])[] {
  let state: WatchState = INITIAL_WATCH_STATE;
  return probes.map(([assessed, context = UNMUTED]) => {
    const decision = decideNotifications(state, assessed, context);
    state = decision.state;
    return decision.notifications.map(({ kind }) => kind);
  });
}

const down = (): Partial<Assessment> => ({ out: [buildAlert('mixed-binaries', 'm1')] });
const notHeld = (): Partial<Assessment> => ({ warnings: [buildAlert('auto-refresh-not-held', 'm1')] });
const refresh = (...waiting: readonly string[]): Partial<Assessment> => ({
  rolling: { waiting: waiting.map(requireMemberName), waitingFor: [requireMemberName('m3')] },
});

describe('monitoring decides whether to probe again early', () => {
  test.each<readonly [string, () => readonly ProbeInput[], boolean]>([
    ['a first healthy probe', () => [[assessment(0)]], false],
    ['the first probe that sees a problem', () => [[assessment(0, down())]], true],
    ['the first probe that sees a problem while muted', () => [[assessment(0, down()), MUTED]], true],
    [
      'the second probe that sees a problem while muted',
      () => [
        [assessment(0, down()), MUTED],
        [assessment(1, down()), MUTED],
      ],
      false,
    ],
    ['the probe that triggers the alert', () => [[assessment(0, down())], [assessment(1, down())]], false],
    [
      'a probe that sees an already reported problem',
      () => [[assessment(0, down())], [assessment(1, down())], [assessment(2, down())]],
      false,
    ],
    ['a probe that sees a problem during a run', () => [[assessment(0, down()), DURING_RUN]], true],
    ['an incomplete probe', () => [[assessment(0, { complete: false })]], false],
    [
      'the first healthy probe that follows an alert',
      () => [[assessment(0, down())], [assessment(1, down())], [assessment(2)]],
      true,
    ],
    [
      'the probe that triggers the recovery notification',
      () => [[assessment(0, down())], [assessment(1, down())], [assessment(2)], [assessment(3)]],
      false,
    ],
    [
      'a healthy probe during a run',
      () => [[assessment(0, down())], [assessment(1, down())], [assessment(2), DURING_RUN]],
      false,
    ],
    [
      'a healthy probe while muted',
      () => [[assessment(0, down())], [assessment(1, down())], [assessment(2)], [assessment(3), MUTED]],
      false,
    ],
    ['the first probe that sees a warning', () => [[assessment(0, notHeld())]], true],
    ['the probe that sends a warning', () => [[assessment(0, notHeld())], [assessment(1, notHeld())]], false],
    ['a warning while muted', () => [[assessment(0, notHeld()), MUTED]], false],
    [
      'a warning during an active alert',
      () => [[assessment(0, down())], [assessment(1, down())], [assessment(2, { ...down(), ...notHeld() })]],
      false,
    ],
  ])('after %s', (_, probes, again) => {
    expect(lastDecision(...probes()).again).toBe(again);
  });
});

describe('the monitoring state', () => {
  test('counts consecutive incomplete probes', () => {
    const incomplete = { complete: false };
    expect(lastDecision([assessment(0, incomplete)], [assessment(1, incomplete)]).state.incompleteProbes).toBe(2);
    expect(
      lastDecision([assessment(0, incomplete)], [assessment(1, incomplete)], [assessment(2)]).state.incompleteProbes,
    ).toBe(0);
  });

  test('keeps the time at which an ongoing problem was first seen, and resets it for a different problem', () => {
    const other = { out: [buildAlert('daemon-down', 'm2')] };
    expect(lastDecision([assessment(1, down()), MUTED], [assessment(2, down()), MUTED]).state.suspicion).toEqual({
      at: T0 + 1,
      keys: ['mixed-binaries@m1'],
      members: ['m1'],
    });
    expect(lastDecision([assessment(1, down())], [assessment(2, other)]).state.suspicion).toEqual({
      at: T0 + 2,
      keys: ['daemon-down@m2'],
      members: ['m2'],
    });
  });

  test('records the last healthy probe, ignoring incomplete probes and probes during a refresh', () => {
    expect(lastDecision([assessment(1)], [assessment(2, refresh())]).state.lastGood).toBe(T0 + 1);
    expect(lastDecision([assessment(1)], [assessment(2, { complete: false })]).state.lastGood).toBe(T0 + 1);
    expect(lastDecision([assessment(1)], [assessment(2)]).state.lastGood).toBe(T0 + 2);
  });

  test('is cleared after the recovery notification', () => {
    const { state } = lastDecision([assessment(1, down())], [assessment(2, down())], [assessment(3)], [assessment(4)]);
    expect(state).toMatchObject({ sentAlerts: [], badSince: null, goodSince: null, suspicion: null, flaps: 0 });
  });
});

describe('an alert', () => {
  test('includes all new problems once any of them is confirmed', () => {
    const two = { out: [buildAlert('mixed-binaries', 'm1'), buildAlert('disk-low', 'm2')] };
    const { notifications, state } = lastDecision([assessment(0, down())], [assessment(1, two)]);
    expect(
      notifications.flatMap((notification) =>
        notification.kind === 'trouble' ? notification.alerts.map(({ key }) => key) : [],
      ),
    ).toEqual(['mixed-binaries@m1', 'disk-low@m2']);
    expect(state.sentAlerts).toEqual(['mixed-binaries@m1', 'disk-low@m2']);
  });

  test('for a problem without members is confirmed by the finding kind', () => {
    const lost = { out: [buildAlert('quorum-lost')] };
    expect(listNotifications([assessment(0, lost)], [assessment(1, lost)])).toEqual([[], ['trouble']]);
  });

  test('states whether any member is online', () => {
    const none = { ...down(), anyServes: false };
    expect(lastDecision([assessment(0, none)], [assessment(1, none)]).notifications).toMatchObject([
      { anyServes: false },
    ]);
  });

  test('from an incomplete probe after a refresh has no grace period and does not report a stuck refresh', () => {
    const incompleteDown = { ...down(), complete: false };
    const { notifications } = lastDecision(
      [assessment(0, refresh('m2'))],
      [assessment(1, incompleteDown)],
      [assessment(2, incompleteDown)],
    );
    expect(notifications).toMatchObject([{ kind: 'trouble', badSince: T0 + 1, stuck: null }]);
  });

  test('for a refresh with no waiting member is sent on the second probe after the grace period', () => {
    const busy = { ...down(), ...refresh() };
    const late = REFRESH_GRACE_MS;
    expect(
      listNotifications(
        [assessment(0, busy)],
        [assessment(late - 1, busy)],
        [assessment(late, busy)],
        [assessment(late + 1, busy)],
      ),
    ).toEqual([[], [], [], ['trouble']]);
    expect(
      lastDecision([assessment(0, busy)], [assessment(late, busy)], [assessment(late + 1, busy)]).notifications,
    ).toMatchObject([{ stuck: null, badSince: T0 + late }]);
  });
});

describe('the recovery notification', () => {
  const notified = (): readonly ProbeInput[] => [[assessment(0, down())], [assessment(1, down())]];

  test('is not sent during a run and must be confirmed again after it', () => {
    expect(
      listNotifications(...notified(), [assessment(2)], [assessment(3), DURING_RUN], [assessment(4)], [assessment(5)]),
    ).toEqual([[], ['trouble'], [], [], [], ['over']]);
    expect(
      lastDecision(...notified(), [assessment(2)], [assessment(3), DURING_RUN], [assessment(4)], [assessment(5)])
        .notifications,
    ).toMatchObject([{ goodSince: T0 + 4 }]);
  });

  test('is deferred while muted and keeps the time at which the recovery was seen', () => {
    const probes: readonly ProbeInput[] = [...notified(), [assessment(2)], [assessment(3), MUTED], [assessment(4)]];
    expect(listNotifications(...probes)).toEqual([[], ['trouble'], [], [], ['over']]);
    expect(lastDecision(...probes).notifications).toEqual([{ kind: 'over', badSince: T0, goodSince: T0 + 2 }]);
  });

  test('has no start time if no alert was sent, even if one probe saw a problem', () => {
    const mitigated: WatchConditions = { isMuted: false, awaitsRun: false, isMitigated: true };
    expect(
      lastDecision([assessment(0, down()), mitigated], [assessment(1), mitigated], [assessment(2), mitigated])
        .notifications,
    ).toEqual([{ kind: 'over', badSince: null, goodSince: T0 + 1 }]);
  });
});

describe('a warning', () => {
  test('is sent on the second probe and is then no longer pending', () => {
    expect(
      listNotifications([assessment(0, notHeld())], [assessment(1, notHeld())], [assessment(2, notHeld())]),
    ).toEqual([[], ['warning'], []]);
    expect(lastDecision([assessment(0, notHeld())]).state).toMatchObject({
      unconfirmedWarnings: ['auto-refresh-not-held@m1'],
      warned: {},
    });
    expect(lastDecision([assessment(0, notHeld())], [assessment(1, notHeld())]).state).toMatchObject({
      unconfirmedWarnings: [],
      warned: { 'auto-refresh-not-held@m1': null },
    });
  });

  test('needs its own second probe if it appears after another warning', () => {
    const both = { warnings: [...(notHeld().warnings ?? []), buildAlert('disk-low', 'm2')] };
    expect(lastDecision([assessment(0, notHeld())], [assessment(1, both)])).toMatchObject({
      again: true,
      notifications: [{ kind: 'warning', warnings: [{ key: 'auto-refresh-not-held@m1' }] }],
      state: { unconfirmedWarnings: ['disk-low@m2'] },
    });
  });

  test.each<readonly [string, () => readonly ProbeInput[]]>([
    [
      'an unconfirmed problem',
      () => [
        [assessment(0, { ...notHeld(), ...down() })],
        [assessment(1, { ...notHeld(), out: [buildAlert('disk-low', 'm2')] })],
      ],
    ],
    [
      'a refresh in progress',
      () => [[assessment(0, { ...notHeld(), ...refresh('m2') })], [assessment(1, { ...notHeld(), ...refresh('m2') })]],
    ],
    [
      'an active alert',
      () => [
        [assessment(0, down())],
        [assessment(1, down())],
        [assessment(2, { ...notHeld(), complete: false })],
        [assessment(3, { ...notHeld(), complete: false })],
      ],
    ],
  ])('is suppressed by %s', (_, probes) => {
    expect(listNotifications(...probes()).flat()).not.toContain('warning');
  });

  test('is sent during a run', () => {
    expect(listNotifications([assessment(0, notHeld()), DURING_RUN], [assessment(1, notHeld()), DURING_RUN])).toEqual([
      [],
      ['warning'],
    ]);
  });

  test('is sent once even if it persists for days', () => {
    const probes = Array.from({ length: 100 }, (_, hour): ProbeInput => [assessment(hour * 3_600_000, notHeld())]);
    expect(listNotifications(...probes).flat()).toEqual(['warning']);
  });

  test.each([
    [DAY - 1, []],
    [DAY, ['warning']],
  ])('that returns after %i ms is sent again only if a full day has passed', (gone, expected) => {
    const notified: readonly ProbeInput[] = [[assessment(0, notHeld())], [assessment(1, notHeld())], [assessment(2)]];
    expect(
      listNotifications(
        ...notified,
        [assessment(2 + gone)],
        [assessment(3 + gone, notHeld())],
        [assessment(4 + gone, notHeld())],
      )
        .flat()
        .slice(1),
    ).toEqual(expected);
  });

  test('is not cleared by incomplete probes', () => {
    const notified: readonly ProbeInput[] = [[assessment(0, notHeld())], [assessment(1, notHeld())]];
    const incomplete = { complete: false };
    expect(
      lastDecision(...notified, [assessment(2, incomplete)], [assessment(2 * DAY, incomplete)]).state.warned,
    ).toEqual({
      'auto-refresh-not-held@m1': null,
    });
    expect(lastDecision(...notified, [assessment(2)], [assessment(2 * DAY, incomplete)]).state.warned).toEqual({
      'auto-refresh-not-held@m1': T0 + 2,
    });
    expect(lastDecision(...notified, [assessment(2)], [assessment(3, notHeld())]).state.warned).toEqual({
      'auto-refresh-not-held@m1': null,
    });
  });
});
