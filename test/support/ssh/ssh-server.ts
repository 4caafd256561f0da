/**
 * An in-process SSH server on loopback that tests can script: what a command returns, and when and how a connection is
 * dropped. It records commands and connection counts for assertions. It needs neither root nor OpenSSH; `sshd.ts` runs
 * the real server.
 */
import { spawn } from 'node:child_process';
import { type Server as NetServer, type Socket, createServer, connect as netConnect } from 'node:net';
import ssh2, {
  type AuthenticationType,
  type Connection,
  type ServerChannel,
  type ServerConfig,
  type Session,
} from 'ssh2';
import { BEGIN_LINE } from '../../../src/lxd/envelope.ts';
import { type TestKey, generateTestKey } from './keys.ts';
import { closeServer, listenOnLoopback } from './listen.ts';

/** An exec request whose response the test controls. */
export interface ScriptedExec {
  readonly command: string;
  /** The zero-based index among all exec requests that the server has received. */
  readonly index: number;
  readonly channel: ServerChannel;
  /** Writes output that precedes the script, such as a login shell's banner. */
  greet(data: string): void;
  /** Writes the script's output. The first call also sends `BEGIN_LINE`. */
  stdout(data: string | Uint8Array): void;
  stderr(data: string | Uint8Array): void;
  /** Sends the exit status, ends the output and closes the channel. */
  exit(code: number): void;
  /** Reports that the command was killed by a signal. `name` omits the SIG prefix. */
  exitBySignal(name: string): void;
  /** Sends only the exit status and leaves the channel open. */
  sendExitStatus(code: number): void;
  /**
   * Resolves once the transport has processed everything sent so far. It writes more to stderr than the client's window
   * holds, so the client must answer. A rekey would reach only as far as OpenSSH's control master.
   */
  flushed(): Promise<void>;
  /** Closes the channel without an exit status. */
  closeSilently(): void;
  readonly connection: ServerSideConnection;
}

interface ServerSideConnection {
  /** Closes the TCP connection gracefully (FIN). */
  fin(): void;
  /** Resets the TCP connection (RST). */
  reset(): void;
  /** Stops reading and responding but keeps the TCP connection open, which simulates a black hole. */
  mute(): void;
  /** Resolves when a new key exchange has completed. */
  rekey(): Promise<void>;
  /** Resolves when the client has disconnected. */
  readonly closed: Promise<void>;
}

export interface SshServerOptions {
  readonly hostKeys?: readonly TestKey[];
  /** The keys that may log in, as any user. */
  readonly authorizedKeys: readonly TestKey[];
  readonly onExec?: (exec: ScriptedExec) => void;
  /** Rejects every session channel, like `MaxSessions 0`. */
  readonly refuseSessions?: boolean;
  /**
   * Decides how to handle each session channel. `index` counts from 0 across all connections, and `ignore` leaves the
   * client waiting.
   */
  readonly onSession?: (index: number, connection: ServerSideConnection) => 'accept' | 'refuse' | 'ignore';
  /** Rejects every exec request. */
  readonly refuseExec?: boolean;
  /** Allows TCP forwarding, so that the server can act as a jump host. */
  readonly allowForwarding?: boolean;
  /**
   * Called with each TCP connection before the SSH handshake. Return `false` to keep the SSH server from handling it.
   */
  readonly onSocket?: (socket: Socket) => boolean;
  /** An additional authentication method required after a valid key, such as `keyboard-interactive`. */
  readonly secondFactor?: AuthenticationType;
  /** Called on each authentication attempt. The server responds once the promise resolves. */
  readonly beforeLogin?: () => Promise<void>;
  readonly serverConfig?: Partial<ServerConfig>;
}

