/**
 * Measures the CPU time that one probe costs a real member, and compares it with the probe of 0.4.0 on the same members.
 * The time is that of the members' cgroups, so it includes sshd, sudo, snapd and the daemon. It is averaged over the
 * members, because the leader answers the queries of all.
 */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { type Lab, preparePackaging, startLab } from '../lab/lab.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { removeDirectories } from '../../support/lab/cluster.ts';
import { CLI, ensureBuilt, ROOT } from '../../support/runner/build.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { runProcess } from './baselines.ts';
import { formatRatio, measureInTurns, printComparison } from './stats.ts';
import { createStatus, startService } from './status-bench.ts';

const MAX_RATIO = 1.1;
const RELEASE_COMMIT = '093031d0';

export async function benchProbeCost(rounds: number): Promise<boolean> {
  ensureBuilt();
  const release = extractRelease();
  try {
    await runProcess('npm', ['run', 'build'], release.path);
    const releasedCli = CLI.replace(join(ROOT, '/'), join(release.path, '/'));
    const isMetWithSnap = await compareOn('snap', releasedCli, rounds);
    return (await compareOn('incus', releasedCli, rounds)) && isMetWithSnap;
  } finally {
    release.remove();
    removeDirectories();
  }
}

/** Extracts the release's source into a temporary folder, where it runs with the dependencies of this checkout. */
function extractRelease(): ReturnType<typeof makeTemporaryDirectory> {
  const folder = makeTemporaryDirectory('lockstep-bench-release-');
  const archive = execFileSync('git', ['archive', RELEASE_COMMIT], { cwd: ROOT, maxBuffer: 1e9 });
  execFileSync('tar', ['-x', '-C', folder.path], { input: archive });
  symlinkSync(join(ROOT, 'node_modules'), join(folder.path, 'node_modules'));
  return folder;
}

async function compareOn(packaging: 'snap' | 'incus', releasedCli: string, rounds: number): Promise<boolean> {
  await preparePackaging(packaging);
  const lab = await startLab({ kind: 'real', packaging });
  try {
    const config = await setUpAccess(lab, 'restricted');
    const present = await startVersion(lab, config, 'this version', CLI);
    const released = await startVersion(lab, config, '0.4.0', releasedCli);
    const getSeries = await measureInTurns([present, released], rounds, () => readMeanCpuMs(lab)).finally(() => {
      for (const { service } of [present, released]) service.kill();
    });
    await Promise.all([present, released].map(({ service }) => once(service, 'close')));
    const title = `CPU time of one probe per member: ${packaging}, restricted access, open connections, ${rounds} rounds`;
    const ratio = formatRatio('this version / 0.4.0', getSeries(present), getSeries(released), MAX_RATIO);
    return printComparison(title, [present, released].map(getSeries), [ratio]);
  } finally {
    await lab.down();
  }
}

/** A member has one `lockstep-member`, so each version installs its own before its turn. */
async function startVersion(lab: Lab, config: string, name: string, cli: string) {
  const status = createStatus(config, 'node-ssh', cli);
  const script = await runProcess(process.execPath, [cli, 'member-setup', '--config', config]);
  const service = await startService(status.directory, cli);
  return {
    ...status,
    name,
    prepare: () => Promise.all(lab.members.map((member) => lab.runOnDisk(member.name, script))),
    service,
  };
}

/** Reads the counters from outside, so that reading them costs the members nothing. */
function readMeanCpuMs({ members, place }: Lab): number {
  const used = members.map(({ name }) => {
    const [init] = readFileSync(join(place.dir, name, 'init.pid'), 'utf8').split(' ');
    const stat = readFileSync(`/proc/${init}/root/sys/fs/cgroup/cpu.stat`, 'utf8');
    return Number(/^usage_usec (\d+)/.exec(stat)?.[1]) / 1000;
  });
  return used.reduce((sum, ms) => sum + ms, 0) / members.length;
}
