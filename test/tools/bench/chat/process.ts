/** Starts, queries and stops the Lockstep process under test. Every wait has a timeout. */
import { fork, type ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { Platform } from '../../../../src/domain/common/person.ts';
import type { FromLockstep, Handled, Setup, ToLockstep } from './messages.ts';

const PROGRAM = fileURLToPath(new URL('lockstep.ts', import.meta.url));

export interface LockstepProcess {
  /** Number of events from this platform that have had this outcome so far. */
  count(platform: Platform, outcome: Handled['outcome']): number;
  until(condition: () => boolean, what: string, timeoutMs: number): Promise<void>;
  settle(timeoutMs: number): Promise<void>;
  stop(): Promise<void>;
}

export async function startLockstep(setup: Setup): Promise<LockstepProcess> {
  const child = fork(PROGRAM, [], { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  const received: FromLockstep[] = [];
  const watchers = new Set<() => void>();
  child.on('message', (message) => {
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- sent by `lockstep.ts`
    received.push(message as FromLockstep);
    for (const check of watchers) check();
  });
  const ended = new Promise<number | null>((resolve) => child.once('exit', resolve));
  const send = (message: ToLockstep): void => void child.send(message);
  const countOf = (kind: FromLockstep['kind']): number => received.filter((each) => each.kind === kind).length;

  async function until(condition: () => boolean, what: string, timeoutMs: number): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      const end = (settle: () => void): void => {
        watchers.delete(check);
        clearTimeout(timer);
        child.off('exit', fail);
        settle();
      };
      const check = (): void => {
        if (condition()) end(resolve);
      };
      const fail = (): void => end(() => reject(new Error(`Lockstep exited while waiting for ${what}`)));
      const timer = setTimeout(
        () => end(() => reject(new Error(`${what}: timed out after ${timeoutMs / 1000} s`))),
        timeoutMs,
      );
      child.once('exit', fail);
      watchers.add(check);
      check();
    });
  }

  send({ kind: 'start', setup });
  await until(() => countOf('ready') > 0, 'both platforms', 60_000);
  return {
    count: (platform, outcome) =>
      received.filter((each) => each.kind === 'handled' && each.platform === platform && each.outcome === outcome)
        .length,
    until,
    async settle(timeoutMs) {
      const before = countOf('settled');
      send({ kind: 'settle' });
      await until(() => countOf('settled') > before, 'runs to finish and cards to be delivered', timeoutMs);
    },
    async stop() {
      if (child.connected) send({ kind: 'stop' });
      await Promise.race([ended, killLater(child)]);
    },
  };
}

function killLater(child: ChildProcess): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(() => {
      child.kill('SIGKILL');
      resolve();
    }, 20_000).unref();
  });
}
