/**
 * Tests monitoring decisions over sequences of probes: which notifications are sent, and the invariants that hold for
 * any sequence.
 */
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { FindingKind } from '../../../src/domain/finding/finding-kinds.ts';
import { requireMemberName } from '../../../src/domain/common/ids.ts';
import {
  decideNotifications,
  REFRESH_GRACE_MS,
  type WatchConditions,
  type WatchNotification,
} from '../../../src/domain/watch/decide.ts';
import type { Assessment, Alert } from '../../../src/domain/watch/assessment.ts';
import { INITIAL_WATCH_STATE, shouldPersistState, type WatchState } from '../../../src/domain/watch/watch-state.ts';
import { parseWatchState, serializeWatchState } from '../../../src/app/watch/stored-state.ts';
import { aFinding } from '../../support/finding.ts';

const MINUTE = 60_000;
const UNMUTED: WatchConditions = { isMuted: false, awaitsRun: false, isMitigated: false };
const M1 = requireMemberName('m1');
const M2 = requireMemberName('m2');
const M3 = requireMemberName('m3');

function buildAlert(kind: FindingKind, ...names: readonly string[]): Alert {
  const members = names.map(requireMemberName);
  return {
    key: `${kind}@${names.join(',')}`,
    kind,
    severity: 'critical',
    members,
    finding: aFinding(kind, 'critical', ...names),
  };
}

function assessment(at: number, parts: Partial<Assessment> = {}): Assessment {
  return { at, out: [], warnings: [], rolling: null, remediation: [], complete: true, anyServes: true, ...parts };
}

interface ReplayResult {
  readonly state: WatchState;
  readonly words: readonly WatchNotification[];
}

function runProbes(
  assessments: readonly Assessment[],
  context: WatchConditions = UNMUTED,
  from: WatchState = INITIAL_WATCH_STATE,
): ReplayResult {
  let state = from;
  const notifications: WatchNotification[] = [];
  for (const item of assessments) {
    const decision = decideNotifications(state, item, context);
    state = parseWatchState(serializeWatchState(decision.state));
    notifications.push(...decision.notifications);
  }
  return { state, words: notifications };
}

const DOWN = { out: [buildAlert('mixed-binaries', 'm1')], anyServes: true };

describe('a problem', () => {
  test('triggers an early second probe, and is then reported with the time range in which it began', () => {
    const good = decideNotifications(INITIAL_WATCH_STATE, assessment(0), UNMUTED);
    const first = decideNotifications(good.state, assessment(MINUTE, DOWN), UNMUTED);
    expect(first.notifications).toEqual([]);
    expect(first.again).toBe(true);
    const second = decideNotifications(first.state, assessment(MINUTE + 15_000, DOWN), UNMUTED);
    expect(second.notifications).toMatchObject([{ kind: 'trouble', lastGood: 0, badSince: MINUTE, stuck: null }]);
    expect(second.again).toBe(false);
  });

  test('is counted as a flap and not reported if the second probe is healthy', () => {
    const { state, words } = runProbes([
      assessment(0),
      assessment(1, DOWN),
      assessment(2),
      assessment(3, DOWN),
      assessment(4),
    ]);
    expect(words).toEqual([]);
    expect(state.flaps).toBe(2);
  });

  test('is confirmed by a different finding on the same member, because a crash loop produces varying findings', () => {
    const { words } = runProbes([assessment(1, { out: [buildAlert('daemon-down', 'm1')] }), assessment(2, DOWN)]);
    expect(words).toHaveLength(1);
  });

  test('is not confirmed by a problem on another member', () => {
    const { words } = runProbes([assessment(1, { out: [buildAlert('daemon-down', 'm2')] }), assessment(2, DOWN)]);
    expect(words).toEqual([]);
  });

  test('is reported again only for new findings, once they are confirmed', () => {
    const more = { out: [...DOWN.out, buildAlert('quorum-lost', 'm2', 'm3')] };
    const { words } = runProbes([
      assessment(1, DOWN),
      assessment(2, DOWN),
      assessment(3, more),
      assessment(4, more),
      assessment(5, more),
    ]);
    expect(
      words.map((notification) =>
        notification.kind === 'trouble' ? notification.alerts.map(({ kind }) => kind) : notification.kind,
      ),
    ).toEqual([['mixed-binaries'], ['quorum-lost']]);
  });

  test('is over after two complete probes no longer see it', () => {
    const { state, words } = runProbes([
      assessment(1, DOWN),
      assessment(2, DOWN),
      assessment(3, { complete: false }),
      assessment(4),
      assessment(5, { complete: false }),
      assessment(6),
    ]);
    expect(words.slice(1)).toEqual([{ kind: 'over', badSince: 1, goodSince: 4 }]);
    expect(state.sentAlerts).toEqual([]);
  });

  test('is reported during a run, but not over before the run has ended', () => {
    const probes = [assessment(1, DOWN), assessment(2, DOWN), assessment(3), assessment(4)];
    const { state, words } = runProbes(probes, { ...UNMUTED, awaitsRun: true });
    expect(words).toMatchObject([{ kind: 'trouble' }]);
    expect(runProbes([assessment(5), assessment(6)], UNMUTED, state).words).toMatchObject([{ kind: 'over' }]);
  });

  test('is not reported while muted, and is reported after unmuting if it persists', () => {
    const { state, words } = runProbes([assessment(1, DOWN), assessment(2, DOWN), assessment(3, DOWN)], {
      ...UNMUTED,
      isMuted: true,
    });
    expect(words).toEqual([]);
    expect(decideNotifications(state, assessment(4, DOWN), UNMUTED).notifications).toMatchObject([
      { kind: 'trouble', badSince: 1 },
    ]);
  });

  test('that a run mitigated is over after two probes, even if no alert was sent', () => {
    const { words } = runProbes([assessment(1), assessment(2)], { ...UNMUTED, isMitigated: true });
    expect(words).toEqual([{ kind: 'over', badSince: null, goodSince: 1 }]);
  });
});