export interface SshTestServer {
  readonly host: string;
  readonly port: number;
  readonly hostKeys: readonly TestKey[];
  /** Command lines received, in order. */
  readonly commands: readonly string[];
  /** All authenticated connections, in order, including closed ones. */
  readonly connections: readonly ServerSideConnection[];
  /** The user names for which credentials were offered, without repetitions. */
  readonly users: readonly string[];
  /** The types of the requests on session channels, such as `exec` or `pty`. */
  readonly sessionRequests: readonly string[];
  /** The requested forwarding destinations, as `host:port`. */
  readonly forwarded: readonly string[];
  /** TCP connections accepted so far. */
  acceptedSockets(): number;
  /** The peak number of concurrent exec requests. */
  peakExecs(): number;
  /** The peak number of clients that were connected but not yet authenticated. */
  peakLogins(): number;
  /** Resolves once the condition holds. It is checked whenever a client connects or starts to log in. */
  until(condition: () => boolean): Promise<void>;
  /** Resolves with the exec request at this index as soon as it arrives. */
  execAt(index: number): Promise<ScriptedExec>;
  knownHostsText(): string;
  close(): Promise<void>;
}

/** Runs the command with `sh -c`, as sshd does with the login shell. */
function runInShell(exec: ScriptedExec): void {
  const child = spawn('sh', ['-c', exec.command], { stdio: ['pipe', 'pipe', 'pipe'] });
  exec.channel.pipe(child.stdin);
  child.stdin.on('error', () => undefined);
  child.stdout.pipe(exec.channel, { end: false });
  child.stderr.pipe(exec.channel.stderr, { end: false });
  child.on('close', (code, signal) => {
    if (code !== null) exec.exit(code);
    else exec.exitBySignal((signal ?? 'SIGKILL').replace(/^SIG/, ''));
  });
}

interface State {
  readonly options: SshServerOptions;
  readonly commands: string[];
  readonly connections: ServerSideConnection[];
  readonly forwarded: string[];
  readonly users: string[];
  readonly sessionRequests: string[];
  readonly execs: ScriptedExec[];
  readonly waiters: Map<number, (exec: ScriptedExec) => void>;
  readonly sockets: Set<Socket>;
  readonly conditions: (() => void)[];
  accepted: number;
  sessions: number;
  running: number;
  peak: number;
  loggingIn: number;
  peakLogins: number;
}

export async function startSshServer(options: SshServerOptions): Promise<SshTestServer> {
  const hostKeys = options.hostKeys ?? [generateTestKey()];
  const state: State = {
    options,
    commands: [],
    connections: [],
    forwarded: [],
    users: [],
    sessionRequests: [],
    execs: [],
    waiters: new Map(),
    sockets: new Set(),
    conditions: [],
    accepted: 0,
    sessions: 0,
    running: 0,
    peak: 0,
    loggingIn: 0,
    peakLogins: 0,
  };
  const listener = listen(state, hostKeys);
  const port = await listenOnLoopback(listener);
  return {
    host: '127.0.0.1',
    port,
    hostKeys,
    commands: state.commands,
    connections: state.connections,
    forwarded: state.forwarded,
    users: state.users,
    sessionRequests: state.sessionRequests,
    acceptedSockets: () => state.accepted,
    peakExecs: () => state.peak,
    peakLogins: () => state.peakLogins,
    until: (condition) =>
      new Promise((resolve) => {
        const check = (): void => (condition() ? resolve() : undefined);
        state.conditions.push(check);
        check();
      }),
    execAt: (index) => {
      const exec = state.execs[index];
      return exec === undefined ? new Promise((resolve) => state.waiters.set(index, resolve)) : Promise.resolve(exec);
    },
    knownHostsText: () => hostKeys.map((key) => `[127.0.0.1]:${port} ${key.publicText}\n`).join(''),
    close: async () => {
      for (const socket of state.sockets) socket.destroy();
      await closeServer(listener);
    },
  };
}

function listen(state: State, hostKeys: readonly TestKey[]): NetServer {
  return createServer((socket) => {
    state.accepted += 1;
    for (const check of state.conditions) check();
    state.sockets.add(socket);
    socket.setNoDelay(true);
    socket.on('error', () => undefined);
    socket.on('close', () => state.sockets.delete(socket));
    if (state.options.onSocket?.(socket) === false) return;
    // Create one SSH server per socket, so that each connection can be matched to its socket.
    const server = new ssh2.Server({
      hostKeys: hostKeys.map((key) => key.privateText),
      ...state.options.serverConfig,
    });
    server.on('connection', (connection) => serve(connection, socket, state));
    server.injectSocket(socket);
  });
}

