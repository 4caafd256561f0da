/** Statistics for benchmarks, which report medians and ratios instead of single measurements. */
import { availableParallelism, loadavg } from 'node:os';

export interface Contestant {
  readonly name: string;
  readonly run: () => Promise<unknown>;
  /** Runs before each `run`, and is not timed. */
  readonly prepare?: () => Promise<unknown>;
  /** Runs after each `run`, and is not timed. */
  readonly cleanUp?: () => Promise<void>;
}

/**
 * Runs every contestant once per round, one at a time, so that changes in machine speed affect all of them. Each round
 * starts with the next contestant. An additional first round fills the caches and is not counted. Returns a lookup of
 * each contestant's times.
 */
export async function measureInTurns(
  contestants: readonly Contestant[],
  rounds: number,
  now: () => number = () => performance.now(),
): Promise<(contestant: Contestant) => Series> {
  const times = new Map<Contestant, number[]>(contestants.map((contestant) => [contestant, []]));
  for (let round = 0; round <= rounds; round += 1) {
    const first = round % contestants.length;
    for (const contestant of [...contestants.slice(first), ...contestants.slice(0, first)]) {
      await contestant.prepare?.();
      const from = now();
      await contestant.run();
      if (round > 0) times.get(contestant)?.push(now() - from);
      await contestant.cleanUp?.();
    }
  }
  return (contestant) => ({ name: contestant.name, ms: times.get(contestant) ?? [] });
}

export interface Ratio {
  readonly text: string;
  readonly met: boolean;
}

/** Prints one comparison with the current load average. Returns true if every ratio is within its limit. */
export function printComparison(title: string, series: readonly Series[], ratios: readonly Ratio[]): boolean {
  const load = `load average ${loadavg()[0]?.toFixed(2)} on ${availableParallelism()} cores`;
  const lines = [`${title} (${load})`, ...series.map(formatSeries), ...ratios.map(({ text }) => text)];
  process.stdout.write(`\n${lines.join('\n  ')}\n`);
  return ratios.every(({ met }) => met);
}

export function median(values: readonly number[]): number {
  if (values.length === 0) throw new Error('no values');
  const sorted = [...values].sort((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  const upper = sorted[middle] ?? 0;
  return sorted.length % 2 === 1 ? upper : (upper + (sorted[middle - 1] ?? 0)) / 2;
}

export interface Series {
  readonly name: string;
  readonly ms: readonly number[];
}

export function formatSeries(series: Series): string {
  const ms = (value: number): string => `${value.toFixed(0)} ms`.padStart(8);
  return `${series.name.padEnd(44)} median ${ms(median(series.ms))}   min ${ms(Math.min(...series.ms))}   max ${ms(Math.max(...series.ms))}`;
}

/**
 * Formats the ratio of two medians from the same run, such as `A / B ratio 0.41 (at most 0.50)`, and appends OVER if it
 * exceeds the limit. With a null limit, only the ratio is shown.
 */
export function formatRatio(name: string, a: Series, b: Series, limit: number | null): Ratio {
  const ratio = median(a.ms) / median(b.ms);
  const met = limit === null || ratio <= limit;
  const limitText = limit === null ? '' : ` (at most ${limit.toFixed(2)})${met ? '' : '   OVER'}`;
  return { text: `${name.padEnd(44)} ratio ${ratio.toFixed(2)}${limitText}`, met };
}