describe('a rolling refresh', () => {
  const rolling = {
    out: [buildAlert('upgrade-waiting', 'm2', 'm3')],
    rolling: { waiting: [M2, M3], waitingFor: [M1] },
  };

  test('is tolerated for the grace period, then reported with the waiting members and the duration', () => {
    const minutes = Array.from({ length: 15 }, (_, index) => assessment(index * MINUTE, index === 0 ? {} : rolling));
    const { words } = runProbes(minutes);
    expect(words).toHaveLength(1);
    expect(words[0]).toMatchObject({
      kind: 'trouble',
      lastGood: 0,
      badSince: MINUTE,
      stuck: { waiting: ['m2', 'm3'], waitingFor: ['m1'], forMs: REFRESH_GRACE_MS },
    });
  });

  test('is not reported if it finishes within the grace period', () => {
    const { words, state } = runProbes([
      assessment(0),
      assessment(MINUTE, rolling),
      assessment(5 * MINUTE, rolling),
      assessment(6 * MINUTE),
    ]);
    expect(words).toEqual([]);
    expect(state).toMatchObject({ aheadSince: null, flaps: 0, badSince: null });
  });

  test('gives no grace period to a member that is older than its recorded version', () => {
    const { words } = runProbes([assessment(1, rolling), assessment(2, DOWN), assessment(3, DOWN)]);
    expect(words).toHaveLength(1);
  });
});

describe('warnings', () => {
  const notHeld = { warnings: [buildAlert('auto-refresh-not-held', 'm1')] };

  test('are sent once, on the second probe, and not again if they return within a day', () => {
    const { words } = runProbes([
      assessment(0, notHeld),
      assessment(1, notHeld),
      assessment(2, notHeld),
      assessment(3),
      assessment(4, notHeld),
      assessment(5, notHeld),
    ]);
    expect(words).toMatchObject([{ kind: 'warning' }]);
  });

  test('are sent again if they return after a day', () => {
    const day = 86_400_000;
    const { words } = runProbes([
      assessment(0, notHeld),
      assessment(1, notHeld),
      assessment(2),
      assessment(day + 2),
      assessment(day + 3, notHeld),
      assessment(day + 4, notHeld),
    ]);
    expect(words).toHaveLength(2);
  });

  test('are deferred while there is a problem', () => {
    const both = { ...DOWN, ...notHeld };
    const { words } = runProbes([assessment(0, both), assessment(1, both), assessment(2, both)]);
    expect(words.map(({ kind }) => kind)).toEqual(['trouble']);
  });
});

test('resets unreadable state, and does not save state if only the last probe time or the incomplete probe count changed', () => {
  expect(parseWatchState('{"told": 3, "suspicion": []')).toEqual(INITIAL_WATCH_STATE);
  expect(parseWatchState('[]')).toEqual(INITIAL_WATCH_STATE);
  expect(shouldPersistState(INITIAL_WATCH_STATE, { ...INITIAL_WATCH_STATE, lastGood: 5, incompleteProbes: 2 })).toBe(
    false,
  );
  expect(shouldPersistState(INITIAL_WATCH_STATE, { ...INITIAL_WATCH_STATE, flaps: 1 })).toBe(true);
});