function serve(connection: Connection, socket: Socket, state: State): void {
  const serverSide: ServerSideConnection = {
    fin: () => void socket.end(),
    reset: () => void socket.resetAndDestroy(),
    mute: () => void socket.pause(),
    rekey: () => new Promise((resolve) => connection.rekey(() => resolve())),
    closed: new Promise((resolve) => socket.once('close', () => resolve())),
  };
  connection.on('error', () => undefined);
  countLogin(connection, state);
  connection.on('authentication', (context) => {
    if (context.method !== 'none' && !state.users.includes(context.username)) state.users.push(context.username);
    const answer = (): void => {
      const allowed =
        context.method === 'publickey' &&
        state.options.authorizedKeys.some((key) => key.publicBlob.equals(context.key.data));
      const { secondFactor } = state.options;
      if (allowed && secondFactor !== undefined) context.reject([secondFactor], true);
      else if (allowed) context.accept();
      else context.reject(['publickey']);
    };
    if (state.options.beforeLogin === undefined) answer();
    else void state.options.beforeLogin().then(answer);
  });
  connection.on('ready', () => state.connections.push(serverSide));
  connection.on('session', (accept, reject) => {
    const index = state.sessions;
    state.sessions += 1;
    const answer =
      state.options.onSession?.(index, serverSide) ?? (state.options.refuseSessions === true ? 'refuse' : 'accept');
    if (answer === 'refuse') reject();
    else if (answer === 'accept') serveSession(accept(), serverSide, state);
  });
  connection.on('tcpip', (accept, reject, info) => {
    state.forwarded.push(`${info.destIP}:${info.destPort}`);
    if (state.options.allowForwarding !== true) return reject();
    const upstream = netConnect({ host: info.destIP, port: info.destPort, noDelay: true });
    upstream.once('error', () => reject());
    upstream.once('connect', () => {
      const channel = accept();
      channel.on('error', () => undefined);
      channel.pipe(upstream).pipe(channel);
      channel.once('close', () => upstream.destroy());
      upstream.once('close', () => channel.close());
    });
    return undefined;
  });
}

function countLogin(connection: Connection, state: State): void {
  state.loggingIn += 1;
  state.peakLogins = Math.max(state.peakLogins, state.loggingIn);
  for (const check of state.conditions) check();
  let counted = true;
  const finishLogin = (): void => {
    if (counted) state.loggingIn -= 1;
    counted = false;
  };
  connection.once('ready', finishLogin);
  connection.once('close', finishLogin);
}

function serveSession(session: Session, serverSide: ServerSideConnection, state: State): void {
  for (const type of ['exec', 'pty', 'env', 'x11', 'auth-agent'])
    session.on(type, () => state.sessionRequests.push(type));
  session.on('exec', (accept, reject, info) => {
    if (state.options.refuseExec === true) return reject();
    const channel = accept();
    channel.on('error', () => undefined);
    state.running += 1;
    state.peak = Math.max(state.peak, state.running);
    channel.once('close', () => {
      state.running -= 1;
    });
    const exec = createScriptedExec(channel, info.command, state.execs.length, serverSide);
    state.commands.push(info.command);
    state.execs.push(exec);
    state.waiters.get(exec.index)?.(exec);
    (state.options.onExec ?? runInShell)(exec);
    // Drain stdin, because unread input would prevent the channel from closing.
    channel.resume();
    return undefined;
  });
}

function createScriptedExec(
  channel: ServerChannel,
  command: string,
  index: number,
  connection: ServerSideConnection,
): ScriptedExec {
  let begun = false;
  const begin = (): void => {
    if (!begun) channel.write(BEGIN_LINE);
    begun = true;
  };
  return {
    command,
    index,
    channel,
    connection,
    greet: (data) => void channel.write(data),
    stdout: (data) => {
      begin();
      channel.write(data);
    },
    stderr: (data) => void channel.stderr.write(data),
    sendExitStatus: (code) => channel.exit(code),
    exit: (code) => {
      channel.exit(code);
      channel.end();
    },
    exitBySignal: (name) => {
      channel.exit(name);
      channel.end();
    },
    flushed: () => new Promise((resolve) => channel.stderr.write(Buffer.alloc(3 * 1024 * 1024), () => resolve())),
    closeSilently: () => channel.close(),
  };
}
