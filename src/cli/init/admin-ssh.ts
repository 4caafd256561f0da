/**
 * The administrator's own OpenSSH login, which only `init` and `update-program` use. Unlike Lockstep's transport, it may prompt for
 * a passphrase, a password or a second factor, so it opens one shared connection per host. It accepts only the host
 * keys that were passed to `trust`, and never writes to the administrator's known_hosts.
 */
import { spawn, type SpawnOptions, spawnSync } from 'node:child_process';
import {
  appendFileSync,
  closeSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { getOsUser } from '../../adapters/system/process-identity.ts';
import { findCaller } from '../../config/caller.ts';
import { err, ok, type Result } from '../../domain/common/result.ts';
import type { SshHop } from '../../domain/observation/ssh-route.ts';
import { joinWords, quoteSshPath, quoteSshValue } from '../../text/ssh-command.ts';
import { giveToOwner } from '../shared/directory.ts';

/** What ssh is asked to connect to. Null values are left to the OpenSSH configuration. */
export interface Destination extends SshHop {
  /** Jump hosts that replace those of the OpenSSH configuration. */
  readonly jumps: readonly string[];
  /** Connects to this host instead, with all other settings of `host`. */
  readonly hostName?: string;
  readonly hostKeyAlias?: string;
}

export interface SshOutput {
  /** Null if ssh was killed, which happens after the timeout. */
  readonly code: number | null;
  readonly stdout: Buffer;
  readonly stderr: string;
}

/** The settings that `ssh -G` prints, by lowercase keyword. Repeated keywords are joined with line breaks. */
export type SshSettingsDump = ReadonlyMap<string, string>;

interface SshInput {
  readonly text: string;
  /** More input, which is held back until the command has printed `prompt`. */
  readonly reply?: { readonly prompt: string; readonly text: string };
}

interface HostKeyScan {
  /** The debug log of the connection to the destination. */
  readonly log: string;
  /** What ssh added to the known_hosts lines that it was given. */
  readonly added: string;
  readonly stderr: string;
}

export interface AdminSsh {
  /** A private directory that is removed at the end. */
  readonly directory: string;
  /** The administrator's name and home directory on this host. */
  readonly user: string;
  readonly home: string;
  /** Formats the command with which the administrator can try this login. */
  formatCommand(destination: Destination): string;
  dumpSettings(destination: Destination): Promise<Result<SshSettingsDump, string>>;
  /** Connects without logging in. The jump hosts must be connected already. */
  scan(destination: Destination, knownHostsLines: readonly string[]): Promise<HostKeyScan>;
  trust(knownHostsLines: readonly string[]): void;
  /** Logs in, unless the connection is already open. */
  connect(destination: Destination): Promise<Result<null, string>>;
  exec(destination: Destination, command: string, input: SshInput): Promise<SshOutput>;
  /** Closes the connections. It is synchronous, so that it also works while the process exits. */
  close(): void;
}

const CONNECT_TIMEOUT_S = 10;
const COMMAND_TIMEOUT_MS = 120_000;
const MAX_OUTPUT_BYTES = 4 * 1024 * 1024;
const SIGNAL_EXITS = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const;
const SOCKET_PREFIX = 'c';
/** The path of a control socket is limited to 103 bytes, and ssh passes the configuration's path to a shell unquoted. */
const USABLE_PARENT = /^\/[\w./-]{0,24}$/;

const ENFORCED_OPTIONS: Readonly<Record<string, string>> = {
  // OpenSSH has these three since versions 8.5 and 8.7.
  IgnoreUnknown: 'KnownHostsCommand,StdinNull,ForkAfterAuthentication,UseKeychain',
  KnownHostsCommand: 'none',
  StdinNull: 'no',
  ForkAfterAuthentication: 'no',
  StrictHostKeyChecking: 'yes',
  GlobalKnownHostsFile: '/dev/null',
  NoHostAuthenticationForLocalhost: 'no',
  VerifyHostKeyDNS: 'no',
  UpdateHostKeys: 'no',
  CheckHostIP: 'no',
  HashKnownHosts: 'no',
  FingerprintHash: 'sha256',
  ForwardAgent: 'no',
  ForwardX11: 'no',
  ClearAllForwardings: 'yes',
  PermitLocalCommand: 'no',
  RemoteCommand: 'none',
  RequestTTY: 'no',
  LogLevel: 'INFO',
  ControlMaster: 'auto',
  // Only matters if Lockstep is killed before it closes the connections.
  ControlPersist: '15m',
  ConnectTimeout: String(CONNECT_TIMEOUT_S),
  ServerAliveInterval: '10',
};

interface AdminSshOptions {
  readonly sshConfig: string | null;
  readonly isInteractive: boolean;
}

/** The user and the environment in which ssh runs. Empty for those of this process. */
type Identity = Pick<SpawnOptions, 'uid' | 'gid' | 'env'>;

/** The connections are logged in as the administrator, so they are also closed when the process ends. */
export function openAdminSsh(options: AdminSshOptions): AdminSsh {
  const ssh = createAdminSsh(options);
  const handlers = Object.entries(SIGNAL_EXITS).map(([signal, code]) => ({ signal, exit: () => process.exit(code) }));
  const close = (): void => {
    process.off('exit', close);
    for (const { signal, exit } of handlers) process.off(signal, exit);
    ssh.close();
  };
  process.on('exit', close);
  for (const { signal, exit } of handlers) process.on(signal, exit);
  return { ...ssh, close };
}

function createAdminSsh({ sshConfig, isInteractive }: AdminSshOptions): AdminSsh {
  const caller = findCaller();
  const identity: Identity = caller ?? {};
  const home = caller?.env['HOME'] ?? homedir();
  const directory = mkdtempSync(join(USABLE_PARENT.test(tmpdir()) ? tmpdir() : '/tmp', 'lockstep-'));
  giveToOwner(directory, caller);
  let fileCount = 0;
  const createFile = (text: string): string => {
    const path = join(directory, `f${fileCount++}`);
    writeFileSync(path, text, { mode: 0o600, flag: 'wx' });
    giveToOwner(path, caller);
    return path;
  };
  const knownHosts = createFile('');
  const includes = formatIncludes(sshConfig === null ? [join(home, '.ssh/config'), SYSTEM_CONFIG] : [sshConfig]);
  const options = {
    ...ENFORCED_OPTIONS,
    BatchMode: isInteractive ? 'no' : 'yes',
    UserKnownHostsFile: knownHosts,
    ControlPath: join(directory, `${SOCKET_PREFIX}%C`),
  };
  // ssh uses the first value that it reads, and passes only -F on to the processes for jump hosts.
  const ownConfig = createFile(joinLines([...Object.entries(options).map((entry) => entry.join(' ')), ...includes]));
  const adminConfig = createFile(joinLines(includes));
  const run = (args: readonly string[], input: SshInput = { text: '' }): Promise<SshOutput> =>
    runSsh(args, input, createFile(''), identity);

  return {
    directory,
    user: caller?.name ?? getOsUser(),
    home,
    formatCommand: (destination) => formatCommand(destination, sshConfig),
    async dumpSettings(destination) {
      const output = await run(['-F', adminConfig, '-G', ...listDestinationArguments(destination)]);
      return output.code === 0 ? ok(parseSettingsDump(output.stdout.toString())) : err(formatSshError(output));
    },
    async scan(destination, knownHostsLines) {
      const known = joinLines(knownHostsLines);
      const [keys, log] = [createFile(known), createFile('')];
      const scanOptions = listOptions({
        StrictHostKeyChecking: 'accept-new',
        UserKnownHostsFile: quoteSshPath(keys),
        PreferredAuthentications: 'none',
        ControlPath: 'none',
        LogLevel: 'DEBUG1',
      });
      // A server may accept a login without authentication, so there must be a command that ends.
      const { stderr } = await run([
        '-F',
        ownConfig,
        '-E',
        log,
        ...scanOptions,
        ...listDestinationArguments(destination),
        'true',
      ]);
      return { log: readFileSync(log, 'utf8'), added: readFileSync(keys, 'utf8').slice(known.length), stderr };
    },
    trust: (lines) => appendFileSync(knownHosts, joinLines(lines)),
    async connect(destination) {
      const target = ['-F', ownConfig, ...listDestinationArguments(destination)];
      if ((await run(['-O', 'check', ...target])).code === 0) return ok(null);
      const output = await logIn(target, isInteractive ? null : createFile(''), identity);
      return output.code === 0 ? ok(null) : err(formatSshError(output));
    },
    exec: (destination, command, input) =>
      run(['-F', ownConfig, ...listDestinationArguments(destination), command], input),
    close() {
      for (const name of readdirSync(directory).filter((each) => each.startsWith(SOCKET_PREFIX)))
        spawnSync('ssh', ['-F', '/dev/null', '-S', join(directory, name), '-O', 'exit', 'host'], { stdio: 'ignore' });
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

export const SYSTEM_CONFIG = '/etc/ssh/ssh_config';

export function formatIncludes(paths: readonly string[]): readonly string[] {
  return paths.map((path) => `Include ${quoteSshValue(path.replaceAll(/[*?[\\]/g, '\\$&'))}`);
}

export function joinLines(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join('');
}

function listOptions(options: Readonly<Record<string, string | undefined>>): readonly string[] {
  return Object.entries(options).flatMap(([name, value]) => (value === undefined ? [] : ['-o', `${name}=${value}`]));
}

/** Returns the last arguments before the remote command. */
function listDestinationArguments({ user, host, port, jumps, hostName, hostKeyAlias }: Destination): readonly string[] {
  return [
    ...listOptions({ HostName: hostName?.replaceAll('%', '%%'), HostKeyAlias: hostKeyAlias }),
    ...(jumps.length === 0 ? [] : ['-J', jumps.join(',')]),
    ...(user === null ? [] : ['-l', user]),
    ...(port === null ? [] : ['-p', String(port)]),
    '--',
    host,
  ];
}

function formatCommand({ user, host, port, jumps, hostName }: Destination, sshConfig: string | null): string {
  return joinWords([
    'ssh',
    ...(sshConfig === null ? [] : ['-F', sshConfig]),
    ...listOptions({ HostName: hostName }),
    ...(jumps.length === 0 ? [] : ['-J', jumps.join(',')]),
    ...(port === null || port === 22 ? [] : ['-p', String(port)]),
    user === null ? host : `${user}@${host}`,
  ]);
}

function parseSettingsDump(text: string): SshSettingsDump {
  const settings = new Map<string, string>();
  for (const [, keyword = '', value = ''] of text.matchAll(/^(\S+) (.*)$/gm))
    settings.set(keyword, settings.has(keyword) ? `${settings.get(keyword)}\n${value}` : value);
  return settings;
}

const MAX_ERROR_LINES = 3;
const MAX_ERROR_LENGTH = 400;

export function formatSshError({ code, stderr }: Pick<SshOutput, 'code' | 'stderr'>): string {
  if (code === null) return `ssh was stopped after ${COMMAND_TIMEOUT_MS / 1000} s, or after too much output`;
  const lines = stderr.split(/[\r\n]+/).filter((line) => !/^\s*$|^debug\d|^OpenSSH_| UNKNOWN port 65535/.test(line));
  if (lines.length === 0) return `ssh exited with code ${code}`;
  return lines.slice(-MAX_ERROR_LINES).join(' ').slice(-MAX_ERROR_LENGTH);
}

/** Standard error goes to a file, because a connection that stays open in the background would hold a pipe open. */
function runSsh(
  args: readonly string[],
  { text, reply }: SshInput,
  stderrPath: string,
  identity: Identity,
): Promise<SshOutput> {
  const stderr = openSync(stderrPath, 'w');
  const child = spawn('ssh', args, { ...identity, stdio: ['pipe', 'pipe', stderr] });
  closeSync(stderr);
  const abandon = (): void => {
    child.kill('SIGKILL');
    child.stdout?.destroy();
  };
  const timer = setTimeout(abandon, COMMAND_TIMEOUT_MS);
  const chunks: Buffer[] = [];
  let size = 0;
  child.stdout?.on('data', (chunk: Buffer) => {
    size += chunk.length;
    if (size > MAX_OUTPUT_BYTES) abandon();
    else chunks.push(chunk);
    if (reply !== undefined && child.stdin?.writable === true && Buffer.concat(chunks).includes(reply.prompt))
      child.stdin.end(reply.text);
  });
  // ssh may exit before it has read its input.
  child.stdin?.on('error', () => undefined).write(text);
  if (reply === undefined) child.stdin?.end();
  child.on('error', (error) => writeFileSync(stderrPath, `cannot start ssh (${error.message})`));
  return new Promise((resolve) => {
    child.once('close', (code) => {
      clearTimeout(timer);
      resolve({ code, stdout: Buffer.concat(chunks), stderr: readFileSync(stderrPath, 'utf8') });
    });
  });
}

/** Opens the shared connection. Without `stderrPath`, ssh writes to the terminal, where the user sees its instructions. */
function logIn(
  target: readonly string[],
  stderrPath: string | null,
  identity: Identity,
): Promise<Pick<SshOutput, 'code' | 'stderr'>> {
  const stderr = stderrPath === null ? 'inherit' : openSync(stderrPath, 'w');
  const child = spawn('ssh', ['-f', '-N', ...target], { ...identity, stdio: ['ignore', 'ignore', stderr] });
  if (stderr !== 'inherit') closeSync(stderr);
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    child.once('exit', (code) =>
      resolve({ code, stderr: stderrPath === null ? '' : readFileSync(stderrPath, 'utf8') }),
    );
  });
}
