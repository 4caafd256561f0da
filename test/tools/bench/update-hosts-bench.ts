/**
 * Compares `update-hosts` with two Ansible plays. Every turn gets a new cluster of three real members with Incus, a
 * container of 1 GB on each member's local storage, and Debian's security updates pending. Lockstep's time includes its
 * start, planning, approval and verification, but no settle time. Requires root, because it uses the lab.
 */
import { loadavg } from 'node:os';
import { newDirectory, removeDirectories, writeConfig } from '../../support/lab/cluster.ts';
import { findApproval, formatConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';
import { listRebooted, readBootIds, readVersions } from '../../support/lab/host-updates.ts';
import { ensureBuilt } from '../../support/runner/build.ts';
import { type Lab, startLab } from '../lab/lab.ts';
import { runOnAll, startMirror } from '../lab/updates/mirror.ts';
import { offerUpdate } from '../lab/updates/offers.ts';
import { listLeaderLast, logStepTimes } from './rolling-runs.ts';
import { formatRatio, printComparison, type Series } from './stats.ts';
import { type Play, runPlay } from './update-hosts/ansible.ts';
import { monitorInstances } from './update-hosts/instance-downtime.ts';

const MAX_RATIO_TO_USUAL_PLAY = 0.5;
const MAX_RATIO_TO_TUNED_PLAY = 1.1;
const CONTAINER_BYTES = 1_000_000_000;

const CONTENDERS = ['upgrade-first', 'update-hosts', 'evacuate-first'] as const;

type Contender = (typeof CONTENDERS)[number];

interface Turn {
  readonly contender: Contender;
  readonly totalMs: number;
  /** The mean of the instances. */
  readonly downtimeMs: number;
  /** Every package and its version afterward, on each member. */
  readonly versions: string;
}

/** Resolves to true if Lockstep stayed within both limits. */
export async function benchUpdateHosts(rounds: number): Promise<boolean> {
  ensureBuilt();
  const lab = await startLab({ kind: 'real', packaging: 'incus' });
  const turns: Turn[] = [];
  try {
    for (let round = 0; round < rounds; round += 1) {
      const first = round % CONTENDERS.length;
      for (const contender of [...CONTENDERS.slice(first), ...CONTENDERS.slice(0, first)]) {
        await prepareCluster(lab);
        turns.push(await measure(lab, contender));
      }
    }
  } finally {
    await lab.down();
    removeDirectories();
  }
  if (turns.some(({ versions }) => versions !== turns[0].versions)) {
    throw new Error('the contenders did not install the same updates');
  }
  return printResults(turns, rounds);
}

async function prepareCluster(lab: Lab): Promise<void> {
  await lab.reset();
  const mirror = await startMirror(lab);
  await mirror.addSources('release');
  await mirror.install('python3', 'python3-apt');
  process.stderr.write(`${await offerUpdate(lab, 'security')}\n`);
  // Lockstep never updates these, so the plays must not either.
  await runOnAll(lab, "dpkg-query -W -f '${Package}\\n' 'incus*' | xargs apt-mark hold");
  await runOnAll(
    lab,
    `head -c ${CONTAINER_BYTES} /dev/urandom >/var/lib/incus/containers/$(hostname | tr m c)/rootfs/root/data && sync -f /`,
  );
  // On a slow disk, a member may miss its heartbeats during that write.
  const listStates = (): Promise<string> => lab.must('m1', 'incus cluster list -f csv');
  await lab.waitUntil('every member is online', async () => !(await listStates()).includes('OFFLINE'), 120);
}

async function measure(lab: Lab, contender: Contender): Promise<Turn> {
  const readPlacement = (): Promise<string> => lab.must('m1', 'incus list -f csv -c nsL');
  const [placement, bootIds] = [await readPlacement(), await readBootIds(lab)];
  const { run, logDetails } =
    contender === 'update-hosts' ? await prepareLockstep(lab) : await preparePlay(lab, contender);

  const monitor = monitorInstances(lab);
  const from = performance.now();
  await run();
  const totalMs = performance.now() - from;
  await lab.waitUntil('every instance is back', async () => (await readPlacement()) === placement, 60);
  const downtimes = [...monitor.stop().values()];

  if ((await listRebooted(lab, bootIds)).length < lab.members.length) {
    throw new Error(`${contender} did not reboot every host`);
  }
  const load = loadavg()[0].toFixed(1);
  process.stderr.write(
    `${contender}: ${formatSeconds(totalMs)}, instances down for ${downtimes.map(formatSeconds).join(', ')}, load average ${load}\n`,
  );
  await logDetails?.();
  const downtimeMs = downtimes.reduce((sum, ms) => sum + ms, 0) / downtimes.length;
  return { contender, totalMs, downtimeMs, versions: (await readVersions(lab)).join('\n') };
}

interface PreparedRun {
  readonly run: () => Promise<void>;
  readonly logDetails?: () => Promise<void>;
}

async function prepareLockstep(lab: Lab): Promise<PreparedRun> {
  const config = await writeConfig(`${lab.clustersYaml}    reboot: {settleTime: 0s}\n`);
  const data = newDirectory();
  return {
    async run() {
      const planned = await runConsole({ config, data, as: 'alice', commands: ['update-hosts lab'] });
      const end = await runConsole({ config, data, as: 'bob', commands: [findApproval(planned)] });
      if (requireLastData(end, 'run').state !== 'succeeded') throw new Error(formatConsoleResult(end).slice(-3000));
    },
    logDetails: () => logStepTimes(config, data),
  };
}

async function preparePlay(lab: Lab, play: Play): Promise<PreparedRun> {
  const members = await listLeaderLast(lab, 'incus');
  return { run: () => runPlay(lab, play, members) };
}

function printResults(turns: readonly Turn[], rounds: number): boolean {
  const compare = (title: string, key: 'downtimeMs' | 'totalMs', limits: readonly (number | null)[]): boolean => {
    const [lockstep, ...plays] = ['update-hosts', 'evacuate-first', 'upgrade-first'].map(
      (name): Series => ({ name, ms: turns.filter(({ contender }) => contender === name).map((turn) => turn[key]) }),
    );
    const ratios = plays.map((play, index) =>
      formatRatio(`update-hosts / ${play.name}`, lockstep, play, limits[index]),
    );
    return printComparison(`${title}, ${rounds} rounds`, [lockstep, ...plays], ratios);
  };
  compare('Updating and rebooting 3 hosts', 'totalMs', [null, null]);
  return compare('Downtime per instance', 'downtimeMs', [MAX_RATIO_TO_USUAL_PLAY, MAX_RATIO_TO_TUNED_PLAY]);
}

function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
