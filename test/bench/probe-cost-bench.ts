/**
 * Measures the CPU time that one probe costs a real member, and compares it with `ssh MEMBER lxc cluster list`. The time
 * is that of the members' cgroups, so it includes sshd, sudo, snapd and the daemon. It is averaged over the members,
 * because the leader answers the queries of all.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Lab, prepareRealMembers, startLab } from '../lab/lab.ts';
import { setUpAccess } from '../lab/support/access.ts';
import { removeDirectories } from '../lab/support/cluster.ts';
import { ensureBuilt } from '../support/build.ts';
import { formatRatio, measureInTurns, printComparison } from './stats.ts';
import { createBaseline, createStatus, startService } from './status-bench.ts';

export async function benchProbeCost(rounds: number): Promise<boolean> {
  ensureBuilt();
  await prepareRealMembers();
  const lab = await startLab({ kind: 'real' });
  try {
    const config = await setUpAccess(lab, 'restricted');
    const baseline = { ...createBaseline(lab), name: 'ssh MEMBER lxc cluster list' };
    const served = { ...createStatus(config, 'node-ssh'), name: 'probe over an open connection' };
    const ours = [served, { ...createStatus(config, 'node-ssh'), name: 'probe with a new login' }];
    const service = await startService(served.directory);
    const getSeries = await measureInTurns([...ours, baseline], rounds, () => readMeanCpuMs(lab)).finally(() =>
      service.kill(),
    );
    await once(service, 'close');
    const ratios = ours.map((each) => formatRatio(`${each.name} / ssh`, getSeries(each), getSeries(baseline), null));
    const title = `CPU time per member of a healthy cluster, restricted access, ${rounds} rounds`;
    return printComparison(title, [...ours, baseline].map(getSeries), ratios);
  } finally {
    await lab.down();
    removeDirectories();
  }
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