const anyAlert = fc.constantFrom(
  buildAlert('mixed-binaries', 'm1'),
  buildAlert('daemon-down', 'm2'),
  buildAlert('stale-counter', 'm1', 'm2', 'm3'),
  buildAlert('quorum-lost'),
);
const anyProbe = fc.record({
  out: fc.uniqueArray(anyAlert, { maxLength: 3, selector: ({ key }) => key }),
  warnings: fc.uniqueArray(fc.constantFrom(buildAlert('disk-low', 'm1'), buildAlert('clock-skew', 'm3')), {
    maxLength: 2,
    selector: ({ key }) => key,
  }),
  complete: fc.boolean(),
  isRolling: fc.boolean(),
  isMuted: fc.constantFrom(false, false, false, true),
  awaitsRun: fc.constantFrom(false, false, false, true),
  isMitigated: fc.boolean(),
  afterMs: fc.integer({ min: 1, max: 20 * MINUTE }),
});
const anySequence = fc.array(anyProbe, { maxLength: 40 });

interface ReplayStep {
  readonly seen: Assessment;
  readonly around: WatchConditions;
  readonly words: readonly WatchNotification[];
}

type ProbeSequence = typeof anySequence extends fc.Arbitrary<infer T> ? T : never;

function forAnySequence(property: (sequence: ProbeSequence) => void): void {
  fc.assert(fc.property(anySequence, property), { numRuns: 300 });
}

function replay(sequence: ProbeSequence): readonly ReplayStep[] {
  let state = INITIAL_WATCH_STATE;
  let at = 0;
  return sequence.map(({ isRolling, isMuted, awaitsRun, isMitigated, afterMs, ...parts }) => {
    at += afterMs;
    const assessed = assessment(at, { ...parts, rolling: isRolling ? { waiting: [M3], waitingFor: [M1] } : null });
    const context = { isMuted, awaitsRun, isMitigated };
    const decision = decideNotifications(state, assessed, context);
    state = parseWatchState(serializeWatchState(decision.state));
    return { seen: assessed, around: context, words: decision.notifications };
  });
}

describe('for any sequence of probes, monitoring', () => {
  test('sends nothing while muted', () => {
    forAnySequence((sequence) => {
      for (const { around, words } of replay(sequence)) if (around.isMuted) expect(words).toEqual([]);
    });
  });

  test('reports only what the current probe sees, and a recovery only if the probe is complete', () => {
    forAnySequence((sequence) => {
      for (const { seen, words } of replay(sequence)) {
        for (const notification of words) {
          if (notification.kind === 'trouble')
            for (const item of notification.alerts) expect(seen.out).toContainEqual(item);
          if (notification.kind === 'warning')
            for (const item of notification.warnings) expect(seen.warnings).toContainEqual(item);
          if (notification.kind === 'over') expect(seen).toMatchObject({ complete: true, out: [], rolling: null });
        }
      }
    });
  });

  test('does not report a problem twice without a recovery in between', () => {
    forAnySequence((sequence) => {
      const reported = new Set<string>();
      for (const notification of replay(sequence).flatMap(({ words }) => words)) {
        if (notification.kind === 'over') reported.clear();
        if (notification.kind !== 'trouble') continue;
        for (const { key } of notification.alerts) expect(reported).not.toContain(key);
        for (const { key } of notification.alerts) reported.add(key);
      }
    });
  });

  test('does not report a problem that only one probe saw', () => {
    forAnySequence((sequence) => {
      const steps = replay(sequence);
      for (const [index, { seen, words }] of steps.entries()) {
        for (const notification of words) {
          if (notification.kind !== 'trouble') continue;
          expect(steps.slice(0, index).some((earlier) => isSameProblem(earlier, seen))).toBe(true);
          expect(notification.badSince).toBeLessThan(seen.at);
        }
      }
    });
  });
});

function isSameProblem(earlier: ReplayStep, now: Assessment): boolean {
  if (earlier.seen.rolling !== null) return true;
  return earlier.seen.out.some((before) =>
    now.out.some(({ key, members }) => key === before.key || members.some((name) => before.members.includes(name))),
  );
}
