import { describe, expect, test } from 'vitest';
import { getDaemonPhase } from '../../../../src/domain/diagnosis/facts/daemon-phase.ts';
import type { LogFact, MemberFacts, UnitFacts } from '../../../../src/domain/observation/observation.ts';
import type { DaemonState } from '../../../support/observation/observation-spec.ts';
import { logLine, NOW, buildObservation } from '../../../support/observation/observation.ts';

function facts(daemon: DaemonState, override: Partial<MemberFacts> = {}): MemberFacts {
  return buildObservation({ members: [{ name: 'm1', daemon, facts: override }] }).members[0]!.facts!;
}

function unit(override: Partial<UnitFacts>): UnitFacts {
  return { ...facts('serving').unit!, ...override };
}

const BEHIND: LogFact = logLine('behind_fatal', 'fatal', "this node's version is behind, please upgrade");
const WAIT: LogFact = logLine('ahead_wait_old', 'blocked', 'Wait for other cluster nodes', 2_000);
const LEADER: LogFact = logLine('no_leader', 'blocked', 'no known leader');

describe('daemon phase', () => {
  test.each([
    ['serving', 'serving'],
    ['waiting', 'waiting'],
    ['crash-looping', 'crash-looping'],
    ['stopped', 'stopped'],
    ['failed', 'stopped'],
  ] as const)('classifies a member that is %s as %s', (daemon, phase) => {
    expect(getDaemonPhase(facts(daemon), NOW)).toBe(phase);
  });

  test('detects a crash loop from a rising restart counter, even if the unit is active and the socket returns 503', () => {
    const memberFacts = facts('waiting', { unit: unit({ restarts: 7, restartsLater: 8 }), log: [] });
    expect(getDaemonPhase(memberFacts, NOW)).toBe('crash-looping');
  });

  test('detects a crash loop from a fatal newest line when the restart counter is unchanged', () => {
    const memberFacts = facts('waiting', { unit: unit({ restarts: 25, restartsLater: 25 }), log: [BEHIND] });
    expect(getDaemonPhase(memberFacts, NOW)).toBe('crash-looping');
  });

  test('treats a daemon as waiting if it logs a wait after an earlier failure', () => {
    const memberFacts = facts('waiting', { unit: unit({ restarts: 25, restartsLater: 25 }), log: [BEHIND, WAIT] });
    expect(getDaemonPhase(memberFacts, NOW)).toBe('waiting');
  });

  test.each([
    [5_000, 'crash-looping'],
    [120_000, 'waiting'],
  ] as const)(
    'allows for the leader search in every crash loop cycle: %i ms after the failure the phase is %s',
    (ago, phase) => {
      const log = [
        { ...BEHIND, at: NOW - ago },
        { ...LEADER, at: NOW - ago + 1_000 },
      ];
      const memberFacts = facts('waiting', { unit: unit({ restarts: 25, restartsLater: 25 }), log });
      expect(getDaemonPhase(memberFacts, NOW)).toBe(phase);
    },
  );

  test('does not treat a starting daemon as crash-looping because of an hour-old fatal line', () => {
    const old = { ...BEHIND, at: NOW - 3_600_000 };
    const memberFacts = facts('waiting', { unit: unit({ restarts: 0, restartsLater: 0 }), log: [old] });
    expect(getDaemonPhase(memberFacts, NOW)).toBe('waiting');
  });

  test('is unknown for a non-ready daemon that has restarted and logged nothing', () => {
    const memberFacts = facts('waiting', { unit: unit({ restarts: 3, restartsLater: 3 }), log: [] });
    expect(getDaemonPhase(memberFacts, NOW)).toBe('unknown');
  });

  test('detects a crash loop when systemd is waiting to restart the unit', () => {
    const memberFacts = facts('stopped', { unit: unit({ activeState: 'activating', subState: 'auto-restart' }) });
    expect(getDaemonPhase(memberFacts, NOW)).toBe('crash-looping');
  });

  test('detects a crash loop when the state file says crashed while the unit is active', () => {
    const memberFacts = facts('waiting', { stateFile: 'crashed', ready: 'no-answer', log: [] });
    expect(getDaemonPhase(memberFacts, NOW)).toBe('crash-looping');
  });

  test('is unknown if a process exists although the unit is inactive', () => {
    const memberFacts = facts('stopped', { process: { pid: 7, exe: null, extensions: null } });
    expect(getDaemonPhase(memberFacts, NOW)).toBe('unknown');
  });

  test('is unknown while the unit is deactivating', () => {
    expect(getDaemonPhase(facts('stopped', { unit: unit({ activeState: 'deactivating' }) }), NOW)).toBe('unknown');
  });

  test('relies on the socket response if there are no unit facts', () => {
    expect(getDaemonPhase(facts('serving', { unit: null }), NOW)).toBe('serving');
    expect(getDaemonPhase(facts('waiting', { unit: null }), NOW)).toBe('waiting');
    expect(getDaemonPhase(facts('stopped', { unit: null }), NOW)).toBe('unknown');
  });

  test('is unknown for a stable daemon that does not respond', () => {
    expect(getDaemonPhase(facts('waiting', { ready: 'no-answer', log: [] }), NOW)).toBe('unknown');
  });
});
