/**
 * The server for consoles that attach to the running service. It is a chat adapter in which each console is a separate
 * channel.
 *
 * Node.js cannot read a socket's peer credentials, so a client is identified by the owner of a file that it creates
 * next to the socket. Messages to a disconnected console are dropped and reported as delivered.
 */
import { chmodSync, lstatSync, mkdirSync, rmSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import type { HandleInbound } from '../../app/inbound/inbound.ts';
import type { RunId } from '../../domain/common/ids.ts';
import type { Person } from '../../domain/common/person.ts';
import type { Run } from '../../domain/run/run.ts';
import type { Address, ChatPort, DeliveryResult, RenderedMessage } from '../../ports/chat.ts';
import type { Ids, Log } from '../../ports/system.ts';
import { saveAttachments } from './attachments.ts';
import {
  readFrames,
  sendFrame,
  type ConsoleFrame,
  type CommandOutcome,
  type ProbeRequest,
  CONSOLE_FRAME,
} from './protocol.ts';
import { type ConsoleUser, toPerson } from './session.ts';
import { getConsoleSocketPaths } from './socket.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import type { MemberNames } from './complete.ts';

/** The parts of the running service that attached consoles use. */
export interface ConsoleHost {
  readonly handle: HandleInbound;
  /** Resolves with the run once this process has stopped executing it. */
  settled(run: RunId): Promise<Run | null>;
  findRun(run: RunId): Run | null;
  /** Resolves when all pending console cards have been delivered. */
  outboxIdle(): Promise<void>;
  memberNames(): MemberNames;
  /** Whether a console user may choose their name, according to the current configuration. */
  isSimulated(): boolean;
  readonly clustersPath?: string | undefined;
  /** Probes the cluster with this key (`computeProbeKey`). Resolves to null if there is none. */
  probe(key: string, options: ProbeRequest): Promise<ClusterObservation | null>;
  /** Posts the run's card to a console, unless that console already has one. */
  showRun(run: string, address: Address): Promise<void>;
  showOpenIncidents(address: Address): Promise<void>;
}

export interface ConsoleServerOptions {
  readonly dataDir: string;
  readonly version: string;
  /** The OS user that the service runs as. */
  readonly osUser: string;
  readonly ids: Ids;
  readonly log: Log;
}

export interface ConsoleServer extends ChatPort {
  /**
   * Starts accepting consoles. If the Unix socket cannot be created, logs a warning, and the service runs without
   * console access.
   */
  open(host: ConsoleHost): void;
  /** Stops accepting consoles, and disconnects them all. */
  close(): void;
}

interface ConsoleClient {
  readonly socket: Socket;
  readonly channel: string;
  /** Null for a query, which can only probe. */
  readonly user: ConsoleUser | null;
  readonly runs: Set<RunId>;
  /** Commands in progress, by request ID. A controller is aborted when the user stops waiting. */
  readonly waiting: Map<number, AbortController>;
  isWatching: boolean;
}

/** Maximum socket path length in bytes on macOS (Linux allows four more). Node.js silently truncates a longer path. */
const MAX_SOCKET_PATH_BYTES = 103;
/**
 * Maximum size of a protocol frame from a console, in characters. An input line has at most 65,536 characters, and JSON
 * escaping can expand each to six.
 */
const MAX_FRAME_CHARS = 512 * 1024;

export function createConsoleServer(options: ConsoleServerOptions): ConsoleServer {
  const { dataDir, log, ids } = options;
  const clients = new Map<string, ConsoleClient>();
  const sockets = new Set<Socket>();
  let server: Server | null = null;

  function deliver(
    kind: 'post' | 'edit',
    address: Address,
    id: string,
    { message, data, files }: RenderedMessage,
  ): DeliveryResult {
    const client = clients.get(address.channel);
    if (client !== undefined) {
      const { user, thread } = address;
      const withAttachments = saveAttachments(message, files ?? [], join(dataDir, 'exports'));
      sendFrame(client.socket, { kind, id, user, thread, message: withAttachments, data });
    }
    return { kind: 'delivered', externalId: id };
  }

  function acceptConnection(host: ConsoleHost, socket: Socket): void {
    const proof = ids.messageId();
    let client: ConsoleClient | null = null;
    sockets.add(socket);
    // A socket error means that the client has disconnected. Its work in progress continues.
    socket.on('error', () => undefined);
    socket.on('close', () => {
      sockets.delete(socket);
      if (client === null) return;
      clients.delete(client.channel);
      for (const waiting of client.waiting.values()) waiting.abort();
      if (client.user !== null) log.info('console disconnected', { ...client.user });
    });
    sendFrame(socket, { kind: 'hello', lockstep: options.version, pid: process.pid, proof });
    readFrames(socket, MAX_FRAME_CHARS, (value) => {
      const frame = CONSOLE_FRAME.safeParse(value).data ?? null;
      if (socket.writableEnded) return;
      if (frame === null || (frame.kind === 'here' && client !== null)) {
        socket.destroy();
      } else if (frame.kind === 'here') {
        client = registerClient(host, socket, proof, frame);
      } else if (client === null || (client.user === null && frame.kind !== 'probe')) {
        socket.destroy();
      } else {
        void handleFrame(host, client, frame);
      }
    });
  }

  function registerClient(
    host: ConsoleHost,
    socket: Socket,
    proof: string,
    { login }: Extract<ConsoleFrame, { kind: 'here' }>,
  ): ConsoleClient {
    const proofPath = join(getConsoleSocketPaths(dataDir).directory, proof);
    const user = login === undefined ? null : { login, osUser: consumeProofFile(proofPath, options.osUser) };
    const channel = `console-${proof}`;
    const client = { socket, channel, user, runs: new Set<RunId>(), waiting: new Map(), isWatching: false };
    clients.set(client.channel, client);
    if (user !== null) log.info('console attached', user);
    const members = host.memberNames();
    sendFrame(socket, {
      kind: 'welcome',
      osUser: user?.osUser ?? '',
      isSimulated: host.isSimulated(),
      clusters: Object.keys(members),
      members,
      clustersPath: host.clustersPath,
    });
    return client;
  }

  async function handleFrame(host: ConsoleHost, client: ConsoleClient, frame: ConsoleFrame): Promise<void> {
    try {
      if (frame.kind === 'detached') client.waiting.get(frame.ask)?.abort();
      if (frame.kind === 'typed' && client.user !== null) {
        const person = toPerson(client.user, host.isSimulated() ? frame.name : client.user.login);
        const outcome = await handleInput(host, client, person, frame);
        sendFrame(client.socket, { kind: 'handled', ask: frame.ask, outcome });
      }
      if (frame.kind === 'probe') {
        const observation = await host.probe(frame.key, {
          timeoutMs: frame.timeoutMs,
          onMember: (member) =>
            sendFrame(client.socket, { kind: 'member-probed', probe: frame.ask, observation: member }),
        });
        sendFrame(client.socket, { kind: 'probed', ask: frame.ask, observation });
      }
      if (frame.kind === 'follow') {
        await host.showRun(frame.run, toAddress(client));
        sendFrame(client.socket, { kind: 'settled', ask: frame.ask, states: [] });
      }
      if (frame.kind === 'watch') {
        if (frame.showsOpen) await host.showOpenIncidents(toAddress(client));
        client.isWatching = true;
        sendFrame(client.socket, { kind: 'settled', ask: frame.ask, states: [] });
      }
      if (frame.kind === 'settle') {
        if (frame.what === 'cards') await host.outboxIdle();
        const find = async (run: RunId) => (frame.what === 'runs' ? host.settled(run) : host.findRun(run));
        const runs = frame.what === 'cards' ? [] : await Promise.all([...client.runs].map(find));
        const states = runs.flatMap((run) => (run === null ? [] : [run.state]));
        sendFrame(client.socket, { kind: 'settled', ask: frame.ask, states });
      }
    } catch (cause) {
      log.error('console request failed', {}, cause);
      client.socket.destroy();
    }
  }

  async function handleInput(
    host: ConsoleHost,
    client: ConsoleClient,
    person: Person,
    { ask, body }: Extract<ConsoleFrame, { kind: 'typed' }>,
  ): Promise<CommandOutcome> {
    const address = toAddress(client);
    const detached = new AbortController();
    client.waiting.set(ask, detached);
    const outcome = await host.handle({
      deliveryId: ids.messageId(),
      person,
      address,
      body,
      detached: detached.signal,
    });
    client.waiting.delete(ask);
    for (const run of outcome.runs) client.runs.add(run);
    return outcome;
  }

  return {
    platform: 'console',
    acceptsConsoles: true,
    listWatchers: () => [...clients.values()].filter(({ isWatching }) => isWatching).map(toAddress),
    hasFreeEdits: true,
    post: (address, rendered, nonce) => Promise.resolve(deliver('post', address, nonce, rendered)),
    edit: (address, id, rendered) => Promise.resolve(deliver('edit', address, id, rendered)),
    open(host) {
      const { directory, socket } = getConsoleSocketPaths(dataDir);
      const warnUnavailable = (cause: unknown): void =>
        log.warn('cannot listen on the console socket; consoles cannot attach', { socket, reason: String(cause) });
      try {
        if (Buffer.byteLength(socket) > MAX_SOCKET_PATH_BYTES)
          throw new Error(`socket path is longer than ${MAX_SOCKET_PATH_BYTES} bytes`);
        mkdirSync(directory, { recursive: true, mode: 0o700 });
        chmodSync(directory, 0o700);
        // Only one process can hold the data directory, so an existing socket was left behind by a dead process.
        rmSync(socket, { force: true });
        server = createServer((client) => acceptConnection(host, client));
        server.on('error', warnUnavailable);
        server.listen(socket, () => chmodSync(socket, 0o600));
      } catch (cause) {
        warnUnavailable(cause);
      }
    },
    close() {
      server?.close();
      for (const socket of sockets) socket.end();
    },
  };
}

function toAddress({ channel }: ConsoleClient): Address {
  return { platform: 'console', channel, user: null, thread: null };
}

/**
 * Identifies a console's OS user as the owner of the proof file, which the console creates during the handshake, and
 * deletes the file. The owner can be trusted because only root can create a file for another user.
 */
function consumeProofFile(path: string, serviceUser: string): string {
  try {
    const { uid } = lstatSync(path);
    rmSync(path, { force: true });
    if (uid === process.getuid?.()) return serviceUser;
    return uid === 0 ? 'root' : `uid-${uid}`;
  } catch {
    // Admit the console even without the file that proves its OS user. That file cannot be created on a full disk,
    // which is exactly when an operator needs access.
    return 'unknown';
  }
}
