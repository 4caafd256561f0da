/** Holds the Markdown reports of incidents to what was measured on the members. Times are in seconds. */

export interface Measured {
  /** For each member, the times in which it took no write. */
  readonly gapsS: Readonly<Record<string, readonly number[]>>;
  /** For each member, the time in which it worked between two gaps and two probes, which no report can know. */
  readonly respitesS?: Readonly<Record<string, number>>;
  /** A gap of this length must be in a report. Shorter ones can fall between two probes. */
  readonly noticeS: number;
  /** Returns the bounds for the time in which the instance had no process. */
  readonly findDowntimeS: (instance: string) => Range;
  /** The members with a fault that a restart of LXD can end. */
  readonly restartable: readonly string[];
}

type Range = readonly [least: number, most: number];

/** A write takes up to 3 s to fail, and the next follows a second later. */
const SLACK_S = 5;
const UNITS_S = { ms: 0.001, s: 1, min: 60, h: 3600 };

export function listReportErrors(reports: readonly string[], measured: Measured): readonly string[] {
  const readRows = (header: string) => reports.flatMap((report) => readTable(report, header));
  return [
    ...Object.keys(measured.gapsS).flatMap((member) => checkMember(member, readRows('| Member |'), measured)),
    ...readRows('| Instance |').flatMap((row) => checkInstances(row, measured)),
    ...readRows('| Problem |').flatMap(([title, , , , endedBy]) =>
      /\(run /.test(endedBy) && !measured.restartable.some((member) => title.includes(member))
        ? `a run is credited with "${title}"`
        : [],
    ),
  ];
}

function checkMember(
  member: string,
  rows: readonly string[][],
  { gapsS, respitesS, noticeS }: Measured,
): readonly string[] {
  const texts = rows.filter(([name]) => name === member).map(([, downtime]) => downtime);
  const [least, most] = [0, 1].map((bound) => sum(texts.map((text) => parseRange(text)[bound])));
  const gaps = gapsS[member];
  const isTrue =
    least <= sum(gaps) + (respitesS?.[member] ?? 0) + SLACK_S &&
    most >= sum(gaps.filter((gap) => gap > noticeS).map((gap) => gap - SLACK_S));
  return isTrue
    ? []
    : [`${member} took no write for ${gaps.map(Math.round).join(' + ')} s, not "${texts.join(' + ')}"`];
}

function checkInstances([names, effect, duration]: readonly string[], measured: Measured): readonly string[] {
  const [least, most] = parseRange(duration);
  return names.split(', ').flatMap((name) => {
    const [from, to] = measured.findDowntimeS(name);
    const isContained = to > 0 && least <= to + SLACK_S && most >= from - SLACK_S;
    const isTrue = /^(?:Was|Were) down/.test(effect) ? isContained : !effect.startsWith('Kept running') || from === 0;
    return isTrue
      ? []
      : `${name} was down for ${Math.round(from)} to ${Math.round(to)} s, not "${effect}: ${duration}"`;
  });
}

function readTable(report: string, header: string): readonly string[][] {
  const table = report.split('\n\n').find((block) => block.startsWith(header)) ?? '';
  const rows = table.replaceAll('\\', '').split('\n').slice(2);
  return rows.map((row) => row.slice(2, -2).split(' | '));
}

/** Parses `20 to 40 s`, `50 s to 1 min 5 s`, `at least 1 min` and `at most 20 s`. */
function parseRange(text: string): Range {
  const [from, to = from] = text.replace(/^(\d+) to (\d+) (\w+)$/, '$1 $3 to $2 $3').split(' to ');
  const toSeconds = (part: string): number =>
    sum([...part.matchAll(/(\d+) (ms|s|min|h)\b/g)].map(([, count, unit]) => Number(count) * UNITS_S[unit]));
  return [text.startsWith('at most') ? 0 : toSeconds(from), /at least|unknown/.test(text) ? Infinity : toSeconds(to)];
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
