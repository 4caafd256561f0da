/** Holds the exact tables of a Markdown report to the bars of its SVG chart. Times are in seconds. */
import { parseRange } from './report-rules.ts';
import { readTable } from './summary-rules.ts';

/** A bar is at least this wide, and its ends are rounded. */
const SLACK_PX = 2.5;
const DAY_S = 86_400;

interface Lane {
  readonly title: string;
  /** The lengths of its solid bars, and of all its bars. */
  readonly certainS: number;
  readonly possibleS: number;
  readonly slackS: number;
}

export function listChartErrors(report: string, svg: string): readonly string[] {
  const lanes = readLanes(svg);
  const isComplete = !/The table has more instances|did less harm are not shown|at the left edge/.test(svg);
  const instances = readTable(report, '| Instance |').flatMap(([names, effect, length]) => {
    const [name] = names.split(', ');
    const verb = effect.toLowerCase().replace(/^(?:was|were) /, '');
    const drawn = lanes.filter(({ title }) => title.endsWith(verb));
    const own = drawn.filter(({ title }) => title.split(/,? /).includes(name));
    if (own.length > 0) return own.flatMap((lane) => compare(lane, parseRange(length), length));
    const isSummedUp = drawn.some(({ title }) => title.includes(' more instances '));
    return isSummedUp || !isComplete ? [] : `the chart lacks "${name}: ${effect}"`;
  });
  const problems = readTable(report, '| Problem |');
  const undrawn = problems.filter(([title]) => !lanes.some((lane) => title.startsWith(lane.title.replace(/…$/, ''))));
  return [...instances, ...(isComplete ? undrawn.map(([title]) => `the chart lacks "${title}"`) : [])];
}

/** The instances of one lane can differ by the minute to which the report rounds. */
function compare(
  { title, certainS, possibleS, slackS }: Lane,
  [least, most]: readonly number[],
  text: string,
): readonly string[] {
  const toleranceS = slackS + (title.includes(' and ') ? 60 : 1);
  const isTrue = /^while/.test(text) || (certainS <= most + toleranceS && possibleS >= least - toleranceS);
  return isTrue
    ? []
    : [`the chart has ${Math.round(certainS)} to ${Math.round(possibleS)} s for "${title}", not "${text}"`];
}

function readLanes(svg: string): readonly Lane[] {
  const secondsPerPx = readScale(svg);
  const pattern = /<g><title>([^<]*)<\/title><g class="lt-(?:bad|faint)"><g opacity="0.4">(.*?)<\/g>(.*?)<\/g>/g;
  return [...svg.matchAll(pattern)].map(([, title, possible, certain]) => ({
    title: title.replaceAll('&#39;', "'").replaceAll('&quot;', '"'),
    certainS: measureBars(certain) * secondsPerPx,
    possibleS: measureBars(possible + certain) * secondsPerPx,
    slackS: certain.split('<rect').length * SLACK_PX * secondsPerPx,
  }));
}

function readScale(svg: string): number {
  const ticks = [...svg.matchAll(/class="lt-s-grid"\/><text x="([\d.]+)"[^>]*>(\d\d):(\d\d)(?::(\d\d))?</g)];
  const [first, second] = ticks.map(([, x, hours, minutes, seconds = '0']) => ({
    x: Number(x),
    atS: Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds),
  }));
  return ((second.atS - first.atS + DAY_S) % DAY_S) / (second.x - first.x);
}

/** Overlapping bars count once. */
function measureBars(rects: string): number {
  const bars = [...rects.matchAll(/x="([\d.]+)" y="\d+" width="([\d.]+)"/g)]
    .map(([, x, width]) => [Number(x), Number(x) + Number(width)])
    .toSorted(([a], [b]) => a - b);
  let [total, reached] = [0, 0];
  for (const [from, to] of bars) {
    total += Math.max(0, to - Math.max(from, reached));
    reached = Math.max(reached, to);
  }
  return total;
}
