/**
 * Runs the built CLI as a child process, with commands on standard input and one JSON line per message on standard
 * output. Every line is validated against the JSON schema as it is read.
 */
import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn, type StdioOptions } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { z } from 'zod';
import { openDatabase } from '../../../src/adapters/sqlite/driver.ts';
import type { Plan } from '../../../src/domain/plan/plan.ts';
import type { DATA_SCHEMA } from '../../../src/json/data.ts';
import { LINE_SCHEMA } from '../../../src/json/documents.ts';
import { PROGRAMS } from '../../tools/matrix/build.ts';
import type { HoldPoint } from '../../tools/matrix/child.ts';
import { CLI } from '../runner/build.ts';
import { asLogin } from '../system/login.ts';

type Line = z.infer<typeof LINE_SCHEMA>;
export type Data = z.infer<typeof DATA_SCHEMA>;
export type DataOf<K extends Data['kind']> = Extract<Data, { kind: K }>;

export interface ConsoleOptions {
  readonly config: string;
  readonly data: string;
  /** The login. */
  readonly as: string;
  /**
   * Commands for standard input. With an empty list, the console only recovers interrupted runs and exits. At
   * `/as NAME`, the console exits, and that login opens another.
   */
  readonly commands: readonly string[];
}

export interface ConsoleResult {
  /** The exit code, or null if a signal terminated the process. */
  readonly code: number | null;
  readonly lines: readonly Line[];
  readonly stderr: string;
}

interface RunningConsole {
  readonly child: ChildProcess;
  readonly ended: Promise<ConsoleResult>;
}

export interface HeldConsole extends RunningConsole {
  continueTo(point: HoldPoint): Promise<void>;
  /** Releases the process and waits for it to exit. */
  release(): Promise<ConsoleResult>;
  kill(): Promise<ConsoleResult>;
}

const RUNNING = new Set<ChildProcess>();
const DESCRIBED_MESSAGES = 5;
const LONGEST_STEP_MS = 3_600_000;

/** Runs the console until it exits. */
export async function runConsole(options: ConsoleOptions): Promise<ConsoleResult> {
  return (await startLastConsole(options)).ended;
}

/** Runs the console of each login in turn. The result of the last one includes the output of all. */
async function startLastConsole(options: ConsoleOptions, program?: readonly string[]): Promise<RunningConsole> {
  const { commands } = options;
  const at = commands.findIndex((command) => command.startsWith('/as '));
  if (at === -1) return startConsole(options, program);
  const next = { ...options, as: commands[at]?.slice('/as '.length) ?? '', commands: commands.slice(at + 1) };
  if (at === 0) return startLastConsole(next, program);
  const first = await startConsole({ ...options, commands: commands.slice(0, at) }).ended;
  const { child, ended } = await startLastConsole(next, program);
  const joined = ended.then(({ code, lines, stderr }) => ({
    code: first.code === 0 ? code : first.code,
    lines: [...first.lines, ...lines],
    stderr: first.stderr + stderr,
  }));
  joined.catch(() => undefined);
  return { child, ended: joined };
}

/**
 * Runs the console until the engine reaches a failpoint, and holds it there. A fault that is injected during the hold
 * hits the run at the same point on every machine. Rejects if the process exits first.
 */
export async function holdConsole(options: ConsoleOptions, point: HoldPoint): Promise<HeldConsole> {
  const running = await startLastConsole(options, [PROGRAMS.child, 'hold', JSON.stringify(point)]);
  const { child, ended } = running;
  const reached = async (wanted: HoldPoint): Promise<void> => {
    const end = await Promise.race([once(child, 'message').then(() => null), ended]);
    if (end !== null)
      throw new Error(
        `Lockstep exited before ${JSON.stringify(wanted)}: ${formatConsoleResult(end)}\n${getRunCardJson(end)}`,
      );
  };
  let heldAt = point;
  await reached(point);
  return {
    ...running,
    continueTo(next) {
      heldAt = next;
      child.send({ next });
      return reached(next);
    },
    release() {
      child.send({ next: null });
      return ended;
    },
    async kill() {
      child.kill('SIGKILL');
      const end = await ended;
      if (heldAt.failpoint === 'after-intent') expireUnsentSteps(options.data);
      return end;
    },
  };
}

/**
 * The next process cannot know that these steps were never sent, and would wait until they have timed out. Backdating
 * them skips that wait. `npm run matrix` and the engine's tests cover the wait itself.
 */
