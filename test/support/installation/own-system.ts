/**
 * An isolated copy of the host for tests that install software and start services. `own-system.sh` creates it, and this
 * module runs commands in it.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { ROOT } from '../runner/build.ts';
import { type Answer, type CommandResult, runCommand } from '../system/run-command.ts';
import { makeTemporaryDirectory } from '../system/temporary-directory.ts';

const SCRIPT = fileURLToPath(new URL('own-system.sh', import.meta.url));
const START_TIMEOUT_MS = 60_000;

/** Where the isolated system has this checkout, read-only. */
export const CHECKOUT = '/opt/test/checkout';
/** A shell command that installs `lockstep` from this checkout, for the Node.js that runs the tests. */
export const INSTALL_CHECKOUT = `printf '#!/bin/sh\\nexec /opt/test/node ${CHECKOUT}/dist/src/cli.js "$@"\\n' |
  install /dev/stdin /usr/local/bin/lockstep`;

/** A shell command that adds the drop-in which the container images of LXD and Incus apply to every service. */
export const ADD_CONTAINER_DROP_IN = `printf '%s\\n' '[Service]' ProcSubset=all ProtectProc=default ProtectControlGroups=no \\
  ProtectKernelTunables=no NoNewPrivileges=no LoadCredential= |
  install -D -m 644 /dev/stdin /run/systemd/system/service.d/zzz-lxc-service.conf; systemctl daemon-reload`;

export interface IsolatedSystem {
  /** Translates a path in the isolated system to the path under which the host can access it. */
  hostPath(path: string): string;
  /** Runs a script as root in root's home directory, stopping at the first command that fails. */
  exec(text: string, input?: string): { readonly code: number | null; readonly said: string };
  /** Like `exec`, but does not block this process, and answers prompts. */
  run(text: string, answers?: readonly Answer[]): Promise<CommandResult>;
  /** Adds a network interface on a bridge of the host. `address` has a prefix length. */
  plugIn(bridge: string, address: string): void;
  /** Starts a script as root in the background, without waiting for it to finish. */
  execInBackground(text: string): void;
  close(): Promise<void>;
}

export async function startIsolatedSystem(): Promise<IsolatedSystem> {
  const folder = makeTemporaryDirectory('lockstep-system-');
  const outer = spawn(SCRIPT, [folder.path, ROOT, process.execPath], { stdio: ['ignore', 'inherit', 'inherit'] });
  const ended = new Promise<void>((resolve) => outer.once('close', () => resolve()));
  const { pid } = outer;
  const getInitPid = (): string => readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim();
  const buildNsenterArgs = (text: string): readonly string[] => {
    const home = ['env', '-i', 'HOME=/root', 'LANG=C.UTF-8', `PATH=${process.env['PATH'] ?? ''}`];
    return ['-t', getInitPid(), '--all', '--', ...home, 'bash', '--norc', '-euo', 'pipefail', '-c', `cd; ${text}`];
  };
  const system: IsolatedSystem = {
    hostPath: (path) => `/proc/${getInitPid()}/root${path}`,
    exec(text, input = '') {
      const { status, stdout, stderr } = spawnSync('nsenter', buildNsenterArgs(text), { input, encoding: 'utf8' });
      return { code: status, said: `${stdout}${stderr}` };
    },
    run: (text, answers = []) => runCommand('nsenter', buildNsenterArgs(text), { answers }),
    plugIn(bridge, address) {
      const link = ['link', 'add', `${bridge}-sys`, 'up', 'master', bridge, 'type', 'veth', 'peer', 'name', 'eth0'];
      execFileSync('ip', [...link, 'netns', getInitPid()]);
      execFileSync('nsenter', buildNsenterArgs(`ip address add ${address} dev eth0; ip link set eth0 up`));
    },
    execInBackground(text) {
      spawn('nsenter', buildNsenterArgs(text), { stdio: 'ignore' });
    },
    async close() {
      outer.kill('SIGKILL');
      await ended;
      await removeCgroup(basename(folder.path));
      folder.remove();
    },
  };
  for (let waited = 0; waited < START_TIMEOUT_MS; waited += 200) {
    if (system.exec('systemctl is-system-running --wait').said.startsWith('running')) return system;
    await sleep(200);
  }
  await system.close();
  throw new Error('systemd did not start in the isolated system');
}

/** Removes the system's cgroup. Retries because its processes take a moment to exit. */
async function removeCgroup(name: string): Promise<void> {
  const candidates = ['/sys/fs/cgroup/unified', '/sys/fs/cgroup'].map((path) => `${path}/${name}`);
  const group = candidates.find((path) => existsSync(path)) ?? null;
  if (group === null) return;
  for (let tries = 0; tries < 50; tries += 1) {
    spawnSync('find', [group, '-depth', '-type', 'd', '-exec', 'rmdir', '{}', ';']);
    if (!existsSync(group)) return;
    await sleep(100);
  }
}
