/**
 * A console's way into the running service: the same session, with the service behind it. Owns the connection, and what is said where
 * there is a socket but nobody to talk to.
 */
import { once } from 'node:events';
import { lstatSync, writeFileSync } from 'node:fs';
import { createConnection, type Socket } from 'node:net';
import { basename, join } from 'node:path';
import type { Problem } from '../../domain/common/problem.ts';
import type { RunState } from '../../domain/run/run.ts';
import type { ChatPort } from '../../ports/chat.ts';
import { ATTACH_FAULTS } from '../../messages/cli/terminal.ts';
import { CONSOLE_ADDRESS, type ConsoleBackend } from './session.ts';
import { listenTo, meetingPlace, say, type FromConsole, type FromService, type Handled, type Typed } from './wire.ts';

export interface AttachedService {
  readonly backend: ConsoleBackend;
  /** Whom the service takes this process for. */
  readonly osUser: string;
  readonly pid: number;
  readonly clusters: readonly string[];
  /** Fires when the service has gone, or has sent this console away. */
  readonly gone: AbortSignal;
  /** What the service says from now on goes there. */
  showOn(chat: ChatPort): void;
  /** How the runs stand that this console handled; empty when nobody can say. */
  runStates(): Promise<readonly RunState[]>;
  leave(): void;
}

export type Found =
  | { readonly kind: 'attached'; readonly service: AttachedService }
  /** Nobody listens there. */
  | { readonly kind: 'none' }
  | { readonly kind: 'problem'; readonly problem: Pick<Problem, 'text' | 'next'> };

interface Search {
  readonly dataDir: string;
  readonly version: string;
  /** How long the service may take to say who it is, in ms. Default 10 s. */
  readonly patienceMs?: number;
}

const PATIENCE_MS = 10_000;
/** After Ctrl-C, for a service that does not answer any more. */
const LAST_WORDS_MS = 3_000;

export async function findService({ dataDir, version, patienceMs = PATIENCE_MS }: Search): Promise<Found> {
  const place = meetingPlace(dataDir);
  const socket = await connect(place.socket);
  if (socket === 'none') return { kind: 'none' };
  if (socket === 'forbidden') return { kind: 'problem', problem: ATTACH_FAULTS.forbidden(dataDir) };
  const line = createLine(socket);
  const hello = await line.next('hello', patienceMs);
  if (hello === null) {
    socket.destroy();
    return { kind: 'problem', problem: ATTACH_FAULTS.silent(dataDir) };
  }
  if (hello.lockstep !== version) {
    socket.destroy();
    return { kind: 'problem', problem: ATTACH_FAULTS.version(dataDir, hello.lockstep, version) };
  }
  prove(join(place.directory, basename(hello.proof)));
  say(socket, { kind: 'here' });
  const welcome = await line.next('welcome', patienceMs);
  if (welcome !== null) {
    const { osUser, clusters } = welcome;
    return { kind: 'attached', service: serviceOver(socket, line, { osUser, clusters, pid: hello.pid }) };
  }
  socket.destroy();
  return { kind: 'problem', problem: ATTACH_FAULTS.refused(dataDir) };
}

/** The file is this user's, which nobody else could make so. Without it the service records that it does not know who this is. */
function prove(path: string): void {
  try {
    writeFileSync(path, '', { flag: 'wx', mode: 0o600 });
  } catch {
    // A full disk takes no file, and that is when somebody has to come in.
  }
}

async function connect(path: string): Promise<Socket | 'none' | 'forbidden'> {
  try {
    // Where nothing is, nothing is asked.
    lstatSync(path);
    const socket = createConnection(path);
    await once(socket, 'connect');
    return socket;
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : null;
    return code === 'EACCES' || code === 'EPERM' ? 'forbidden' : 'none';
  }
}

type Of<K extends FromService['kind']> = Extract<FromService, { kind: K }>;

interface Line {
  /** Null when it does not come in time, or the connection ends. */
  next<K extends FromService['kind']>(kind: K, withinMs: number): Promise<Of<K> | null>;
  /** Everything that comes from now on. */
  hear(take: (frame: FromService) => void): void;
  readonly gone: AbortSignal;
}

