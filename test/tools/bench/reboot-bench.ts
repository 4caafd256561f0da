/**
 * Compares `reboot` on the lab's three members, without settle time, with a shell loop that evacuates, reboots and
 * restores each member and checks nothing. Lockstep's time includes its start, planning, approval and verification.
 * Requires root, because it uses the lab.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { type Lab, startLab } from '../lab/lab.ts';
import { newDirectory, removeDirectories, writeConfig } from '../../support/lab/cluster.ts';
import { formatConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';
import { ensureBuilt } from '../../support/runner/build.ts';
import { listLeaderLast, logStepTimes } from './rolling-runs.ts';
import { type Contestant, formatRatio, measureInTurns, median, printComparison } from './stats.ts';

/** Lockstep's checks take the same time per member however long a host takes to boot, so the limit is no ratio. */
const MAX_EXTRA_MS_PER_MEMBER = 4_000;

/**
 * Its arguments are the hosts. It waits only as long as the next command needs to succeed: LXD moves no instance to a
 * member that it still counts as offline.
 */
const SHELL_LOOP = `set -e
on() {
  host=$1
  shift
  ssh -F /dev/null -i "$KEY" -o UserKnownHostsFile="$KNOWN_HOSTS" -o BatchMode=yes -o ConnectTimeout=1 "ops@$host" \\
    sudo -n sh -c "'PATH=\\$PATH:/snap/bin; $*'" </dev/null
}
retry() {
  for _ in $(seq 300); do "$@" && return; sleep 0.5; done
  return 1
}
for member in "$@"; do
  name=\${member%=*} host=\${member#*=}
  boot=$(on "$host" "lxc cluster evacuate $name --force >&2 && cat /proc/sys/kernel/random/boot_id")
  on "$host" systemctl --no-block reboot
  retry on "$host" "! grep -q $boot /proc/sys/kernel/random/boot_id && lxd waitready"
  retry on "$host" lxc cluster restore "$name" --force
done`;

/** Resolves to true if Lockstep stayed within its limit. */
export async function benchReboot(rounds: number): Promise<boolean> {
  ensureBuilt();
  const lab = await startLab();
  try {
    await createInstances(lab);
    const config = await writeConfig(`${lab.clustersYaml}    reboot: {settleTime: 0s}\n`);
    const placement = await readPlacement(lab);
    let order = await listLoopArguments(lab);
    // The loop can end before the cluster has noticed that the last member is back. That time counts for neither.
    const cleanUp = async (): Promise<void> => {
      await lab.waitUntil('every instance is back', async () => (await readPlacement(lab)) === placement, 60);
      order = await listLoopArguments(lab);
    };
    const env = { PATH: process.env['PATH'], KEY: lab.key, KNOWN_HOSTS: lab.knownHosts };
    const loop: Contestant = {
      name: 'shell loop',
      run: () => promisify(execFile)('sh', ['-c', SHELL_LOOP, 'sh', ...order], { env }),
      cleanUp,
    };
    let data = newDirectory();
    const lockstep: Contestant = {
      name: 'reboot',
      run: () => rebootWithLockstep(config, data),
      async cleanUp() {
        logStepTimes(data);
        data = newDirectory();
        await cleanUp();
      },
    };
    const getSeries = await measureInTurns([lockstep, loop], rounds);
    const extraMs = (median(getSeries(lockstep).ms) - median(getSeries(loop).ms)) / lab.members.length;
    const met = extraMs <= MAX_EXTRA_MS_PER_MEMBER;
    const extra = {
      met,
      text: `${extraMs.toFixed(0)} ms more per member (at most ${MAX_EXTRA_MS_PER_MEMBER} ms)${met ? '' : '   OVER'}`,
    };
    return printComparison(
      `Rolling reboot of 3 members, ${rounds} rounds`,
      [getSeries(lockstep), getSeries(loop)],
      [formatRatio('reboot / shell loop', getSeries(lockstep), getSeries(loop), null), extra],
    );
  } finally {
    await lab.down();
    removeDirectories();
  }
}

/** Replaces the lab's fake instances, which LXD does not know, with one stopped container per member. */
async function createInstances(lab: Lab): Promise<void> {
  await lab.removeFakeInstances();
  for (const { name } of lab.members) await lab.must('m1', `lxc storage create local dir --target ${name}`);
  await lab.must('m1', 'lxc storage create local dir');
  for (const { name } of lab.members) {
    await lab.must('m1', `lxc init --empty on-${name} --storage local --target ${name} </dev/null`);
  }
}

/** An instance on a member that counts as offline has the state ERROR. */
function readPlacement(lab: Lab): Promise<string> {
  return lab.must('m1', 'lxc list -f csv -c nsL');
}

/** Returns `NAME=HOST` for each member, in Lockstep's order. */
async function listLoopArguments(lab: Lab): Promise<readonly string[]> {
  return (await listLeaderLast(lab, 'lxc')).map(({ name, host }) => `${name}=${host}`);
}

async function rebootWithLockstep(config: string, data: string): Promise<void> {
  const commands = ['reboot lab', '/as bob', 'approve'];
  const end = await runConsole({ config, data, as: 'alice', commands });
  if (requireLastData(end, 'run').state !== 'succeeded') throw new Error(formatConsoleResult(end).slice(-3000));
}
