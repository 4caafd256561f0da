/** Prints the measurements by target, the worst first. */
import { needsService } from '../../../../src/messages/cli/manual.ts';
import type { Outcome, Usage } from './interfaces.ts';
import { getCommandName, type Interface, type Line, VERSION } from './lines.ts';

export interface Sample extends Outcome {
  readonly line: Line;
  readonly via: Interface;
  readonly size: string;
  readonly wallMs: number;
  readonly service?: Usage;
  /** The slowest acknowledgment of another user's button in Slack and in Discord. */
  readonly ackMs?: readonly number[];
}

interface Target {
  readonly title: string;
  readonly limit: number | null;
  /** Returns undefined if the target is not about this sample. `at` finds the same line and interface at another size. */
  readonly measure: (sample: Sample, at: (size: string) => Sample | undefined) => number | undefined;
}

/** Shorter times count as this, because one garbage collection would double them. */
const MIN_CPU_MS = 30;

export function sumCpuMs({ own, service }: Sample): number {
  return (own?.cpuMs ?? 0) + (service?.cpuMs ?? 0);
}

function compare(sample: Sample, base: Sample | undefined): number | undefined {
  // The time of a repetition includes the work for the buttons.
  if (base === undefined || sample.ackMs !== undefined) return undefined;
  return sumCpuMs(sample) / Math.max(MIN_CPU_MS, sumCpuMs(base));
}

function isLight({ line }: Sample): boolean {
  const name = getCommandName(line);
  return ['--help', 'help', '__complete'].includes(name) || (needsService(name) && line.only === undefined);
}

function listTargets(versionMs: number | undefined): readonly Target[] {
  return [
    { title: 'Stall of the service, in ms', limit: 200, measure: ({ service }) => service?.stallMs },
    {
      title: "Acknowledgment of another user's button during the slowest commands, in ms",
      limit: 1000,
      measure: ({ ackMs }) => ackMs && Math.max(...ackMs),
    },
    {
      title: 'The present or a fixed period: CPU time with 100 times the history / usual',
      limit: 1.5,
      measure: (one, at) => (one.size === 'history-100' && !one.line.readsAll ? compare(one, at('usual')) : undefined),
    },
    {
      title: 'The whole history: CPU time with 100 times / with 10 times the history',
      limit: 12,
      measure: (one, at) =>
        one.size === 'history-100' && one.line.readsAll ? compare(one, at('history-10')) : undefined,
    },
    {
      title: 'Memory of a full export, in MB',
      limit: 250,
      measure: ({ line, own }) =>
        line.readsAll && (line.input ?? line.text).startsWith('timeline') ? own?.mb : undefined,
    },
    {
      title: 'Help, Tab and calls to the service: CPU time of the command / lockstep --version',
      limit: 4,
      measure: (one) =>
        one.size === 'usual' && isLight(one) ? versionMs && one.own && one.own.cpuMs / versionMs : undefined,
    },
    ...['instances', 'clusters'].map(
      (dimension): Target => ({
        title: `CPU time with 100 times the ${dimension} / usual`,
        limit: null,
        measure: (one, at) => (one.size === `${dimension}-100` ? compare(one, at('usual')) : undefined),
      }),
    ),
  ];
}

function formatRow(figures: readonly (string | undefined)[], size: string, via: string, text: string): string {
  return `${figures.map((figure = '') => figure.padStart(8)).join('')}  ${size.padEnd(15)}${via.padEnd(15)}${text}`;
}

function formatSample(value: number, sample: Sample): string {
  const { wallMs, own, service, size, via, line, ackMs } = sample;
  const figures = [wallMs, sumCpuMs(sample), service?.stallMs, own?.mb, service?.mb].map((one) => one?.toFixed(0));
  const acks = ackMs === undefined ? '' : ` (Slack, Discord: ${ackMs.map(Math.round).join(', ')} ms)`;
  return formatRow([value.toFixed(value < 100 ? 1 : 0), ...figures], size, via, line.text + acks);
}

/** Returns true if no command has failed and every target is met. */
export function printTable(samples: readonly Sample[], rows: number): boolean {
  const timed = samples.filter(({ failure }) => failure === null);
  const failed = samples.filter(({ failure }) => failure !== null);
  let isMet = failed.length === 0;
  for (const { size, via, line, failure } of failed)
    console.log(`FAILED ${size}, ${via}, ${line.text}: ${failure.replaceAll(/\s+/g, ' ').slice(0, 200)}`);
  for (const { title, limit, measure } of listTargets(timed.find(({ line }) => line === VERSION)?.own.cpuMs)) {
    const measured = timed.flatMap((sample) => {
      const others = timed.filter(({ line, via, ackMs }) => line === sample.line && via === sample.via && !ackMs);
      const value = measure(sample, (size) => others.find((other) => other.size === size));
      return value === undefined ? [] : [{ value, sample }];
    });
    if (measured.length === 0) continue;
    const over = measured.filter(({ value }) => value > (limit ?? Infinity)).length;
    isMet &&= over === 0;
    console.log(`\n${title}${limit === null ? '' : ` (at most ${limit}): ${over} of ${measured.length} over`}`);
    console.log(
      formatRow(['value', 'wall ms', 'CPU ms', 'stall', 'own MB', 'svc +MB'], 'size', 'interface', 'command'),
    );
    for (const { value, sample } of measured.toSorted((a, b) => b.value - a.value).slice(0, rows))
      console.log(formatSample(value, sample));
  }
  return isMet;
}
