/** The rules for reports find a summary that is wrong, although the folded part is right. */
import { expect, test } from 'vitest';
import { listChartErrors } from './chart-rules.ts';
import { listReportErrors } from './report-rules.ts';

const REPORT = `# prod: m2 is down (about 4 min)

23 Nov 2026, 04:07 to 04:11 UTC · Severity: major · Incident i000005

## Impact

db2 was down for about 4 min. m2 was unreachable for about 4 min. Monitoring saw no outage of the cluster API.

## Instances

| Instances | Effect | For how long | Risk to their data |
|---|---|---|---|
| db2 | Was down | about 4 min | Unknown |

## Events

| Time | Event |
|---|---|
| 04:07 to 04:11 | m2 is down |

## Still open

| What | State |
|---|---|
| m3 is evacuated | Still open when the incident was resolved |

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
  ['unreachable for about 4 min', 'unreachable for about 2 to 3 min', /^m2 took no write/],
  ['unreachable for about 4 min', 'unreachable for at least 5 min', /^m2 took no write/],
  ['unreachable for about 4 min', 'unreachable for between 1 min and 3 min', /^m2 took no write/],
  ['unreachable for about 4 min', 'unreachable for less than a minute', /^m2 took no write/],
  ['m2 was unreachable for about 4 min. ', '', /not in the summary/],
  ['Monitoring saw no outage of the cluster API', 'The cluster API was down for at least 2 min', /^m1 took no write/],
  ['was down for about 4 min', 'was down for about 3 min', /^db2 was down/],
  ['was down for about 4 min', 'kept running but could not be managed', /^db2 was down/],
  ['| about 4 min |', '| about 6 min |', /^db2 was down/],
  ['| Was down | about', '| Kept running but could not be managed | about', /^db2 was down/],
  ['cluster API.', 'cluster API. db2 was down for about 4 min.', /said twice/],
  ['Still open when the incident was resolved', 'Not fixed yet', /contradicts/],
  ['| 04:07 to 04:11 |', '| since 04:07 |', /contradicts/],
  ['## Still open', '## Left', /lacks a section/],
] as const)('"%s" must not become "%s"', ([right, wrong, error]) => {
  expect(listReportErrors([REPORT.replace(right, wrong)], MEASURED)).toContainEqual(expect.stringMatching(error));
});

/** A minute is 100 pixels wide. */
function drawChart(title: string, widthPx: number): string {
  const ticks = ['04:07', '04:08'].map(
    (time, at) => `<path class="lt-s-grid"/><text x="${at * 100}" y="1">${time}</text>`,
  );
  const bar = `<g class="lt-bad"><g opacity="0.4"></g><rect x="0" y="1" width="${widthPx}"/></g>`;
  return `${ticks.join('')}<g><title>${title}</title>${bar}</g>`;
}

test.for([
  ['db2 was down', 400, []],
  ['db2 was down', 300, [expect.stringMatching(/^the chart has 180 to 180 s/)]],
  ['db2 was down', 500, [expect.stringMatching(/^the chart has 300 to 300 s/)]],
  ['db2 kept running but could not be managed', 400, ['the chart lacks "db2: Was down"']],
] as const)('a chart with "%s" over %i pixels has the errors %j', ([title, widthPx, errors]) => {
  expect(listChartErrors(REPORT, drawChart(title, widthPx))).toEqual(errors);
});