function createLine(socket: Socket): Line {
  const gone = new AbortController();
  let take: (frame: FromService) => void = () => undefined;
  socket.on('error', () => undefined);
  socket.on('close', () => gone.abort());
  // The service is of this very version once it has said so, and what else speaks here fits no frame that is waited for.
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- see above
  listenTo(socket, Number.MAX_SAFE_INTEGER, (frame) => take(frame as FromService));
  return {
    gone: gone.signal,
    next: (kind, withinMs) =>
      new Promise((resolve) => {
        const timer = setTimeout(() => resolve(null), withinMs);
        const end = (): void => resolve(null);
        gone.signal.addEventListener('abort', end, { once: true });
        take = (frame) => {
          clearTimeout(timer);
          gone.signal.removeEventListener('abort', end);
          resolve(isOf(frame, kind) ? frame : null);
        };
      }),
    hear(taker) {
      take = taker;
    },
  };
}

function isOf<K extends FromService['kind']>(frame: FromService | null, kind: K): frame is Of<K> {
  return typeof frame === 'object' && frame?.kind === kind;
}

type Answer = Extract<FromService, { ask: number }>;
type Question = { readonly kind: 'typed'; readonly name: string; readonly body: Typed } | Settle;
interface Settle {
  readonly kind: 'settle';
  readonly what: Extract<FromConsole, { kind: 'settle' }>['what'];
}

const LOST: Handled = { kind: 'threw', runs: [], background: false };

type Named = Pick<AttachedService, 'osUser' | 'pid' | 'clusters'>;

function serviceOver(socket: Socket, line: Line, named: Named): AttachedService {
  const asked = new Map<number, (answer: Answer | null) => void>();
  let count = 0;
  let chat: ChatPort | null = null;

  line.hear((frame) => {
    if (frame.kind === 'post' || frame.kind === 'edit') {
      const { kind, id, user, thread, message, data } = frame;
      const address = { ...CONSOLE_ADDRESS, user, thread };
      if (kind === 'post') void chat?.post(address, { message, data }, id);
      else void chat?.edit(address, id, { message, data });
    } else if ('ask' in frame) {
      asked.get(frame.ask)?.(frame);
    }
  });
  line.gone.addEventListener('abort', () => {
    for (const answer of [...asked.values()]) answer(null);
  });

  /** Null when the service has gone, or says nothing for a while after the person stopped waiting. */
  const ask = (question: Question, detached?: AbortSignal): Promise<Answer | null> =>
    new Promise((resolve) => {
      if (line.gone.aborted) return resolve(null);
      count += 1;
      const number = count;
      const detach = (): void => {
        say(socket, { kind: 'detached', ask: number });
        setTimeout(() => asked.get(number)?.(null), LAST_WORDS_MS).unref();
      };
      asked.set(number, (answer) => {
        asked.delete(number);
        detached?.removeEventListener('abort', detach);
        resolve(answer);
      });
      say(socket, { ...question, ask: number });
      if (detached?.aborted === true) detach();
      else detached?.addEventListener('abort', detach, { once: true });
    });

  const statesAfter = async (what: Settle['what']): Promise<readonly RunState[]> => {
    const answer = await ask({ kind: 'settle', what });
    return answer?.kind === 'settled' ? answer.states : [];
  };

  return {
    ...named,
    gone: line.gone,
    backend: {
      async handle({ person, body, detached }) {
        if (body.kind !== 'line' && body.kind !== 'press') throw new Error('a console types lines and presses buttons');
        const typed: Typed =
          body.kind === 'line'
            ? body
            : { kind: 'press', token: body.token, ...(typeof body.text === 'string' ? { text: body.text } : {}) };
        const answer = await ask({ kind: 'typed', name: person.id, body: typed }, detached);
        return answer?.kind === 'handled' ? answer.outcome : LOST;
      },
      runsIdle: async () => void (await statesAfter('runs')),
      outboxIdle: async () => void (await statesAfter('cards')),
    },
    showOn(screen) {
      chat = screen;
    },
    runStates: () => statesAfter('now'),
    leave: () => void socket.end(),
  };
}
