/**
 * Tests edge cases of daemon phase detection: partly known restart counters, log lines without timestamps, and time
 * boundaries.
 */
import { expect, test } from 'vitest';
import { getDaemonPhase } from '../../../../src/domain/diagnosis/facts/daemon-phase.ts';
import type { LogFact, MemberFacts, UnitFacts } from '../../../../src/domain/observation/observation.ts';
import type { DaemonState } from '../../../support/observation/observation-spec.ts';
import { logLine, NOW, buildObservation } from '../../../support/observation/observation.ts';

interface FactOverrides {
  readonly unit?: Partial<UnitFacts>;
  readonly log?: readonly LogFact[];
  readonly facts?: Partial<MemberFacts>;
}

function facts(daemon: DaemonState, { unit = {}, log = [], facts: more = {} }: FactOverrides = {}): MemberFacts {
  const defaults = buildObservation({ members: [{ name: 'm1', daemon }] }).members[0]!.facts!;
  return { ...defaults, unit: { ...defaults.unit!, ...unit }, log, ...more };
}

const behind = (ago: number): LogFact => logLine('behind_fatal', 'fatal', 'version is behind', ago);
const leader = (ago: number): LogFact => logLine('no_leader', 'blocked', 'no known leader', ago);

test.each(['auto-restart', 'auto-restart-queued'])('treats the unit substate %s as a crash loop', (subState) => {
  expect(getDaemonPhase(facts('waiting', { unit: { subState } }), NOW)).toBe('crash-looping');
});

test.each([
  ['reload', 120_000, 'unknown'],
  ['reload', 900, 'crash-looping'],
  ['', 120_000, 'crash-looping'],
])('a third restart in a minute with the state file "%s" and a process of %i ms is %s', (stateFile, ageMs, phase) => {
  const process = { ...facts('waiting').process, ageMs };
  const unit = { restarts: 0, restartsLater: 1 };
  const log = [4_000, 2_000].map((ago) => logLine('systemd_restart', 'info', 'Scheduled restart job', ago));
  expect(getDaemonPhase(facts('waiting', { unit, log, facts: { stateFile, process } }), NOW)).toBe(phase);
});

test.each([
  ['', 1, 'unknown'],
  ['', 2, 'crash-looping'],
  ['crashed', 1, 'crash-looping'],
])('a reloading unit with the state file "%s" and %i restarts during the probe is %s', (stateFile, count, phase) => {
  const unit = { activeState: 'reloading', subState: 'reload', restarts: 4, restartsLater: 4 + count };
  expect(getDaemonPhase(facts('waiting', { unit, facts: { stateFile, process: null } }), NOW)).toBe(phase);
});

test.each([
  [[], 'unknown'],
  [[600_000, 100], 'unknown'],
  [[3_000, 100], 'crash-looping'],
])('without a process after a reload, and with restarts %j ms ago, the phase is %s', (ages, phase) => {
  const unit = { activeState: 'activating', subState: 'auto-restart', restarts: 4, restartsLater: 5 };
  const log = ages.map((ago) => logLine('systemd_restart', 'info', 'Scheduled restart job', ago));
  const overrides = { unit, log, facts: { stateFile: 'reload', process: null } };
  expect(getDaemonPhase(facts('waiting', overrides), NOW)).toBe(phase);
});

test.each<readonly [number | null, number | null, string]>([
  [3, 4, 'crash-looping'],
  [3, 3, 'unknown'],
  [4, 3, 'unknown'],
  [null, 4, 'unknown'],
  [3, null, 'unknown'],
  [0, 0, 'waiting'],
  [null, null, 'waiting'],
])(
  'classifies a non-ready daemon with no log lines and restart counts %j then %j as %s',
  (restarts, restartsLater, phase) => {
    expect(getDaemonPhase(facts('waiting', { unit: { restarts, restartsLater } }), NOW)).toBe(phase);
  },
);

