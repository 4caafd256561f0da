/** Which of an incident's problems get a row, and which run is credited with their end. */
import { expect, test } from 'vitest';
import { EMPTY_INCIDENT_RECORD } from '../../src/domain/incident/incident-record.ts';
import { listProblemRows } from '../../src/domain/incident/problem-rows.ts';

/** Times are in seconds. */
function aProblem(kind: string, member: string, [from, lastSeenAt, at]: readonly number[]) {
  const end = { lastSeenAt: lastSeenAt * 1000, at: at * 1000, reason: 'cleared' };
  return { kind, member, subject: null, wasAlert: true, title: kind, titledAt: from * 1000, from: from * 1000, end };
}

const RECOVERY = {
  endedAt: 1_000_000,
  steps: [{ id: '2-write-patch', member: 'm1', state: 'done', note: null, startedAt: 970_000, endedAt: 971_000 }],
};

const listRows = (...problems) =>
  listProblemRows({ ...EMPTY_INCIDENT_RECORD, problems }, [RECOVERY], 2_000_000).map(({ kind, run }) => [kind, run]);

test('a run that brings a member back is credited with the other states of its daemon, but not with its host', () => {
  expect(
    listRows(
      aProblem('outage', 'm2', [0, 960, 1000]),
      aProblem('refresh-in-progress', 'm2', [0, 960, 1000]),
      aProblem('space-low', 'm2', [1, 960, 1000]),
    ),
  ).toEqual([
    ['refresh-in-progress', RECOVERY],
    ['space-low', null],
  ]);
});

test.for([
  ['mixed-binaries', 200, false],
  ['mixed-binaries', 600, true],
  ['daemon-down', 30, false],
  ['daemon-down', 200, true],
] as const)('%s for %i s before version skew has a row: %s', ([kind, seconds, hasRow]) => {
  const rows = listRows(
    aProblem(kind, 'm2', [900 - seconds, 900, 1000]),
    aProblem('stale-counter', 'm2', [950, 960, 1000]),
  );
  expect(rows.map(([name]) => name)).toEqual([...(hasRow ? [kind] : []), 'stale-counter']);
});
