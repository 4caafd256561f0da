/** Starts the measured program, enters a line through one of its interfaces, and returns what that has cost. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { needsService } from '../../../../src/messages/cli/manual.ts';
import type { Cleanup } from '../../../support/e2e/chat-world.ts';
import type { Chats, Platform } from './chats.ts';
import { getCommandName, type Line, needsApprover, toShellArguments } from './lines.ts';

export interface Site {
  readonly cli: string;
  /** It holds `bench.yaml`. */
  readonly directory: string;
  readonly dataDir: string;
  readonly chats: Chats;
}

export interface Usage {
  readonly cpuMs: number;
  /** A command's peak, or what the service's peak has added to its resident memory. */
  readonly mb: number;
  readonly stallMs?: number;
}

export interface Outcome {
  readonly failure: string | null;
  /** Of the command's own process. */
  readonly own?: Usage;
}

const MONITOR = fileURLToPath(new URL('monitor.cjs', import.meta.url));
export const TIMEOUT_MS = 120_000;
/** For these commands, 2 means a critical cluster, and 3 an error. */
const PLUGINS = ['status', 'check', 'ok-to-stop'];
/** These commands load the chat tokens. The others would only pay for reading the certificate. */
const WITH_CHATS = ['start', 'doctor', 'register', 'config'];

function launch(
  { cli, directory, dataDir, chats }: Site,
  args: readonly string[],
  channel: 'pipe' | 'ipc',
): ChildProcess {
  const paths = { HOME: directory, LOCKSTEP_CONFIG: 'bench.yaml', LOCKSTEP_DATA: dataDir };
  return spawn(process.execPath, ['--require', MONITOR, cli, ...args], {
    cwd: directory,
    env: { PATH: process.env.PATH, ...paths, ...(WITH_CHATS.includes(args[0]) && chats.variables) },
    stdio: ['pipe', 'pipe', 'pipe', channel],
  });
}

/** Resolves with the output from now until every pattern has matched. Rejects if the process exits first. */
function readUntil(child: ChildProcess, ...patterns: readonly RegExp[]): Promise<string> {
  let output = '';
  return new Promise((resolve, reject) => {
    const fail = (): void => reject(new Error(`lockstep exited before ${patterns.join()}:\n${output}`));
    const read = (chunk: Buffer): void => {
      output += String(chunk);
      if (!patterns.every((pattern) => pattern.test(output))) return;
      for (const stream of [child.stdout, child.stderr]) stream.off('data', read);
      child.off('close', fail);
      resolve(output);
    };
    for (const stream of [child.stdout, child.stderr]) stream.on('data', read);
    child.once('close', fail);
  });
}

function getUser(line: Line): string {
  return needsApprover(line) ? 'bob' : 'alice';
}

export async function enterInShell(site: Site, line: Line): Promise<Outcome> {
  const name = getCommandName(line);
  const args = [...toShellArguments(line), ...(needsService(name) && !line.only ? ['--as', getUser(line)] : [])];
  if (line.text.startsWith('backup create')) rmSync(join(site.directory, args[2]), { force: true });
  const child = launch(site, args, 'pipe');
  let errors = '';
  child.stderr.on('data', (chunk) => (errors += String(chunk)));
  child.stdout.resume();
  child.stdin.end(line.input);
  const ended = Promise.all([once(child, 'close'), readText(child.stdio[3])]);
  if (line.until !== undefined) await readUntil(child, line.until).then(() => child.kill());
  const [[code], usage] = await ended;
  const hasFailed = line.until === undefined && !(PLUGINS.includes(name) ? [0, 1, 2] : [0, 1]).includes(code);
  const failure = hasFailed || errors.includes('Internal error') ? `exit code ${code}: ${errors}` : null;
  return { failure, own: usage === '' ? undefined : JSON.parse(usage) };
}

function stopLater(cleanup: Cleanup, child: ChildProcess): void {
  const closed = once(child, 'close');
  cleanup.push(() => (child.kill(), closed));
}

/** Attaches a console to the service. It takes its lines one at a time, so a reply to `version` marks the end of one. */
export async function openConsole(cleanup: Cleanup, site: Site): Promise<(line: Line) => Promise<Outcome>> {
  const child = launch(site, ['console', '--json'], 'pipe');
  stopLater(cleanup, child);
  const enter = async (line: Line): Promise<Outcome> => {
    const end = getCommandName(line) === 'version' ? '' : 'version\n';
    child.stdin.write(
      `/as ${getUser(line)}\n${line.text}${getCommandName(line) === 'approve' ? ' --no-wait' : ''}\n${end}`,
    );
    const output = await readUntil(child, /"data":\{"kind":"version"/);
    return { failure: /"data":\{"kind":"problem".*/.exec(output)?.[0] ?? null };
  };
  await enter({ text: 'version' });
  return enter;
}

export type Service = ReturnType<typeof startService>;

export function startService(cleanup: Cleanup, site: Site) {
  const child = launch(site, ['start'], 'ipc');
  stopLater(cleanup, child);
  child.on('message', (message) => Object.entries(message).forEach(([kind, value]) => child.emit(kind, value)));
  const receive = async (kind: string) => (await once(child, kind, { signal: AbortSignal.timeout(TIMEOUT_MS) }))[0];
  return {
    connected: readUntil(child, /Slack: connected/, /Discord: connected/),
    /** Returns the usage since the previous call. */
    takeUsage(): Promise<Usage> {
      child.send('usage');
      return receive('usage');
    },
    async enterInChat(platform: Platform, { text }: Line): Promise<Outcome> {
      const [{ problem }] = await Promise.all([receive('handled'), site.chats.type(platform, text)]);
      return { failure: problem?.text ?? null };
    },
  };
}
