import { expect, test } from 'vitest';
import { FAILED_FOR_SKEW } from '../../../src/domain/finding/problem-traits.ts';
import { EMPTY_INCIDENT_RECORD } from '../../../src/domain/incident/incident-record.ts';
import { listProblemRows } from '../../../src/domain/incident/problem-rows.ts';
import { explains, withoutSuperseded, withoutSymptoms } from '../../../src/domain/problems/symptoms.ts';
import { MINUTE_MS } from '../../../src/domain/time/units.ts';

function parse(key: string, isAlert = true) {
  const [kind, member = null] = key.split('@');
  return { kind, member, isAlert };
}

test.each([
  ['daemon-down@m2', 'quorum-lost', true],
  ['stale-counter@m1', 'quorum-lost', true],
  ['peer-unreachable@m3', 'database-silent@m3', true],
  ['quorum-lost', 'heartbeat-stale@m1', true],
  ['daemon-down@m2', 'probe-incomplete@m2', true],
  ['daemon-down@m2', 'database-silent@m3', false],
  ['pool-unavailable@m2', 'quorum-lost', false],
  ['certificate-expired', 'quorum-lost', false],
  ['quorum-lost', 'probe-incomplete@m2', false],
  ['quorum-lost', 'daemon-down@m2', false],
  ['database-silent@m1', 'quorum-lost', false],
])('whether %s explains %s: %s', (cause, symptom, expected) => {
  expect(explains(parse(cause), parse(symptom))).toBe(expected);
});

test('a warning explains nothing', () => {
  expect(explains(parse('disk-low@m2', false), parse('quorum-lost'))).toBe(false);
});

test('a problem that is out of sight explains only a symptom that is out of sight too', () => {
  const cut = { ...parse('peer-unreachable@m2'), lastSeenAt: 1 };
  expect(withoutSymptoms([cut, { ...parse('quorum-lost'), lastSeenAt: null }])).toHaveLength(2);
  expect(withoutSymptoms([cut, { ...parse('quorum-lost'), lastSeenAt: 1 }])).toEqual([cut]);
});

test('a cut that one probe saw does not stand for the lost quorum that hid it', () => {
  const end = { at: 2 * MINUTE_MS, lastSeenAt: 0, reason: 'cleared' };
  const problems = [{ ...aProblem('peer-unreachable@m2', 0, 2), end }, aProblem('quorum-lost', 0, 1)];
  expect(listProblemRows({ ...EMPTY_INCIDENT_RECORD, problems }, [], 20 * MINUTE_MS)).toHaveLength(2);
});

test.each([
  ['crash-loop-other-cause@m3', 'daemon-down@m3', false],
  ['crash-loop-other-cause@m3', 'daemon-down@m2', true],
  ['crash-loop-other-cause@m3', 'member-unreachable@m3', true],
  ['pool-unavailable@m3', 'daemon-down@m3', true],
])('whether an unseen %s is shown beside %s: %s', (unseen, seen, isShown) => {
  const earlier = { ...parse(unseen), lastSeenAt: 1 };
  expect(withoutSuperseded([parse(seen), earlier]).includes(earlier)).toBe(isShown);
});

function aProblem(key: string, fromMin: number, toMin: number) {
  const [from, at] = [fromMin * MINUTE_MS, toMin * MINUTE_MS];
  const end = { at, lastSeenAt: at, reason: 'cleared' };
  return { ...parse(key), subject: null, wasAlert: true, from, end, title: key, titledAt: from };
}

test.each([
  ['within its cause', [[0, 10]], [1, 10], false],
  ['shortly before and after it', [[1, 9]], [0, 10], false],
  [
    'through two causes in a row',
    [
      [0, 5],
      [6, 10],
    ],
    [0, 10],
    false,
  ],
  ['long before its cause', [[5, 10]], [0, 10], true],
  ['long after its cause', [[0, 5]], [0, 10], true],
  [
    'long between two causes',
    [
      [0, 2],
      [8, 10],
    ],
    [0, 10],
    true,
  ],
])('whether a symptom %s has a row', (_, causes, [from, to], hasRow) => {
  const problems = [
    ...causes.map(([start, end]) => aProblem('peer-unreachable@m3', start, end)),
    aProblem('quorum-lost', from, to),
  ];

  const rows = listProblemRows({ ...EMPTY_INCIDENT_RECORD, problems }, [], 20 * MINUTE_MS);

  expect(rows.some(({ kind }) => kind === 'quorum-lost')).toBe(hasRow);
});

test.each([
  ['daemon-down@m3', false],
  ['pool-unavailable@m3', true],
  ['stale-counter@m3', true],
])('whether a short %s that follows another problem has a row: %s', (key, hasRow) => {
  const problems = [aProblem('member-unreachable@m3', 0, 1), aProblem(key, 1, 1.5)];
  const rows = listProblemRows({ ...EMPTY_INCIDENT_RECORD, problems }, [], 20 * MINUTE_MS);
  expect(rows.some(({ title }) => title === key)).toBe(hasRow);
});

test('two short cuts of one member are two rows', () => {
  const problems = [aProblem('peer-unreachable@m2', 0, 0.2), aProblem('peer-unreachable@m2', 0.6, 0.8)];
  expect(listProblemRows({ ...EMPTY_INCIDENT_RECORD, problems }, [], 20 * MINUTE_MS)).toHaveLength(2);
});

test('version skew explains a unit that it has made fail, and no other', () => {
  const unit = parse('unit-failed-or-disabled@m3');
  expect(explains(parse('mixed-binaries@m3'), { ...unit, subject: FAILED_FOR_SKEW })).toBe(true);
  expect(explains(parse('mixed-binaries@m3'), { ...unit, subject: null })).toBe(false);
});

test.each([
  ['daemon-stopping@m2', 0.5, false],
  ['mixed-binaries@m2', 0.5, false],
  ['daemon-stopping@m2', 5, true],
  ['daemon-stopping@m1', 0.5, true],
  ['pool-unavailable@m2', 0.5, true],
])('whether %s has a row if skew on m2 follows it after %d min: %s', (key, minutes, hasRow) => {
  const problems = [aProblem(key, 0, minutes), aProblem('stale-counter@m2', minutes, 15)];
  const rows = listProblemRows({ ...EMPTY_INCIDENT_RECORD, problems }, [], 20 * MINUTE_MS);
  expect(rows.map(({ title }) => title)).toEqual([...(hasRow ? [key] : []), 'stale-counter@m2']);
});
