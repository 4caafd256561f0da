/**
 * The service's side of the consoles that attach to it: a chat like the others, in which each console is a channel of its own. Owns who
 * may come in, and who that is: the owner of a file that the console makes beside the socket, since Node.js can't ask a socket for its
 * peer. A console that has left is one that nobody looks at: what is said there is said.
 */
import { chmodSync, lstatSync, mkdirSync, rmSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import type { HandleInbound } from '../../app/inbound/inbound.ts';
import { problemData, problemMessage } from '../../chat/views/answers.ts';
import type { RunId } from '../../domain/common/ids.ts';
import type { Run } from '../../domain/run/run.ts';
import type { Address, ChatPort, Delivery, Rendered } from '../../ports/chat.ts';
import type { Ids, Log } from '../../ports/system.ts';
import { TYPED_FAULTS } from '../../messages/cli/terminal.ts';
import { withFiles } from './files.ts';
import { listenTo, meetingPlace, say, type FromConsole, type Handled, FROM_CONSOLE } from './wire.ts';

/** What the consoles use of the running Lockstep. */
export interface Host {
  readonly handle: HandleInbound;
  /** The run once nobody works on it here. */
  settled(run: RunId): Promise<Run | null>;
  findRun(run: RunId): Promise<Run | null>;
  /** The cards of consoles are out. */
  cardsOut(): Promise<void>;
  clusterNames(): readonly string[];
}

export interface ReceptionOptions {
  readonly dataDir: string;
  readonly version: string;
  /** Whose process this is. */
  readonly osUser: string;
  readonly ids: Ids;
  readonly log: Log;
}

export interface Reception extends ChatPort {
  /** From now on consoles can attach. Where the file system takes no socket, the log says so and none can. */
  open(host: Host): void;
  /** Nobody comes in any more, and nothing new is taken. */
  ends(): void;
  /** Everybody is sent away. */
  close(): void;
}

interface Visitor {
  readonly socket: Socket;
  readonly channel: string;
  readonly osUser: string;
  readonly runs: Set<RunId>;
  /** What is being answered, until the person no longer waits for it. */
  readonly waiting: Map<number, AbortController>;
}

/** Of a socket (macOS; Linux takes four more). Node.js cuts a longer one off and says nothing. */
const LONGEST_PATH = 103;
/** In characters: a line of the console is at most 65,536, and JSON may write each with six. */
const MOST_TYPED = 512 * 1024;

export function createReception(options: ReceptionOptions): Reception {
  const { dataDir, log, ids } = options;
  const visitors = new Map<string, Visitor>();
  const sockets = new Set<Socket>();
  let server: Server | null = null;
  let isEnding = false;

  function show(kind: 'post' | 'edit', address: Address, id: string, { message, data, files }: Rendered): Delivery {
    const visitor = visitors.get(address.channel);
    if (visitor !== undefined) {
      const { user, thread } = address;
      const whole = withFiles(message, files ?? [], join(dataDir, 'exports'));
      say(visitor.socket, { kind, id, user, thread, message: whole, data });
    }
    return { kind: 'delivered', externalId: id };
  }

  function receive(host: Host, socket: Socket): void {
    const proof = ids.messageId();
    let visitor: Visitor | null = null;
    sockets.add(socket);
    // The person has gone; what is under way goes on.
    socket.on('error', () => undefined);
    socket.on('close', () => {
      sockets.delete(socket);
      if (visitor === null) return;
      visitors.delete(visitor.channel);
      for (const waiting of visitor.waiting.values()) waiting.abort();
      log.info('a console has left', { osUser: visitor.osUser });
    });
    say(socket, { kind: 'hello', lockstep: options.version, pid: process.pid, proof });
    listenTo(socket, MOST_TYPED, (value) => {
      const frame = FROM_CONSOLE.safeParse(value).data ?? null;
      if (frame === null || (frame.kind === 'here') !== (visitor === null)) {
        socket.destroy();
      } else if (visitor === null) {
        visitor = welcome(host, socket, proof);
      } else {
        void answer(host, visitor, frame);
      }
    });
  }

  function welcome(host: Host, socket: Socket, proof: string): Visitor {
    const osUser = ownerOf(join(meetingPlace(dataDir).directory, proof), options.osUser);
    const visitor = { socket, channel: `console-${proof}`, osUser, runs: new Set<RunId>(), waiting: new Map() };
    visitors.set(visitor.channel, visitor);
    log.info('a console has attached', { osUser });
    say(socket, { kind: 'welcome', osUser, clusters: host.clusterNames() });
    return visitor;
  }

  async function answer(host: Host, visitor: Visitor, frame: FromConsole): Promise<void> {
    try {
      if (frame.kind === 'detached') visitor.waiting.get(frame.ask)?.abort();
      if (frame.kind === 'typed') {
        const outcome = await take(host, visitor, frame);
        say(visitor.socket, { kind: 'handled', ask: frame.ask, outcome });
      }
      if (frame.kind === 'settle') {
        if (frame.what === 'cards') await host.cardsOut();
        const find = (run: RunId) => (frame.what === 'runs' ? host.settled(run) : host.findRun(run));
        const runs = frame.what === 'cards' ? [] : await Promise.all([...visitor.runs].map(find));
        const states = runs.flatMap((run) => (run === null ? [] : [run.state]));
        say(visitor.socket, { kind: 'settled', ask: frame.ask, states });
      }
    } catch (cause) {
      log.error('a console could not be answered', {}, cause);
      visitor.socket.destroy();
    }
  }

  async function take(
    host: Host,
    visitor: Visitor,
    { ask, name, body }: Extract<FromConsole, { kind: 'typed' }>,
  ): Promise<Handled> {
    const address: Address = { platform: 'console', channel: visitor.channel, user: null, thread: null };
    if (isEnding) {
      const message = problemMessage(ENDING);
      show('post', address, ids.messageId(), { message, data: problemData(ENDING) });
      return { kind: 'handled', runs: [], background: true };
    }
    const detached = new AbortController();
    visitor.waiting.set(ask, detached);
    const outcome = await host.handle({
      deliveryId: ids.messageId(),
      person: { platform: 'console', id: name, displayName: name, groups: [], osUser: visitor.osUser },
      address,
      body,
      detached: detached.signal,
    });
    visitor.waiting.delete(ask);
    for (const run of outcome.runs) visitor.runs.add(run);
    return outcome;
  }

  return {
    platform: 'console',
    hasFreeEdits: true,
    post: (address, rendered, nonce) => Promise.resolve(show('post', address, nonce, rendered)),
    edit: (address, id, rendered) => Promise.resolve(show('edit', address, id, rendered)),
    open(host) {
      const { directory, socket } = meetingPlace(dataDir);
      const cannot = (cause: unknown): void =>
        log.warn('no console can attach to this service', { socket, reason: String(cause) });
      try {
        if (Buffer.byteLength(socket) > LONGEST_PATH) throw new Error(`its path is longer than ${LONGEST_PATH} bytes`);
        mkdirSync(directory, { recursive: true, mode: 0o700 });
        chmodSync(directory, 0o700);
        // Whoever has the data directory is alone in it: a socket that stands here was left by a process that is gone.
        rmSync(socket, { force: true });
        server = createServer((visitor) => receive(host, visitor));
        server.on('error', cannot);
        server.listen(socket, () => chmodSync(socket, 0o600));
      } catch (cause) {
        cannot(cause);
      }
    },
    ends() {
      isEnding = true;
      server?.close();
    },
    close() {
      for (const socket of sockets) socket.end();
    },
  };
}

const ENDING = { code: 'ending', ...TYPED_FAULTS.ending() } as const;

/** Nobody but root can give a file to somebody else. */
function ownerOf(path: string, own: string): string {
  try {
    const { uid } = lstatSync(path);
    rmSync(path, { force: true });
    if (uid === process.getuid?.()) return own;
    return uid === 0 ? 'root' : `uid ${uid}`;
  } catch {
    // A full disk takes no file, and that is when somebody has to come in.
    return 'unknown';
  }
}
