/**
 * The built command line as a child process: commands on standard input, one JSON line per message back. Every line is held
 * against the contract as it is read, so that no test has to.
 */
import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn, type StdioOptions } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { z } from 'zod';
import { type DATA_SCHEMA, LINE_SCHEMA } from '../../contract/data-schema.ts';
import { PROGRAMS } from '../../matrix/build.ts';
import type { HoldPoint } from '../../matrix/child.ts';
import { CLI } from '../../support/build.ts';

type Line = z.infer<typeof LINE_SCHEMA>;
export type Data = z.infer<typeof DATA_SCHEMA>;
export type DataOf<K extends Data['kind']> = Extract<Data, { kind: K }>;

export interface ConsoleOptions {
  readonly config: string;
  readonly data: string;
  readonly as: string;
  /** Standard input; empty reconciles and ends. */
  readonly commands: readonly string[];
}

export interface ConsoleEnd {
  /** Null when a signal ended it. */
  readonly code: number | null;
  readonly lines: readonly Line[];
  readonly stderr: string;
}

interface RunningConsole {
  readonly child: ChildProcess;
  readonly ended: Promise<ConsoleEnd>;
}

export interface HeldConsole extends RunningConsole {
  continueTo(point: HoldPoint): Promise<void>;
  /** Lets it run to its end. */
  release(): Promise<ConsoleEnd>;
  kill(): Promise<ConsoleEnd>;
}

const RUNNING = new Set<ChildProcess>();
const DESCRIBED_MESSAGES = 5;

/** Run it to its end. */
export function runConsole(options: ConsoleOptions): Promise<ConsoleEnd> {
  return startConsole(options).ended;
}

/**
 * Runs it until the engine reaches a failpoint, and holds it there. A fault that is injected meanwhile meets the run at the same place
 * on every machine. Rejects if the process ends before.
 */
export async function holdConsole(options: ConsoleOptions, point: HoldPoint): Promise<HeldConsole> {
  const running = startConsole(options, [PROGRAMS.child, 'hold', JSON.stringify(point)]);
  const { child, ended } = running;
  const reached = async (wanted: HoldPoint): Promise<void> => {
    const end = await Promise.race([once(child, 'message').then(() => null), ended]);
    if (end !== null) throw new Error(`Lockstep ended before ${JSON.stringify(wanted)}: ${describeEnd(end)}`);
  };
  await reached(point);
  return {
    ...running,
    continueTo(next) {
      child.send({ next });
      return reached(next);
    },
    release() {
      child.send({ next: null });
      return ended;
    },
    kill() {
      child.kill('SIGKILL');
      return ended;
    },
  };
}

/** Ends the processes that a failed test left running. */
export async function killConsoles(): Promise<void> {
  const closed = [...RUNNING].map((child) => once(child, 'close'));
  for (const child of RUNNING) child.kill('SIGKILL');
  await Promise.all(closed);
}

function startConsole(
  { config, data, as, commands }: ConsoleOptions,
  program: readonly string[] = [CLI, 'console'],
): RunningConsole {
  const args = [...program, '--json', '--config', config, '--data', data, '--as', as];
  const stdio: StdioOptions = ['pipe', 'pipe', 'pipe', program[0] === CLI ? 'ignore' : 'ipc'];
  const child = spawn(process.execPath, args, { stdio }) as ChildProcessWithoutNullStreams;
  RUNNING.add(child);
  const lines: Line[] = [];
  let stderr = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  child.stdin.on('error', () => undefined); // it may be gone before it has read everything
  child.stdin.end(commands.map((command) => `${command}\n`).join(''));
  const ended = new Promise<ConsoleEnd>((resolve, reject) => {
    createInterface({ input: child.stdout }).on('line', (text) => {
      try {
        lines.push(LINE_SCHEMA.parse(JSON.parse(text)));
      } catch (error) {
        reject(new Error(`not a line of the contract: ${text}`, { cause: error }));
      }
    });
    child.on('error', reject);
    child.on('close', (code) => {
      RUNNING.delete(child);
      resolve({ code, lines, stderr });
    });
  });
  ended.catch(() => undefined);
  return { child, ended };
}

/** Every `data` of one kind, in the order of its lines. */
export function dataOf<K extends Data['kind']>(end: ConsoleEnd, kind: K): readonly DataOf<K>[] {
  return end.lines.flatMap(({ data }) => (isKind(data, kind) ? [data] : []));
}

/** The last `data` of that kind; throws with everything that was said when there is none. */
export function lastOf<K extends Data['kind']>(end: ConsoleEnd, kind: K): DataOf<K> {
  const found = dataOf(end, kind).at(-1);
  if (found === undefined) throw new Error(`nothing of kind ${kind} was said: ${describeEnd(end)}`);
  return found;
}

/** For a failed assertion: the exit code, the final state of the last few messages, and the end of standard error. */
export function describeEnd({ code, lines, stderr }: ConsoleEnd): string {
  const messages = [...new Map(lines.map((line) => [line.id, line])).values()].filter(({ data }) => data !== null);
  return [
    `exit code ${code}`,
    ...messages.slice(-DESCRIBED_MESSAGES).map(({ message, data }) => `${message.summary} ${detailsOf(data)}`),
    ...stderr
      .split('\n')
      .filter((line) => line !== '')
      .slice(-4),
  ].join('\n');
}

function detailsOf(data: Data | null): string {
  if (data?.kind === 'refusal') return data.reasons.map(({ code, text }) => `[${code}] ${text}`).join(' ');
  if (data?.kind === 'status') return data.findings.map(({ kind, title }) => `[${kind}] ${title}`).join(' ');
  return data?.kind === 'run' ? `[${data.state}]` : '';
}

/** The last card of a run, as JSON text. */
export function cardOf(end: ConsoleEnd): string {
  return JSON.stringify(end.lines.findLast((line) => line.data?.kind === 'run')?.message ?? null);
}

function isKind<K extends Data['kind']>(data: Data | null, kind: K): data is DataOf<K> {
  return data?.kind === kind;
}