test('treats a recent fatal line after a restart as a crash loop, even if the counter was read only once', () => {
  const log = [behind(5_000)];
  expect(getDaemonPhase(facts('waiting', { unit: { restarts: 3, restartsLater: null }, log }), NOW)).toBe(
    'crash-looping',
  );
  expect(getDaemonPhase(facts('waiting', { unit: { restarts: 0, restartsLater: 0 }, log }), NOW)).toBe('waiting');
  expect(getDaemonPhase(facts('waiting', { unit: { restarts: null, restartsLater: null }, log }), NOW)).toBe('unknown');
});

test('ignores an hour-old fatal line, even if the daemon has restarted', () => {
  const unit = { restarts: 3, restartsLater: 3 };
  const log = [behind(3_600_000), logLine('ahead_wait_old', 'blocked', 'waits', 3_500_000)];
  expect(getDaemonPhase(facts('waiting', { unit, log }), NOW)).toBe('waiting');
  expect(getDaemonPhase(facts('waiting', { unit, log: log.slice(0, 1) }), NOW)).toBe('unknown');
});

test.each([
  [60_000, 'crash-looping'],
  [60_001, 'waiting'],
])('classifies a daemon that is searching for a leader %i ms after a failure as %s', (ago, phase) => {
  const unit = { restarts: 3, restartsLater: 3 };
  expect(getDaemonPhase(facts('waiting', { unit, log: [behind(ago), leader(1_000)] }), NOW)).toBe(phase);
});

test('still reports a crash loop if the daemon has not searched for a leader since the failure', () => {
  const unit = { restarts: 3, restartsLater: 3 };
  expect(getDaemonPhase(facts('waiting', { unit, log: [behind(90_000)] }), NOW)).toBe('crash-looping');
  expect(getDaemonPhase(facts('waiting', { unit, log: [leader(95_000), behind(90_000)] }), NOW)).toBe('crash-looping');
  const versions = logLine('ahead_wait_old', 'blocked', 'waits', 95_000);
  expect(getDaemonPhase(facts('waiting', { unit, log: [versions, behind(90_000)] }), NOW)).toBe('crash-looping');
});

test("treats a leader search as waiting if the current time or the failure's timestamp is unknown", () => {
  const unit = { restarts: 3, restartsLater: 3 };
  const log = [behind(5_000), leader(1_000)];
  expect(getDaemonPhase(facts('waiting', { unit, log }))).toBe('waiting');
  expect(getDaemonPhase(facts('waiting', { unit, log: [{ ...behind(5_000), at: null }, leader(1_000)] }), NOW)).toBe(
    'waiting',
  );
});

test("reports a deactivating unit as unknown, regardless of the daemon's state", () => {
  const unit = { activeState: 'deactivating' };
  expect(getDaemonPhase(facts('waiting', { unit }), NOW)).toBe('unknown');
  expect(getDaemonPhase(facts('waiting', { unit, facts: { stateFile: 'crashed' } }), NOW)).toBe('unknown');
});

test.each(['failed', 'inactive'])('treats a unit that is %s as stopped unless an LXD process exists', (activeState) => {
  const process = { pid: 7, exe: null, extensions: null };
  expect(getDaemonPhase(facts('stopped', { unit: { activeState } }), NOW)).toBe('stopped');
  expect(getDaemonPhase(facts('stopped', { unit: { activeState }, facts: { process } }), NOW)).toBe('unknown');
});

test('classifies a non-ready daemon without unit facts as waiting, or as crash-looping if the state file says crashed', () => {
  const unknown = { unit: null } as const;
  expect(getDaemonPhase(facts('waiting', { facts: unknown }), NOW)).toBe('waiting');
  expect(getDaemonPhase(facts('waiting', { facts: { ...unknown, stateFile: 'crashed' } }), NOW)).toBe('crash-looping');
  expect(getDaemonPhase(facts('waiting', { facts: { ...unknown, ready: 'no-answer' } }), NOW)).toBe('unknown');
});