function expireUnsentSteps(data: string): void {
  const database = openDatabase(join(data, 'lockstep.db'), { timeout: 5000 });
  const backdate = database.prepare(`UPDATE step SET started_at = started_at - ? WHERE id = ? AND state = 'started'`);
  const { plan } = database.prepare('SELECT plan FROM run ORDER BY ordinal DESC LIMIT 1').get() as { plan: string };
  const changes = (JSON.parse(plan) as Plan).stages
    .flatMap(({ steps }) => steps)
    .filter(({ effect }) => effect !== 'read');
  for (const id of new Set(changes.map((step) => step.id))) backdate.run(LONGEST_STEP_MS, id);
  database.close();
}

/** Kills the processes that a failed test left running. */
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
  const env = { ...process.env, ...asLogin(as) };
  const child = spawn(process.execPath, args, { stdio, env }) as ChildProcessWithoutNullStreams;
  RUNNING.add(child);
  const lines: Line[] = [];
  let stderr = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  child.stdin.on('error', () => undefined); // the process may exit before it has read all input
  child.stdin.end(commands.map((command) => `${command}\n`).join(''));
  const ended = new Promise<ConsoleResult>((resolve, reject) => {
    createInterface({ input: child.stdout }).on('line', (text) => {
      transcribe(text);
      try {
        lines.push(LINE_SCHEMA.parse(JSON.parse(text)));
      } catch (error) {
        reject(new Error(`output line does not match the JSON schema: ${text}`, { cause: error }));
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

/** Returns every `data` payload of this kind, in output order. */
export function listData<K extends Data['kind']>(end: ConsoleResult, kind: K): readonly DataOf<K>[] {
  return end.lines.flatMap(({ data }) => (isKind(data, kind) ? [data] : []));
}

/** Returns the last `data` payload of this kind. If there is none, throws an error that summarizes the output. */
export function requireLastData<K extends Data['kind']>(end: ConsoleResult, kind: K): DataOf<K> {
  const found = listData(end, kind).at(-1);
  if (found === undefined) throw new Error(`no output of kind ${kind}: ${formatConsoleResult(end)}`);
  return found;
}

/**
 * Summarizes a process for an assertion message: its exit code, the final state of its last few messages, and the end
 * of standard error.
 */
export function formatConsoleResult({ code, lines, stderr }: ConsoleResult): string {
  const messages = [...new Map(lines.map((line) => [line.id, line])).values()].filter(({ data }) => data !== null);
  return [
    `exit code ${code}`,
    ...messages.slice(-DESCRIBED_MESSAGES).map(({ message, data }) => `${message.summary} ${formatDetails(data)}`),
    ...stderr
      .split('\n')
      .filter((line) => line !== '')
      .slice(-4),
  ].join('\n');
}

function formatDetails(data: Data | null): string {
  if (data?.kind === 'refusal') return data.reasons.map(({ code, text }) => `[${code}] ${text}`).join(' ');
  if (data?.kind === 'status') return data.findings.map(({ kind, title }) => `[${kind}] ${title}`).join(' ');
  return data?.kind === 'run' ? `[${data.state}]` : '';
}

/** Returns the command for the approval that the plan's card shows. */
export function findApproval(planned: ConsoleResult): string {
  return extractApproval(
    requireLastData(planned, 'plan').run,
    JSON.stringify(planned.lines.map(({ message }) => message)),
  );
}

/** `card` is a message as JSON text. */
export function extractApproval(run: string, card: string): string {
  return new RegExp(`approve ${run}[\\w ,-]*`).exec(card)?.[0] ?? 'approve';
}

/** LOCKSTEP_LAB_TRANSCRIPT names a file that receives every line that a console prints. */
export function transcribe(text: string): void {
  const transcript = process.env['LOCKSTEP_LAB_TRANSCRIPT'];
  if (transcript !== undefined) appendFileSync(transcript, `${new Date().toISOString()} ${text}\n`);
}

/** Returns the run's last card as JSON text. */
export function getRunCardJson(end: ConsoleResult): string {
  return JSON.stringify(end.lines.findLast((line) => line.data?.kind === 'run')?.message ?? null);
}

function isKind<K extends Data['kind']>(data: Data | null, kind: K): data is DataOf<K> {
  return data?.kind === kind;
}
