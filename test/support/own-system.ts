/** A machine of its own for a test that installs and starts things: `own-system.sh`, and what is typed in it. */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { makeTemporaryDirectory } from './temporary-directory.ts';

const SCRIPT = fileURLToPath(new URL('own-system.sh', import.meta.url));
const START_MS = 60_000;

export interface OwnSystem {
  /** The path by which this machine sees a file of that one. */
  place(path: string): string;
  /** Typed by root in his home, one command after the other until one fails. */
  type(text: string, input?: string): { readonly code: number | null; readonly said: string };
  /** The same, and nobody waits for its end. */
  begin(text: string): void;
  close(): Promise<void>;
}

export async function startOwnSystem(): Promise<OwnSystem> {
  const folder = makeTemporaryDirectory('lockstep-system-');
  const outer = spawn(SCRIPT, [folder.path], { stdio: ['ignore', 'inherit', 'inherit'] });
  const ended = new Promise<void>((resolve) => outer.once('close', () => resolve()));
  const { pid } = outer;
  const init = (): string => readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim();
  const enter = (text: string): readonly string[] => {
    const home = ['env', '-i', 'HOME=/root', 'LANG=C.UTF-8', `PATH=${process.env['PATH'] ?? ''}`];
    return ['-t', init(), '--all', '--', ...home, 'bash', '--norc', '-euo', 'pipefail', '-c', `cd; ${text}`];
  };
  const system: OwnSystem = {
    place: (path) => `/proc/${init()}/root${path}`,
    type(text, input = '') {
      const { status, stdout, stderr } = spawnSync('nsenter', enter(text), { input, encoding: 'utf8' });
      return { code: status, said: `${stdout}${stderr}` };
    },
    begin(text) {
      spawn('nsenter', enter(text), { stdio: 'ignore' });
    },
    async close() {
      outer.kill('SIGKILL');
      await ended;
      await removeGroup(basename(folder.path));
      folder.remove();
    },
  };
  for (let waited = 0; waited < START_MS; waited += 200) {
    if (system.type('systemctl is-system-running --wait').said.startsWith('running')) return system;
    await sleep(200);
  }
  await system.close();
  throw new Error('systemd does not run in a copy of this machine');
}

/** Its processes need a moment to end. */
async function removeGroup(name: string): Promise<void> {
  const places = ['/sys/fs/cgroup/unified', '/sys/fs/cgroup'].map((path) => `${path}/${name}`);
  const group = places.find((path) => existsSync(path)) ?? null;
  if (group === null) return;
  for (let tries = 0; tries < 50; tries += 1) {
    spawnSync('find', [group, '-depth', '-type', 'd', '-exec', 'rmdir', '{}', ';']);
    if (!existsSync(group)) return;
    await sleep(100);
  }
}
