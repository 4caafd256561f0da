/**
 * The SSH server of one simulated member: a real server on loopback that supports only public key authentication and
 * exec requests. Output, exit codes and signals are passed through unchanged. As with a real sshd, a command keeps
 * running if its client disconnects.
 */
import type { ChildProcess } from 'node:child_process';
import ssh2 from 'ssh2';
import type { AuthContext, Connection, ServerChannel } from 'ssh2';
import { parseEnvelopeLength } from '../../lxd/envelope.ts';
import { openListener } from './listener.ts';

export interface MemberServer {
  readonly port: number;
  /** Returns the number of commands that are currently running. */
  running(): number;
  close(): Promise<void>;
}

export interface MemberServerOptions {
  readonly host: string;
  /** The port to listen on, or 0 for any free port. */
  readonly port: number;
  readonly hostKey: string;
  /** The only authorized client key, as `ssh-ed25519 AAAA…`. */
  readonly clientKey: string;
  /**
   * Starts a process for the command, or returns the reason for refusing it. `input` is the script received on standard
   * input, which may be incomplete, or null if the command was not built by `buildEnvelope`.
   */
  readonly start: (command: string, input: string | null) => ChildProcess | { readonly refusal: string };
  readonly onActivity: () => void;
  /** While the host is off, the server drops each connection on its next use. */
  readonly isOff?: () => boolean;
  /** While the host is silent, new connections time out. */
  readonly isSilent?: () => boolean;
}

function isAuthorized(context: AuthContext, clientKey: string): boolean {
  if (context.method !== 'publickey') return false;
  const allowed = ssh2.utils.parseKey(clientKey);
  if (allowed instanceof Error) return false;
  if (context.key.algo !== allowed.type || !context.key.data.equals(allowed.getPublicSSH())) return false;
  if (context.signature === undefined) return true;
  return context.blob !== undefined && allowed.verify(context.blob, context.signature);
}

export async function openMemberServer(options: MemberServerOptions): Promise<MemberServer> {
  const children = new Set<ChildProcess>();
  const clients = new Set<Connection>();
  const server = new ssh2.Server({ hostKeys: [options.hostKey] }, (client) => {
    clients.add(client);
    options.onActivity();
    client.on('error', () => undefined);
    client.on('close', () => clients.delete(client));
    client.on('authentication', (context) => {
      if (options.isOff?.() === true) client.end();
      else if (isAuthorized(context, options.clientKey)) context.accept();
      else context.reject(['publickey']);
    });
    client.on('session', (acceptSession) => {
      if (options.isOff?.() === true) {
        client.end();
        return;
      }
      const session = acceptSession();
      session.on('exec', (accept, _reject, info) => {
        options.onActivity();
        serveExec(accept(), info.command, options, children);
      });
    });
  });
  const listener = await openListener(options, (socket) => server.injectSocket(socket));
  return {
    port: listener.port,
    running: () => children.size,
    async close() {
      for (const child of children) killGroup(child);
      for (const client of clients) client.end();
      await listener.close();
    },
  };
}

function killGroup(child: ChildProcess): void {
  if (child.pid === undefined) return;
  try {
    process.kill(-child.pid, 'SIGKILL');
  } catch {
    // The process group has already exited.
  }
}

/**
 * Buffers the script that a command from `buildEnvelope` receives on standard input, because the script is inspected
 * before it runs. Any data after the script is streamed, as is the standard input of any other command.
 */
function serveExec(
  channel: ServerChannel,
  command: string,
  options: MemberServerOptions,
  children: Set<ChildProcess>,
): void {
  const length = parseEnvelopeLength(command);
  if (length === null) return startExec(channel, { command, input: null, script: null }, options, children);
  let input = Buffer.alloc(0);
  const onData = (chunk: Buffer): void => {
    input = Buffer.concat([input, chunk]);
    if (input.length >= length) begin();
  };
  const begin = (): void => {
    channel.off('data', onData).off('end', begin).pause();
    startExec(channel, { command, input, script: input.toString('utf8', 0, length) }, options, children);
  };
  channel.on('data', onData).on('end', begin);
}

function startExec(
  channel: ServerChannel,
  {
    command,
    input,
    script,
  }: { readonly command: string; readonly input: Buffer | null; readonly script: string | null },
  options: MemberServerOptions,
  children: Set<ChildProcess>,
): void {
  const child = options.start(command, script);
  if ('refusal' in child) {
    channel.stderr.write(`${child.refusal}\n`);
    channel.exit(126);
    channel.end();
    return;
  }
  children.add(child);
  channel.on('error', () => undefined);
  channel.stderr.on('error', () => undefined);
  child.stdin?.on('error', () => undefined);
  if (input !== null) child.stdin?.write(input);
  if (child.stdin !== null) channel.pipe(child.stdin);
  child.stdout?.on('error', () => undefined).pipe(channel, { end: false });
  child.stderr?.on('error', () => undefined).pipe(channel.stderr, { end: false });
  child.on('error', () => undefined);
  child.on('close', (code, signal) => {
    children.delete(child);
    options.onActivity();
    if (!channel.writable) return;
    if (signal === null) channel.exit(code ?? 255);
    else channel.exit(signal.replace(/^SIG/, ''), false, '');
    channel.end();
  });
}
