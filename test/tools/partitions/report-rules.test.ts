/** The rules for reports find a summary that is wrong, although the folded part is right. */
import { expect, test } from 'vitest';
import { listReportErrors } from './report-rules.ts';

const REPORT = `# prod: m2 is down (about 4 min)

23 Nov 2026, 04:07 to 04:11 UTC · Severity: major · Incident i000005

## Impact

db2 was down for about 4 min. m2 was unreachable for about 4 min. Monitoring saw no outage of the cluster API.

## What happened

- **04:07** m2 is down.

## Fix

- m2 came back at 04:11.

<details>

| Instance | Effect | Duration |
|---|---|---|
| db2 | Was down | 3 min 50 s to 4 min 10 s |

| Member | Downtime | State history |
|---|---:|---|
| m2 | 3 min 50 s to 4 min 10 s | unreachable |
`;

const MEASURED = {
  gapsS: { m1: [], m2: [240] },
  noticeS: 45,
  findDowntimeS: () => [240, 240] as const,
  restartable: [],
};

test('a true report passes', () => {
  expect(listReportErrors([REPORT], MEASURED)).toEqual([]);
});

test.for([
  ['unreachable for about 4 min', 'unreachable for about 5 min', /^m2 took no write/],
  ['unreachable for about 4 min', 'unreachable for about 3 min', /^m2 took no write/],
  ['unreachable for about 4 min', 'unreachable for at least 5 min', /^m2 took no write/],
  ['unreachable for about 4 min', 'unreachable for between 1 min and 3 min', /^m2 took no write/],
  ['unreachable for about 4 min', 'unreachable for less than a minute', /^m2 took no write/],
  ['m2 was unreachable for about 4 min. ', '', /not in the summary/],
  ['Monitoring saw no outage of the cluster API', 'The cluster API was down for at least 2 min', /^m1 took no write/],
  ['was down for about 4 min', 'was down for about 3 min', /^db2 was down/],
  ['was down for about 4 min', 'kept running but could not be managed', /^db2 was down/],
  ['m2 is down.', 'm2 is down.\n- **04:09** m2 is down.', /said twice/],
  ['at 04:11.', 'at 04:11.\n- The problem is not fixed yet.', /contradicts/],
  ['cluster API.', 'cluster API. m2 had not been seen back in service when the incident was resolved.', /contradicts/],
  [
    'm2 came back at 04:11.',
    'That fixed the problem. The problem was accepted at 04:11, and not fixed.',
    /contradicts/,
  ],
  ['## Fix', '## Repair', /lacks a section/],
] as const)('"%s" must not become "%s"', ([right, wrong, error]) => {
  expect(listReportErrors([REPORT.replace(right, wrong)], MEASURED)).toContainEqual(expect.stringMatching(error));
});
