/** Runs the built CLI in a real pseudo-terminal. Tests send keystrokes and read the screen. */
import { execFileSync, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Emulator } from '../../adapters/console/support/emulator.ts';
import { makeTemporaryDirectory } from '../system/temporary-directory.ts';
import { CLI, ROOT } from '../runner/build.ts';

/** Timeout for output that never appears. A recovery takes about 30 s on an idle machine. */
const TIMEOUT_MS = 240_000;

export interface Window {
  readonly terminal: Emulator;
  /** Returns all raw output, including control sequences. */
  readonly written: () => string;
  type(keys: string): void;
  resize(columns: number, rows: number): void;
  /** Resolves once the screen matches the pattern. */
  shows(pattern: RegExp): Promise<void>;
  /** Resolves with the exit code. */
  readonly ended: Promise<number | null>;
}

export function openWindow(
  args: readonly string[],
  {
    columns,
    rows,
    environment = {},
  }: { columns: number; rows: number; environment?: Readonly<Record<string, string>> },
): Window {
  const folder = makeTemporaryDirectory();
  const device = join(folder.path, 'device');
  const { PATH, HOME, LANG } = process.env;
  // `script` is available on every Debian system. Its input is a pipe without a window size, so set the terminal size
  // first.
  const command = `stty cols ${columns} rows ${rows}; tty > "$DEVICE"; exec "$@"`;
  const child = spawn(
    'script',
    ['-qefc', `sh -c '${command}' sh ${[process.execPath, CLI, ...args].map(quoted).join(' ')}`, '/dev/null'],
    {
      cwd: ROOT,
      env: { PATH, HOME, LANG, TERM: 'xterm', SHELL: '/bin/sh', DEVICE: device, ...environment },
    },
  );
  const terminal = new Emulator(columns, rows);
  let written = '';
  const watchers = new Set<() => void>();
  const exited = new Promise<number | null>((resolve) => {
    child.on('close', (code) => {
      folder.remove();
      resolve(code);
    });
  });
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    written += chunk;
    terminal.write(chunk);
    for (const watch of watchers) watch();
  });
  return {
    terminal,
    ended: exited,
    written: () => written,
    type: (keys) => void child.stdin.write(keys),
    resize(width, height) {
      execFileSync('stty', ['-F', readFileSync(device, 'utf8').trim(), 'cols', `${width}`, 'rows', `${height}`]);
      terminal.resize(width, height);
    },
    shows: (pattern) =>
      new Promise((resolve, reject) => {
        const fail = (what: string): void => reject(new Error(`${what} ${String(pattern)}:\n${terminal.everything}`));
        const timer = setTimeout(fail, TIMEOUT_MS, 'timed out waiting for');
        const watch = (): void => {
          if (!pattern.test(terminal.screen)) return;
          watchers.delete(watch);
          clearTimeout(timer);
          resolve();
        };
        watchers.add(watch);
        watch();
        void exited.then(() => fail('process exited without showing'));
      }),
  };
}

function quoted(word: string): string {
  return /^[\w./=-]+$/.test(word) ? word : `"${word}"`;
}
