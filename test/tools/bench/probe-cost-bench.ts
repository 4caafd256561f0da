/**
 * Measures the CPU time that monitoring's probes cost a real member, and compares it with the probe of 0.8.0 on the same
 * members. The time is that of the members' cgroups, so it includes sshd, sudo, snapd and the daemon. It is averaged over
 * the members, because the leader answers the queries of all.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { createClock } from '../../../src/adapters/system/clock.ts';
import { createIds } from '../../../src/adapters/system/ids.ts';
import { createTimers } from '../../../src/adapters/system/timers.ts';
import { requireCluster } from '../../support/contract/cluster.ts';
import { SILENT_LOG } from '../../support/system/silent-log.ts';
import { type Lab, preparePackaging, startLab } from '../lab/lab.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { removeDirectories } from '../../support/lab/cluster.ts';
import { CLI, ensureBuilt, ROOT } from '../../support/runner/build.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { runProcess } from './baselines.ts';
import { formatRatio, measureInTurns, printComparison } from './stats.ts';

const MAX_RATIO = 1.05;
const RELEASE_COMMIT = '9431b4a7';
/** What monitoring asks in four probes at the default interval of 60 s. */
const CYCLE = [
  { skipsLinkTests: false, measuresPools: false },
  { skipsLinkTests: true, measuresPools: false },
  { skipsLinkTests: true, measuresPools: true },
  { skipsLinkTests: true, measuresPools: false },
];

export async function benchProbeCost(rounds: number): Promise<boolean> {
  ensureBuilt();
  const release = extractRelease();
  try {
    await runProcess('npm', ['run', 'build'], release.path);
    const isMetWithSnap = await compareOn('snap', release.path, rounds);
    return (await compareOn('incus', release.path, rounds)) && isMetWithSnap;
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

async function compareOn(packaging: 'snap' | 'incus', releaseRoot: string, rounds: number): Promise<boolean> {
  await preparePackaging(packaging);
  const lab = await startLab({ kind: 'real', packaging });
  try {
    const config = await setUpAccess(lab, 'restricted');
    const tested = await loadVersion(lab, config, 'this version', ROOT);
    const released = await loadVersion(lab, config, '0.8.0', releaseRoot);
    const getSeries = await measureInTurns([tested, released], rounds, () => readMeanCpuMs(lab) / CYCLE.length);
    await Promise.all([tested.close(), released.close()]);
    const title = `CPU time of one probe per member: ${packaging}, restricted access, open connections, ${rounds} rounds`;
    const ratio = formatRatio('this version / 0.8.0', getSeries(tested), getSeries(released), MAX_RATIO);
    return printComparison(title, [tested, released].map(getSeries), [ratio]);
  } finally {
    await lab.down();
  }
}

/**
 * Loads the prober of the source tree at `root` into this process, because only monitoring skips the link tests. A member
 * has one `lockstep-member`, so each version installs its own before its turn.
 */
async function loadVersion(lab: Lab, config: string, name: string, root: string) {
  const load = (path: string) => import(join(root, 'src', path));
  const { createSshTransport } = await load('adapters/ssh/transport.ts');
  const { logPatterns: patterns, releaseTable: releases } = await load('lxd/data/index.ts');
  const { createPoolReadings } = await load('probe/pool-readings.ts');
  const { createProber } = await load('probe/prober.ts');

  const deps = { clock: createClock(), timers: createTimers(), log: SILENT_LOG };
  const transport = createSshTransport(deps);
  let current = CYCLE[0];
  const poolReadings = { ...createPoolReadings(), isDue: () => current.measuresPools };
  const prober = createProber({ ...deps, poolReadings, transport, ids: createIds(), releases, patterns });
  const cluster = requireCluster(config);
  const cli = CLI.replace(join(ROOT, '/'), join(root, '/'));
  const script = await runProcess(process.execPath, [cli, 'member-setup', '--config', config]);
  return {
    name,
    prepare: () => Promise.all(lab.members.map((member) => lab.runOnDisk(member.name, script))),
    async run(): Promise<void> {
      for (const probe of CYCLE) {
        current = probe;
        const { members } = await prober.probe(cluster, { skipsLinkTests: probe.skipsLinkTests });
        if (members.some(({ facts }) => facts === null))
          throw new Error(`a member did not answer the probe of ${name}`);
      }
    },
    close: () => transport.close(),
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
