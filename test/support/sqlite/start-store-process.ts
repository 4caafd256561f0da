/** Starts `store-process.ts` as a child process and reads its events. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { bundleScript } from '../system/bundle-script.ts';

export interface StoreEvent {
  readonly kind: string;
  readonly pid?: number;
  readonly sequence?: number;
  readonly run?: string;
  readonly stage?: string;
  readonly problem?: { readonly code: string; readonly text: string; readonly next: string };
}

export interface StoreProcess {
  readonly child: ChildProcess;
  /** All events printed so far. */
  readonly events: readonly StoreEvent[];
  /** Resolves with the first matching event. Rejects if the process exits without one. */
  until(predicate: (event: StoreEvent) => boolean): Promise<StoreEvent>;
  /** Kills the process with SIGKILL and waits until all of its output has been read. */
  kill(): Promise<void>;
  ended(): Promise<{ readonly code: number | null; readonly signal: NodeJS.Signals | null }>;
}

const SCRIPT = fileURLToPath(new URL('store-process.ts', import.meta.url));
const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

export interface StartOptions {
  readonly word: string;
  readonly dataDir: string;
  readonly lockWaitMs?: number;
  /** Runs the process as a non-root user, so that file permissions apply. */
  readonly unprivileged?: boolean;
}

export function startStoreProcess(options: StartOptions): StoreProcess {
  const user = options.unprivileged === true ? ['ordinary-user'] : [];
  const argv = [bundleScript(SCRIPT), options.word, options.dataDir, String(options.lockWaitMs ?? 0), ...user];
  return watchChild(spawn(process.execPath, argv, { cwd: ROOT, stdio: ['ignore', 'pipe', 'inherit'] }));
}

function watchChild(child: ChildProcess): StoreProcess {
  if (child.stdout === null) throw new Error('the child has no standard output');
  const events: StoreEvent[] = [];
  const listeners = new Set<() => void>();
  const lines = createInterface({ input: child.stdout });
  lines.on('line', (line) => {
    const event = parseEvent(line);
    if (event !== null) events.push(event);
    for (const listener of listeners) listener();
  });
  const readAll = once(lines, 'close');
  const exited = once(child, 'exit');
  return {
    child,
    events,
    until: (predicate) =>
      new Promise((resolve, reject) => {
        const checkEvents = (): void => {
          const found = events.find(predicate);
          if (found !== undefined) resolve(found);
        };
        listeners.add(checkEvents);
        checkEvents();
        void readAll.then(() => reject(new Error(`store process exited after ${JSON.stringify(events)}`)));
      }),
    async kill() {
      child.kill('SIGKILL');
      await Promise.all([exited, readAll]);
    },
    async ended() {
      await Promise.all([exited, readAll]);
      return { code: child.exitCode, signal: child.signalCode };
    },
  };
}

/** Returns null for an invalid line, because the last line of a killed process may be truncated. */
function parseEvent(line: string): StoreEvent | null {
  try {
    const value: unknown = JSON.parse(line);
    return isEvent(value) ? value : null;
  } catch {
    return null;
  }
}

function isEvent(value: unknown): value is StoreEvent {
  return typeof value === 'object' && value !== null && 'kind' in value;
}
