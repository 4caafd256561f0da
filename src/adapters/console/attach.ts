/**
 * The client that attaches a console to the running service. It provides a session backend over the service's socket,
 * and reports why the handshake failed if the socket exists but cannot be used.
 */
import { writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { basename, join } from 'node:path';
import type { Problem } from '../../domain/common/problem.ts';
import { type ClusterConfig, extendTimeout } from '../../domain/observation/cluster-config.ts';
import type { RunState } from '../../domain/run/run.ts';
import type { ChatPort } from '../../ports/chat.ts';
import { CONSOLE_ADDRESS, type ConsoleBackend } from './session.ts';
import {
  readFrames,
  computeProbeKey,
  sendFrame,
  type ConsoleFrame,
  type ServiceFrame,
  type CommandOutcome,
  type ConsoleInput,
  type ProbeRequest,
} from './protocol.ts';
import { connectSocket, getConsoleSocketPaths } from './socket.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import type { MemberNames } from './complete.ts';

export interface AttachedService {
  readonly backend: ConsoleBackend;
  readonly login: string;
  /** The OS user that the service identified this process as. */
  readonly osUser: string;
  /** Whether the user may choose their name. */
  readonly isSimulated: boolean;
  readonly pid: number;
  readonly clusters: readonly string[];
  readonly members: MemberNames | undefined;
  /** The path of the service's configuration. */
  readonly clustersPath: string | undefined;
  /** Fires when the service exits or disconnects this console. */
  readonly gone: AbortSignal;
  /** Forwards all further posts and edits from the service to `chat`. */
  forwardTo(chat: ChatPort): void;
  /**
   * Returns the states of the runs that this console's commands acted on, or an empty list if the Lockstep service is
   * unreachable.
   */
  runStates(): Promise<readonly RunState[]>;
  /** Requests the card of a run, and all its later edits. */
  follow(run: string): Promise<void>;
  /** Requests what monitoring reports from now on and, with `showsOpen`, the unresolved incidents. */
  watch(options: { readonly showsOpen: boolean }): Promise<void>;
  /** Probes over the service's connections. Resolves to null if it has no identical cluster, or does not respond. */
  probe(cluster: ClusterConfig, options: ProbeRequest): Promise<ClusterObservation | null>;
  disconnect(): void;
}

export type AttachResult =
  | { readonly kind: 'attached'; readonly service: AttachedService }
  /** No service is listening on the socket. */
  | { readonly kind: 'none' }
  | { readonly kind: 'problem'; readonly problem: Pick<Problem, 'text' | 'next'> };

interface AttachOptions {
  readonly dataDir: string;
  readonly version: string;
  /** Timeout for each handshake frame from the service, in ms. Default 10 s. */
  readonly handshakeTimeoutMs?: number;
  /** Absent for a query, which can only probe. It does not identify its user, and so writes nothing to the data directory. */
  readonly login?: string;
}

const HANDSHAKE_TIMEOUT_MS = 10_000;
/** How long to wait for the service's reply after Ctrl-C or a probe's timeout, before giving up. */
const DETACH_GRACE_MS = 3_000;

export async function connectToService({
  dataDir,
  version,
  handshakeTimeoutMs = HANDSHAKE_TIMEOUT_MS,
  login,
}: AttachOptions): Promise<AttachResult> {
  const paths = getConsoleSocketPaths(dataDir);
  const socket = await connectSocket(dataDir);
  if (socket === 'none') return { kind: 'none' };
  if (socket === 'forbidden') {
    return {
      kind: 'problem',
      problem: {
        text: `Permission denied: ${dataDir} belongs to another user.`,
        next: 'Run this command as that user or as root.',
      },
    };
  }
  const reader = createFrameReader(socket);
  const giveUp = (problem: Pick<Problem, 'text' | 'next'>): AttachResult => {
    socket.destroy();
    return { kind: 'problem', problem };
  };
  const hello = await reader.next('hello', handshakeTimeoutMs);
  if (hello === null) {
    return giveUp({
      text: `The service that uses ${dataDir} is not responding.`,
      next: 'Check the service log and restart the service. Any run in progress continues from its saved state.',
    });
  }
  if (hello.lockstep !== version) {
    return giveUp({
      text: `Version mismatch: the service that uses ${dataDir} runs Lockstep ${hello.lockstep}, but this command is ${version}.`,
      next: 'Restart the service, or use a command of the same version.',
    });
  }
  if (login !== undefined) writeProofFile(join(paths.directory, basename(hello.proof)));
  sendFrame(socket, { kind: 'here', login });
  const welcome = await reader.next('welcome', handshakeTimeoutMs);
  if (welcome === null) {
    return giveUp({
      text: `The service that uses ${dataDir} refused the connection from this console.`,
      next: 'Check the service log.',
    });
  }
  const { osUser, isSimulated, clusters, members, clustersPath } = welcome;
  const info = { login: login ?? '', osUser, isSimulated, clusters, members, clustersPath, pid: hello.pid };
  return { kind: 'attached', service: createAttachedService(socket, reader, info) };
}

/**
 * Creates a file whose owner proves this process's OS user to the service. If the file is missing, the service records
 * the user as unknown.
 */
function writeProofFile(path: string): void {
  try {
    writeFileSync(path, '', { flag: 'wx', mode: 0o600 });
  } catch {
    // Attach even if the file that proves our OS user cannot be created. That happens on a full disk, which is exactly
    // when an operator needs access.
  }
}

type FrameOfKind<K extends ServiceFrame['kind']> = Extract<ServiceFrame, { kind: K }>;

interface FrameReader {
  /**
   * Waits for the next frame. Resolves to null if it is of another kind, the timeout expires or the connection closes.
   */
  next<K extends ServiceFrame['kind']>(kind: K, timeoutMs: number): Promise<FrameOfKind<K> | null>;
  /** Passes all further frames to the listener. */
  subscribe(listener: (frame: ServiceFrame) => void): void;
  readonly gone: AbortSignal;
}

function createFrameReader(socket: Socket): FrameReader {
  const gone = new AbortController();
  let listener: (frame: ServiceFrame) => void = () => undefined;
  socket.on('error', () => undefined);
  socket.on('close', () => gone.abort());
  // The cast is safe: the handshake verifies that the service runs this version, and a frame from any other program
  // matches no expected kind.
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- see above
  readFrames(socket, Number.MAX_SAFE_INTEGER, (frame) => listener(frame as ServiceFrame));
  return {
    gone: gone.signal,
    next: (kind, timeoutMs) =>
      new Promise((resolve) => {
        const timer = setTimeout(() => resolve(null), timeoutMs);
        const end = (): void => resolve(null);
        gone.signal.addEventListener('abort', end, { once: true });
        listener = (frame) => {
          clearTimeout(timer);
          gone.signal.removeEventListener('abort', end);
          resolve(isFrameOfKind(frame, kind) ? frame : null);
        };
      }),
    subscribe(newListener) {
      listener = newListener;
    },
  };
}

function isFrameOfKind<K extends ServiceFrame['kind']>(frame: ServiceFrame | null, kind: K): frame is FrameOfKind<K> {
  return typeof frame === 'object' && frame?.kind === kind;
}

type ResponseFrame = Extract<ServiceFrame, { ask: number }>;
type WithoutId<F> = F extends unknown ? Omit<F, 'ask'> : never;
type RequestFrame = WithoutId<Extract<ConsoleFrame, { kind: 'typed' | 'settle' | 'follow' | 'watch' | 'probe' }>>;

const CONNECTION_LOST: CommandOutcome = { kind: 'threw', runs: [], background: false };

type ServiceInfo = Pick<
  AttachedService,
  'login' | 'osUser' | 'isSimulated' | 'pid' | 'clusters' | 'members' | 'clustersPath'
>;

function createAttachedService(socket: Socket, reader: FrameReader, info: ServiceInfo): AttachedService {
  const pending = new Map<number, (answer: ResponseFrame | null) => void>();
  const memberListeners = new Map<number, ProbeRequest['onMember']>();
  let lastRequestId = 0;
  let chat: ChatPort | null = null;

  reader.subscribe((frame) => {
    if (frame.kind === 'post' || frame.kind === 'edit') {
      const { kind, id, user, thread, message, data } = frame;
      const address = { ...CONSOLE_ADDRESS, user, thread };
      if (kind === 'post') void chat?.post(address, { message, data }, id);
      else void chat?.edit(address, id, { message, data });
    } else if (frame.kind === 'member-probed') {
      memberListeners.get(frame.probe)?.(frame.observation);
    } else if ('ask' in frame) {
      pending.get(frame.ask)?.(frame);
    }
  });
  reader.gone.addEventListener('abort', () => {
    for (const answer of [...pending.values()]) answer(null);
  });

  /**
   * Sends a request and waits for its response. Resolves to null if the service disconnects, or does not respond within
   * `DETACH_GRACE_MS` after the user stopped waiting.
   */
  const sendRequest = (request: RequestFrame, detached?: AbortSignal): Promise<ResponseFrame | null> =>
    new Promise((resolve) => {
      if (reader.gone.aborted) return resolve(null);
      lastRequestId += 1;
      const requestId = lastRequestId;
      const detach = (): void => {
        sendFrame(socket, { kind: 'detached', ask: requestId });
        setTimeout(() => pending.get(requestId)?.(null), DETACH_GRACE_MS).unref();
      };
      pending.set(requestId, (answer) => {
        pending.delete(requestId);
        detached?.removeEventListener('abort', detach);
        resolve(answer);
      });
      sendFrame(socket, { ...request, ask: requestId });
      if (detached?.aborted === true) detach();
      else detached?.addEventListener('abort', detach, { once: true });
    });

  const fetchRunStates = async (
    what: Extract<ConsoleFrame, { kind: 'settle' }>['what'],
  ): Promise<readonly RunState[]> => {
    const answer = await sendRequest({ kind: 'settle', what });
    return answer?.kind === 'settled' ? answer.states : [];
  };

  return {
    ...info,
    gone: reader.gone,
    backend: {
      async handle({ person, body, detached }) {
        if (body.kind !== 'line' && body.kind !== 'press')
          throw new Error('an attached console supports only command lines and button clicks');
        const input: ConsoleInput =
          body.kind === 'line'
            ? body
            : { kind: 'press', token: body.token, ...(typeof body.text === 'string' ? { text: body.text } : {}) };
        const answer = await sendRequest({ kind: 'typed', name: person.id, body: input }, detached);
        return answer?.kind === 'handled' ? answer.outcome : CONNECTION_LOST;
      },
      runsIdle: async () => void (await fetchRunStates('runs')),
      outboxIdle: async () => void (await fetchRunStates('cards')),
    },
    forwardTo(screen) {
      chat = screen;
    },
    runStates: () => fetchRunStates('now'),
    follow: async (run) => void (await sendRequest({ kind: 'follow', run })),
    watch: async ({ showsOpen }) => void (await sendRequest({ kind: 'watch', showsOpen })),
    async probe(cluster, { timeoutMs, onMember }) {
      const answered = sendRequest({ kind: 'probe', key: computeProbeKey(cluster), timeoutMs });
      const id = lastRequestId;
      memberListeners.set(id, onMember);
      const timer = setTimeout(() => pending.get(id)?.(null), extendTimeout(timeoutMs, cluster.ssh) + DETACH_GRACE_MS);
      const answer = await answered;
      clearTimeout(timer);
      memberListeners.delete(id);
      return answer?.kind === 'probed' ? answer.observation : null;
    },
    disconnect: () => void socket.end(),
  };
}
