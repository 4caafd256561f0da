/**
 * Compares `update-hosts` with Ansible plays. Every turn gets a new cluster of three real members with Incus, a
 * container of 1 GB on each member's local storage, and Debian's security updates pending. Lockstep's time includes its
 * start, planning, approval and verification, but no settle time. Requires root, because it uses the lab.
 */
import { loadavg } from 'node:os';
import { newDirectory, removeDirectories, writeConfig } from '../../support/lab/cluster.ts';
import { formatConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';
import { listOutdatedProcesses, listRebooted, readBootIds, readVersions } from '../../support/lab/host-updates.ts';
import { ensureBuilt } from '../../support/runner/build.ts';
import { type Lab, startLab } from '../lab/lab.ts';
import { type Mirror, runOnAll, startMirror } from '../lab/updates/mirror.ts';
import { offerUpdate } from '../lab/updates/offers.ts';
import { allowOwnApproval } from './recovery/lockstep.ts';
import { formatSeconds, listLeaderLast, logStepTimes } from './rolling-runs.ts';
import { type Selection, selectNames } from './selection.ts';
import { formatRatio, printComparison, type Ratio, type Series } from './stats.ts';
import { type Play, runPlay } from './update-hosts/ansible.ts';
import { monitorInstances } from './update-hosts/instance-downtime.ts';

const CONTAINER_BYTES = 1_000_000_000;

type Contender = 'update-hosts' | Play;
type Measure = 'totalMs' | 'downtimeMs';

interface Scenario {
  readonly name: string;
  readonly title: string;
  /** Changes the members for every contender. */
  readonly prepare?: (lab: Lab, mirror: Mirror) => Promise<void>;
  readonly commands: readonly string[];
  readonly reboots: boolean;
  /** Each play, with the limits of Lockstep's ratio to it. */
  readonly plays: readonly ({ readonly name: Play } & Partial<Record<Measure, number>>)[];
}

const SCENARIOS: readonly Scenario[] = [
  {
    name: 'reboot',
    title: 'Updating and rebooting 3 hosts',
    commands: ['update-hosts lab', 'approve --confirm-stop 3'],
    reboots: true,
    plays: [
      { name: 'upgrade-first', totalMs: 1.5, downtimeMs: 1 },
      { name: 'evacuate-first', downtimeMs: 0.5 },
    ],
  },
  {
    name: 'openssh',
    title: 'Updating OpenSSH on 3 hosts',
    prepare: prepareOpenSshUpdate,
    commands: ['update-hosts lab --only openssh', 'approve'],
    reboots: false,
    plays: [{ name: 'needrestart' }],
  },
];

interface Turn {
  readonly contender: Contender;
  readonly totalMs: number;
  /** The mean of the instances. */
  readonly downtimeMs: number;
  /** Every package and its version afterward, on each member. */
  readonly versions: string;
}

/** `only` selects scenarios, and `via` contenders. Resolves to true if every measured target is met. */
export async function benchUpdateHosts({ only = '', via }: Selection, rounds: number): Promise<boolean> {
  const names = selectNames(via, [...new Set(SCENARIOS.flatMap(listContenders))]);
  const selected = SCENARIOS.filter(({ name }) => new RegExp(only).test(name))
    .map((scenario) => ({ scenario, contenders: listContenders(scenario).filter((name) => names.includes(name)) }))
    .filter(({ contenders }) => contenders.length > 0);
  if (selected.length === 0) throw new Error('--only and --via select nothing');
  ensureBuilt();
  const lab = await startLab({ kind: 'real', packaging: 'incus' });
  try {
    let isMet = true;
    for (const { scenario, contenders } of selected) {
      isMet = printResults(scenario, await measureRounds(lab, scenario, contenders, rounds), rounds) && isMet;
    }
    return isMet;
  } finally {
    await lab.down();
    removeDirectories();
  }
}

function listContenders({ plays }: Scenario): readonly Contender[] {
  return ['update-hosts', ...plays.map(({ name }) => name)];
}

async function measureRounds(
  lab: Lab,
  scenario: Scenario,
  contenders: readonly Contender[],
  rounds: number,
): Promise<readonly Turn[]> {
  const turns: Turn[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const first = round % contenders.length;
    for (const contender of [...contenders.slice(first), ...contenders.slice(0, first)]) {
      await prepareCluster(lab, scenario);
      turns.push(await measure(lab, scenario, contender));
    }
  }
  if (turns.some(({ versions }) => versions !== turns[0].versions)) {
    throw new Error('the contenders did not install the same updates');
  }
  return turns;
}

async function prepareCluster(lab: Lab, { prepare }: Scenario): Promise<void> {
  await lab.reset();
  const mirror = await startMirror(lab);
  await mirror.addSources('release');
  await mirror.install('python3', 'python3-apt');
  process.stderr.write(`${await offerUpdate(lab, 'security')}\n`);
  await prepare?.(lab, mirror);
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

/** After a point release, the release suite has the newer OpenSSH. The members then go back to the security suite's. */
async function prepareOpenSshUpdate(lab: Lab, mirror: Mirror): Promise<void> {
  const oldest = await lab.must('m1', "apt-cache madison openssh-server | awk 'END { print $3 }'");
  const packages = ['client', 'server', 'sftp-server'].map((name) => `openssh-${name}`);
  await mirror.install('--allow-downgrades', 'needrestart', ...packages.map((name) => `${name}=${oldest}`));
  await mirror.fetchFilesFor(`install ${packages.join(' ')}`);
}

async function measure(lab: Lab, scenario: Scenario, contender: Contender): Promise<Turn> {
  const readPlacement = (): Promise<string> => lab.must('m1', 'incus list -f csv -c nsL');
  const [placement, bootIds, earlier] = [await readPlacement(), await readBootIds(lab), await readVersions(lab)];
  const { run, logDetails } =
    contender === 'update-hosts' ? await prepareLockstep(lab, scenario) : await preparePlay(lab, contender);

  const monitor = monitorInstances(lab);
  const from = performance.now();
  await run();
  const totalMs = performance.now() - from;
  await lab.waitUntil('every instance is back', async () => (await readPlacement()) === placement, 60);
  const downtimes = [...monitor.stop().values()];

  const versions = await readVersions(lab);
  if (versions.some((list, index) => list === earlier[index]))
    throw new Error(`${contender} did not update every host`);
  const rebooted = await listRebooted(lab, bootIds);
  if (rebooted.length !== (scenario.reboots ? lab.members.length : 0)) {
    throw new Error(`${contender} rebooted ${rebooted.length} hosts`);
  }
  // Open sessions keep the old code too, but their processes have another name.
  if ((await listOutdatedProcesses(lab)).some((names) => /^sshd$/m.test(names))) {
    throw new Error(`${contender} left the old sshd running`);
  }
  const load = loadavg()[0].toFixed(1);
  process.stderr.write(
    `${contender}: ${formatSeconds(totalMs)}, instances down for ${downtimes.map(formatSeconds).join(', ')}, load average ${load}\n`,
  );
  logDetails?.();
  const downtimeMs = downtimes.reduce((sum, ms) => sum + ms, 0) / downtimes.length;
  return { contender, totalMs, downtimeMs, versions: versions.join('\n') };
}

interface PreparedRun {
  readonly run: () => Promise<void>;
  readonly logDetails?: () => void;
}

/** One process plans and approves, as a service does. */
async function prepareLockstep(lab: Lab, { commands }: Scenario): Promise<PreparedRun> {
  const config = await writeConfig(`${allowOwnApproval(lab)}    reboot: {settleTime: 0s}\n`);
  const data = newDirectory();
  return {
    async run() {
      const end = await runConsole({ config, data, as: 'alice', commands });
      if (requireLastData(end, 'run').state !== 'succeeded') throw new Error(formatConsoleResult(end).slice(-3000));
    },
    logDetails: () => logStepTimes(data),
  };
}

async function preparePlay(lab: Lab, play: Play): Promise<PreparedRun> {
  const members = await listLeaderLast(lab, 'incus');
  return { run: () => runPlay(lab, play, members) };
}

function printResults({ title, reboots, plays }: Scenario, turns: readonly Turn[], rounds: number): boolean {
  const compare = (heading: string, key: Measure, judge: (series: readonly Series[]) => readonly Ratio[]): boolean => {
    const series = [...new Set(turns.map(({ contender }) => contender))].map(
      (name): Series => ({ name, ms: turns.filter(({ contender }) => contender === name).map((turn) => turn[key]) }),
    );
    return printComparison(`${heading}, ${rounds} rounds`, series, judge(series));
  };
  const judgeRatios = (key: Measure) => (series: readonly Series[]) =>
    plays.flatMap((play) => {
      const [own, other] = ['update-hosts', play.name].map((wanted) => series.find(({ name }) => name === wanted));
      return own && other ? formatRatio(`${own.name} / ${other.name}`, own, other, play[key] ?? null) : [];
    });
  const isFast = compare(title, 'totalMs', judgeRatios('totalMs'));
  return (
    compare('Downtime per instance', 'downtimeMs', reboots ? judgeRatios('downtimeMs') : judgeNoDowntime) && isFast
  );
}

function judgeNoDowntime(series: readonly Series[]): readonly Ratio[] {
  const met = series.every(({ ms }) => ms.every((downtimeMs) => downtimeMs === 0));
  return [{ met, text: met ? 'no instance stopped' : 'an instance stopped   OVER' }];
}
