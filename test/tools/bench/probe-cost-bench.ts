/**
 * Measures the CPU time that monitoring's probes cost a real member, and compares it with the probe of 0.6.0 on the same
 * members. The time is that of the members' cgroups, so it includes sshd, sudo, snapd and the daemon. It is averaged over
 * the members, because the leader answers the queries of all.
 */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { createSshTransport } from '../../../src/adapters/ssh/transport.ts';
import { createClock } from '../../../src/adapters/system/clock.ts';
import { createIds } from '../../../src/adapters/system/ids.ts';
import { createTimers } from '../../../src/adapters/system/timers.ts';
import { logPatterns, releaseTable } from '../../../src/lxd/data/index.ts';
import { createProber } from '../../../src/probe/prober.ts';
import { requireCluster } from '../../support/contract/cluster.ts';
import { SILENT_LOG } from '../../support/system/silent-log.ts';
import { type Lab, preparePackaging, startLab } from '../lab/lab.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { removeDirectories } from '../../support/lab/cluster.ts';
import { CLI, ensureBuilt, ROOT } from '../../support/runner/build.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { runProcess } from './baselines.ts';
import { formatRatio, measureInTurns, printComparison } from './stats.ts';
import { createPoolReadings } from '../../../src/probe/pool-readings.ts';
import { createStatus, startService } from './status-bench.ts';

const MAX_RATIO = 1.05;
const RELEASE_COMMIT = '3e62f5a3';
/** At the default interval of 60 s, one of this many probes tests the links, and one measures the pools. */
const CYCLE = 4;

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
    const tested = await startVersion(lab, config, 'this version, with link tests', CLI);
    const released = await startVersion(lab, config, '0.6.0', releasedCli);
    const plain = { ...tested, ...createPlainProbe(config, false), name: 'this version, without link tests' };
    const pools = { ...tested, ...createPlainProbe(config, true), name: 'this version, with the pools' };
    const contestants = [tested, plain, pools, released];
    const getSeries = await measureInTurns(contestants, rounds, () => readMeanCpuMs(lab)).finally(() => {
      for (const { service } of [tested, released]) service.kill();
    });
    await Promise.all([
      plain.close(),
      pools.close(),
      ...[tested, released].map(({ service }) => once(service, 'close')),
    ]);
    const ms = getSeries(plain).ms.map(
      (one, round) => (one * (CYCLE - 2) + getSeries(tested).ms[round] + getSeries(pools).ms[round]) / CYCLE,
    );
    const average = { name: 'this version, on average', ms };
    const title = `CPU time of one probe per member: ${packaging}, restricted access, open connections, ${rounds} rounds`;
    const ratio = formatRatio('this version / 0.6.0', average, getSeries(released), MAX_RATIO);
    return printComparison(title, [...contestants.map(getSeries), average], [ratio]);
  } finally {
    await lab.down();
  }
}

/** Only monitoring skips the link tests, so this probe runs in the benchmark's process. */
function createPlainProbe(config: string, measuresPools: boolean) {
  const deps = { clock: createClock(), timers: createTimers(), log: SILENT_LOG };
  const transport = createSshTransport(deps);
  const poolReadings = { ...createPoolReadings(), isDue: () => measuresPools };
  const prober = createProber({
    ...deps,
    poolReadings,
    transport,
    ids: createIds(),
    releases: releaseTable,
    patterns: logPatterns,
  });
  const cluster = requireCluster(config);
  return { run: () => prober.probe(cluster, { skipsLinkTests: true }), close: () => transport.close() };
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
