/**
 * Runs a real OpenSSH server as the current user, with its own configuration, keys and loopback port. Tests that need
 * it are skipped if `sshd` is missing, with the reason in their name.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { type TestKey, generateTestKey, getSharedRsaKey } from './keys.ts';
import { closeServer, listenOnLoopback } from './listen.ts';

export interface Sshd {
  readonly host: string;
  readonly port: number;
  /** The user who runs the tests, which is the only one who can log in. */
  readonly user: string;
  readonly hostKeys: readonly TestKey[];
  knownHostsText(): string;
  close(): Promise<void>;
}

export interface SshdOptions {
  readonly authorizedKeys: readonly TestKey[];
  readonly hostKeys?: readonly TestKey[];
  /** Additional lines for sshd_config. */
  readonly config?: readonly string[];
  /** A command prefix for starting sshd, for example to run it in its own namespace. */
  readonly within?: readonly string[];
}

const CANDIDATES = ['/usr/sbin/sshd', '/usr/local/sbin/sshd', '/usr/bin/sshd'];

export function findSshd(): string | null {
  return CANDIDATES.find((path) => existsSync(path)) ?? null;
}

/** Returns the reason why tests against `sshd` must be skipped, for use in their names, or null if they can run. */
export function findSshdSkipReason(): string | null {
  if (findSshd() === null) return 'sshd is not installed';
  return /(?:nologin|false)$/.test(userInfo().shell ?? '') ? 'this user has no login shell' : null;
}

export async function startSshd(options: SshdOptions): Promise<Sshd> {
  const binary = findSshd();
  if (binary === null) throw new Error('sshd is not installed');
  const directory = mkdtempSync(join(tmpdir(), 'lockstep-sshd-'));
  const hostKeys = options.hostKeys ?? [generateTestKey('ed25519'), generateTestKey('ecdsa'), getSharedRsaKey()];
  const port = await findFreePort();
  const config = writeConfig(directory, port, hostKeys, options);
  // When run as root, sshd requires its privilege separation directory, which the packaged service normally creates at
  // startup.
  if (process.getuid?.() === 0 && !existsSync('/run/sshd')) mkdirSync('/run/sshd', { mode: 0o755 });
  const child = spawn('/usr/bin/env', [...(options.within ?? []), binary, '-D', '-e', '-f', config], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  await waitUntilListening(child);
  return {
    host: '127.0.0.1',
    port,
    user: userInfo().username,
    hostKeys,
    knownHostsText: () => hostKeys.map((key) => `[127.0.0.1]:${port} ${key.publicText}\n`).join(''),
    close: async () => {
      const exited = new Promise((resolve) => child.once('exit', resolve));
      if (child.kill('SIGTERM')) await exited;
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

function writeConfig(directory: string, port: number, hostKeys: readonly TestKey[], options: SshdOptions): string {
  const put = (name: string, text: string): string => {
    const path = join(directory, name);
    writeFileSync(path, text, { mode: 0o600 });
    return path;
  };
  const authorized = put('authorized_keys', options.authorizedKeys.map((key) => `${key.publicText}\n`).join(''));
  const lines = [
    // The test's lines come first, because sshd uses the first value that it reads for a keyword.
    ...(options.config ?? []),
    `Port ${port}`,
    'ListenAddress 127.0.0.1',
    ...hostKeys.map((key, index) => `HostKey ${put(`host_key_${index}`, key.privateText)}`),
    `AuthorizedKeysFile ${authorized}`,
    'PidFile none',
    'StrictModes no',
    'UsePAM no',
    'PermitRootLogin prohibit-password',
    'PasswordAuthentication no',
    'KbdInteractiveAuthentication no',
    'MaxStartups 200:30:300',
    'LogLevel INFO',
  ];
  return put('sshd_config', `${lines.join('\n')}\n`);
}

async function findFreePort(): Promise<number> {
  const probe = createServer();
  const port = await listenOnLoopback(probe);
  await closeServer(probe);
  return port;
}

async function waitUntilListening(child: ChildProcess): Promise<void> {
  let text = '';
  await new Promise<void>((resolve, reject) => {
    child.stderr?.on('data', (chunk: Buffer) => {
      if (text.length < 10_000) text += chunk.toString();
      if (text.includes('Server listening on')) resolve();
    });
    child.once('error', reject);
    child.once('exit', (code) => reject(new Error(`sshd exited with ${code}: ${text}`)));
  });
}
