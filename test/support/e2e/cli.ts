/** Runs the built CLI as a child process and captures its output and exit code. */
import { spawn, type ChildProcess } from 'node:child_process';
import type { JsonOutput } from '../../../src/json/data.ts';
import { LINE_SCHEMA } from '../../../src/json/documents.ts';
import type { Line } from '../../app/world.ts';
import { ROOT, CLI } from '../runner/build.ts';

export interface ProcessResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunningProcess {
  readonly child: ChildProcess;
  readonly ended: Promise<ProcessResult>;
  /** Resolves once standard output matches the pattern. */
  printed(pattern: RegExp): Promise<void>;
}

/** Starts the CLI. `program` replaces the built CLI as the script that Node.js runs. */
export function launch(
  args: readonly string[],
  input: string | null,
  program: readonly string[] = [CLI],
  variables: NodeJS.ProcessEnv = {},
): RunningProcess {
  const env = { ...buildEnvironment(), ...variables };
  const child = spawn(process.execPath, [...program, ...args], { stdio: 'pipe', cwd: ROOT, env });
  let stdout = '';
  let stderr = '';
  const watchers = new Set<() => void>();
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    stdout += chunk;
    for (const watch of watchers) watch();
  });
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => (stderr += chunk));
  const exited = new Promise<ProcessResult>((resolve) => {
    child.on('close', (code) => resolve({ code, stdout, stderr }));
  });
  if (input !== null) child.stdin.end(input);
  return {
    child,
    ended: exited,
    printed: (pattern) =>
      new Promise((resolve, reject) => {
        const watch = (): void => {
          if (pattern.test(stdout)) resolve();
        };
        watchers.add(watch);
        watch();
        void exited.then(() =>
          reject(new Error(`process exited without printing ${String(pattern)}:\n${stdout}\n${stderr}`)),
        );
      }),
  };
}

export function run(args: readonly string[], ...lines: readonly string[]): Promise<ProcessResult> {
  return launch(args, lines.map((line) => `${line}\n`).join('')).ended;
}

/** Like `run`, with additional environment variables. */
export function runWith(
  variables: NodeJS.ProcessEnv,
  args: readonly string[],
  ...lines: readonly string[]
): Promise<ProcessResult> {
  return launch(args, lines.map((line) => `${line}\n`).join(''), [CLI], variables).ended;
}

/** Returns a minimal environment, so that the developer's own variables cannot affect a test. */
function buildEnvironment(): NodeJS.ProcessEnv {
  const { PATH, HOME, LANG } = process.env;
  return { PATH, HOME, LANG };
}

/** Parses standard output as JSON lines. Throws if a line does not match the published schema. */
export function parseOutputLines(result: ProcessResult): readonly Line[] {
  return result.stdout
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => LINE_SCHEMA.parse(JSON.parse(line)) as Line);
}

export function listDataKinds(lines: readonly Line[]): readonly JsonOutput['kind'][] {
  return lines.flatMap((line) => (line.data === null ? [] : [line.data.kind]));
}
