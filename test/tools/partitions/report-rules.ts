/** Holds the Markdown reports of incidents to what was measured on the members. Times are in seconds. */
import { hasTables, listSummaryErrors, readImpact, readTable } from './summary-rules.ts';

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
/** A summary rounds to the minute. */
const ROUNDING_S = 30;
/** It says "about" only for a range that reaches no further than this from its middle. */
const MAX_ERROR_S = 70;

/** A length of time that a report states. */
interface Claim {
  readonly text: string;
  readonly range: Range;
}

export function listReportErrors(reports: readonly string[], measured: Measured): readonly string[] {
  const readRows = (header: string) => reports.flatMap((report) => readTable(report, header));
  const members = Object.keys(measured.gapsS);
  const listExactClaims = (member: string) =>
    readRows('| Member |').flatMap(([name, text]) => (name === member ? { text, range: parseRange(text) } : []));
  return [
    ...members.flatMap((member) => checkMember(member, listExactClaims(member), measured)),
    ...readRows('| Instance |').flatMap(([names, effect, text]) =>
      checkInstances(names.split(', '), { text: `${effect}: ${text}`, range: parseRange(text) }, measured),
    ),
    // Lockstep 0.6.0 and earlier have no rounded summary.
    ...(reports.some((report) => report.startsWith('# Post-incident report')) ? [] : checkSummaries(reports, measured)),
    ...readRows('| Problem |').flatMap(([title, , , , endedBy]) =>
      /\(run /.test(endedBy) && !measured.restartable.some((member) => title.includes(member))
        ? `a run is credited with "${title}"`
        : [],
    ),
  ];
}

function checkSummaries(reports: readonly string[], measured: Measured): readonly string[] {
  return [
    ...Object.keys(measured.gapsS).flatMap((member) => {
      const claims = reports.map((report) => readMemberClaim(report, member));
      return checkMember(member, claims, measured);
    }),
    ...reports.flatMap((report) => checkApi(report, measured)),
    ...reports.flatMap((report) => checkSummaryInstances(report, measured)),
    ...reports.filter(hasTables).flatMap(listSummaryErrors),
  ];
}

function readApiClaim(report: string): Claim | undefined {
  const text = readImpact(report).find((sentence) =>
    /^The cluster API was|^Lockstep could not reach any/.test(sentence),
  );
  const exact = /^- All observed members were .* for (.*?)\./m.exec(report)?.[1] ?? '';
  return text === undefined ? undefined : parseRounded(text, exact);
}

/** A member that the summary does not name was out for as long as the API, or not at all. */
function readMemberClaim(report: string, member: string): Claim {
  const sentences = readImpact(report).filter((sentence) =>
    / (?:was|were) (?:unreachable|out of|running)/.test(sentence),
  );
  const own = sentences.find((sentence) => listNames(sentence).includes(member));
  const exact = readTable(report, '| Member |').find(([name]) => name === member)?.[1] ?? '';
  if (own !== undefined) return parseRounded(own, exact);
  if (sentences.some((sentence) => /\d more /.test(sentence)) || /list more members|^Downtime is unknown/m.test(report))
    return { text: 'not listed', range: [0, Infinity] };
  const api = readApiClaim(report);
  if (api === undefined) return { text: 'not in the summary', range: [0, 0] };
  // The member's own range is within the rounding of the API's, or rounds to the same figure.
  const [least, most] = parseRounded(api.text, exact).range;
  return {
    text: api.text,
    range: [
      api.text.includes('observed members') ? 0 : Math.min(least, api.range[0] - ROUNDING_S),
      Math.max(most, api.range[1] + ROUNDING_S),
    ],
  };
}

/** The API was down for no longer than any member. */
function checkApi(report: string, measured: Measured): readonly string[] {
  const api = readApiClaim(report);
  if (api === undefined || api.text.includes('observed members')) return [];
  const atLeast: Claim = { text: api.text, range: [api.range[0], Infinity] };
  return Object.keys(measured.gapsS).flatMap((member) => checkMember(member, [atLeast], measured));
}

function checkSummaryInstances(report: string, measured: Measured): readonly string[] {
  const rows = readTable(report, '| Instance |');
  const tabled = readTable(report, '| Instances |').map(
    ([names, effect, length]) => `${names} ${effect.toLowerCase()} for ${length}.`,
  );
  return [...readImpact(report), ...tabled]
    .filter((sentence) => /^(?!The cluster API).* (?:(?:was|were) down for|kept running)/.test(sentence))
    .flatMap((sentence) =>
      listNames(sentence).flatMap((name) => {
        const row = rows.find(([names, effect]) => names.split(', ').includes(name) && /^W\w+ down/.test(effect));
        return checkInstances([name], parseRounded(sentence, row?.[2] ?? ''), measured);
      }),
    );
}

/** Returns the names with which a sentence begins. */
function listNames(sentence: string): readonly string[] {
  return sentence
    .split(/ (?:was|were|kept) /)[0]
    .split(/, | and /)
    .filter((name) => !name.includes(' '));
}

/**
 * Returns what a sentence of the summary allows. "About" allows for the rounding, and for the uncertainty that the exact
 * range in the details admits.
 */
function parseRounded(text: string, exact: string): Claim {
  const length = / for (.*)\.$/.exec(text)?.[1] ?? 'an unknown time';
  if (length === 'less than a minute') return { text, range: [0, 60] };
  const [, from, to] = /^about (\d+) to (\d+) min$/.exec(length) ?? [];
  if (to !== undefined) return { text, range: [Number(from) * 60 - ROUNDING_S, Number(to) * 60 + ROUNDING_S] };
  const range = parseRange(length.replace(/^between (.*) and /, '$1 to '));
  if (!length.startsWith('about')) return { text, range };
  const [least, most] = parseRange(exact);
  // From an hour on, the exact range is cut to minutes too.
  const errorS = ROUNDING_S + Math.min(MAX_ERROR_S, (most - least) / 2 + (most < 3600 ? 0 : ROUNDING_S));
  return { text, range: [range[0] - errorS, range[1] + errorS] };
}

function checkMember(
  member: string,
  claims: readonly Claim[],
  { gapsS, respitesS, noticeS }: Measured,
): readonly string[] {
  const texts = claims.map(({ text }) => text);
  const [least, most] = [0, 1].map((bound) => sum(claims.map(({ range }) => range[bound])));
  const gaps = gapsS[member];
  const isTrue =
    least <= sum(gaps) + (respitesS?.[member] ?? 0) + SLACK_S &&
    most >= sum(gaps.filter((gap) => gap > noticeS).map((gap) => gap - SLACK_S));
  return isTrue
    ? []
    : [`${member} took no write for ${gaps.map(Math.round).join(' + ')} s, not "${texts.join(' + ')}"`];
}

function checkInstances(names: readonly string[], { text, range }: Claim, measured: Measured): readonly string[] {
  const [least, most] = range;
  return names.flatMap((name) => {
    const [from, to] = measured.findDowntimeS(name);
    const isContained = to > 0 && least <= to + SLACK_S && most >= from - SLACK_S;
    const isTrue = /\b(?:was|were) down/i.test(text) ? isContained : !/kept running/i.test(text) || from === 0;
    return isTrue ? [] : `${name} was down for ${Math.round(from)} to ${Math.round(to)} s, not "${text}"`;
  });
}

/** Parses `20 to 40 s`, `50 s to 1 min 5 s`, `at least 1 min` and `at most 20 s`. */
export function parseRange(text: string): Range {
  const [from, to = from] = text.replace(/^(\d+) to (\d+) (\w+)$/, '$1 $3 to $2 $3').split(' to ');
  const toSeconds = (part: string): number =>
    sum([...part.matchAll(/(\d+) (ms|s|min|h)\b/g)].map(([, count, unit]) => Number(count) * UNITS_S[unit]));
  return [text.startsWith('at most') ? 0 : toSeconds(from), /at least|unknown/.test(text) ? Infinity : toSeconds(to)];
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
