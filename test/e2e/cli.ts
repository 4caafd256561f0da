/** The built command line as a child process: what a person or another program gets. */
import { spawn, type ChildProcess } from 'node:child_process';
import type { JsonOutput } from '../../src/domain/json-output.ts';
import { LINE_SCHEMA } from '../contract/data-schema.ts';
import type { Line } from '../app/world.ts';
import { ROOT, CLI } from '../support/build.ts';

export interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Running {
  readonly child: ChildProcess;
  readonly ended: Promise<Ended>;
  /** Resolves once standard output matches. */
  printed(pattern: RegExp): Promise<void>;
}

/** `program`: what Node runs instead of the built command line. */
export function launch(args: readonly string[], input: string | null, program: readonly string[] = [CLI]): Running {
  const child = spawn(process.execPath, [...program, ...args], { stdio: 'pipe', cwd: ROOT, env: environment() });
  let stdout = '';
  let stderr = '';
  const watchers = new Set<() => void>();
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    stdout += chunk;
    for (const watch of watchers) watch();
  });
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => (stderr += chunk));
  const ended = new Promise<Ended>((resolve) => {
    child.on('close', (code) => resolve({ code, stdout, stderr }));
  });
  if (input !== null) child.stdin.end(input);
  return {
    child,
    ended,
    printed: (pattern) =>
      new Promise((resolve, reject) => {
        const watch = (): void => {
          if (pattern.test(stdout)) resolve();
        };
        watchers.add(watch);
        watch();
        void ended.then(() => reject(new Error(`ended without ${String(pattern)}:\n${stdout}\n${stderr}`)));
      }),
  };
}

export function run(args: readonly string[], ...lines: readonly string[]): Promise<Ended> {
  return launch(args, lines.map((line) => `${line}\n`).join('')).ended;
}

/** Without what a developer's own environment would add. */
function environment(): NodeJS.ProcessEnv {
  const { PATH, HOME, LANG } = process.env;
  return { PATH, HOME, LANG };
}

/** Every line of standard output is a message of the contract, or the test fails. */
export function linesOf(ended: Ended): readonly Line[] {
  return ended.stdout
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => LINE_SCHEMA.parse(JSON.parse(line)) as Line);
}

export function kindsOf(lines: readonly Line[]): readonly JsonOutput['kind'][] {
  return lines.flatMap((line) => (line.data === null ? [] : [line.data.kind]));
}
