/**
 * Compares the built `lockstep status` on the lab's three healthy members with `ssh MEMBER lxc cluster list` on each
 * member in turn. Every run is a new process with new connections, and Lockstep has no database. The uncounted first
 * round fills its cache of measured binaries. On stand-in members, the baseline logs in as root, so it needs no sudo, while Lockstep uses
 * sudo in every access mode. One more contestant has a running service, whose connections it uses.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { isServiceListening } from '../../../src/adapters/console/socket.ts';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { ACCESS_MODES, SSH_CLIENTS, type SshClient } from '../../../src/domain/observation/cluster-config.ts';
import { type Lab, startLab } from '../lab/lab.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { newDirectory, removeDirectories } from '../../support/lab/cluster.ts';
import { CLI, ensureBuilt } from '../../support/runner/build.ts';
import { runProcess } from './baselines.ts';
import { type Contestant, formatRatio, measureInTurns, printComparison } from './stats.ts';

const MAX_RATIO = { 'node-ssh': 1, openssh: 1.5 } as const;
const MAX_SERVICE_RATIO = 0.5;

/** Resolves to true if every ratio is within the limit. */
export async function benchStatus(rounds: number): Promise<boolean> {
  ensureBuilt();
  const lab = await startLab();
  try {
    const baseline = createBaseline(lab);
    let met = true;
    for (const mode of ACCESS_MODES) {
      const configPath = await setUpAccess(lab, mode);
      const alone = SSH_CLIENTS.map((client) => ({ limit: MAX_RATIO[client], ...createStatus(configPath, client) }));
      const served = {
        ...createStatus(configPath, 'node-ssh'),
        name: 'lockstep status with a service',
        limit: MAX_SERVICE_RATIO,
      };
      const ours = [...alone, served];
      const service = await startService(served.directory);
      const getSeries = await measureInTurns([...ours, baseline], rounds).finally(() => service.kill());
      await once(service, 'close');
      const ratios = ours.map((each) =>
        formatRatio(`${each.name} / ssh`, getSeries(each), getSeries(baseline), each.limit),
      );
      const title = `Status of ${lab.members.length} real members, ${mode} access, ${rounds} rounds`;
      met = printComparison(title, [...ours, baseline].map(getSeries), ratios) && met;
    }
    return met;
  } finally {
    await lab.down();
    removeDirectories();
  }
}

/** `lockstep status` exits with code 0 only for a healthy cluster, so a run that fails early cannot be counted. */
function createStatus(labConfigPath: string, client: SshClient): Contestant & { readonly directory: string } {
  const directory = newDirectory();
  const config = parseDocument(readFileSync(labConfigPath, 'utf8'));
  config.setIn(['clusters', 'lab', 'ssh', 'client'], client);
  if (client === 'openssh') {
    // An empty file keeps this machine's OpenSSH configuration out of the measurement, as in the baseline.
    const sshConfigPath = join(directory, 'ssh_config');
    writeFileSync(sshConfigPath, '');
    config.setIn(['clusters', 'lab', 'ssh', 'config'], sshConfigPath);
  }
  writeFileSync(join(directory, 'clusters.yaml'), String(config));
  const args = [
    `XDG_CACHE_HOME=${directory}`,
    process.execPath,
    CLI,
    'status',
    '--config',
    'clusters.yaml',
    '--data',
    'data',
  ];
  return { directory, name: `lockstep status with ${client}`, run: () => runProcess('env', args, directory) };
}

export async function startService(directory: string, cli: string = CLI): Promise<ChildProcess> {
  const service = spawn(process.execPath, [cli, 'start', '--config', 'clusters.yaml', '--data', 'data'], {
    cwd: directory,
    stdio: 'ignore',
  });
  while (!(await isServiceListening(join(directory, 'data')))) {
    if (service.exitCode !== null) throw new Error(`the service exited with code ${service.exitCode}`);
    await sleep(100);
  }
  return service;
}

function createBaseline({ members, key, knownHosts, kind }: Lab): Contestant {
  const options = [
    'BatchMode=yes',
    'IdentitiesOnly=yes',
    'StrictHostKeyChecking=yes',
    `UserKnownHostsFile=${knownHosts}`,
  ];
  const common = ['-F', '/dev/null', '-i', key, ...options.flatMap((option) => ['-o', option])];
  // Real members do not let root log in.
  const [user, sudo] = kind === 'real' ? ['ops', 'sudo '] : ['root', ''];
  return {
    name: 'ssh MEMBER lxc cluster list, in turn',
    async run() {
      for (const { host, port } of members)
        await runProcess('ssh', [
          ...common,
          '-p',
          String(port),
          `${user}@${host}`,
          `${sudo}/snap/bin/lxc cluster list`,
        ]);
    },
  };
}
