/**
 * Injects one fault at a time into real LXD daemons, and follows the advice of `status` until the cluster is healthy.
 *
 * @covers src/domain/diagnosis src/advice src/planner src/text/shell-commands.ts
 */
import { execFile } from 'node:child_process';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import {
  type AdvisedCluster,
  type CommandResult,
  FAULTS,
  type Fault,
  followAdvice,
} from '../../support/contract/follow-advice.ts';
import { renderClustersYaml } from '../../tools/lab/clusters-yaml.ts';
import { INJECTORS, restoreNetworks } from '../../tools/lab/faults.ts';
import { type Lab, startLab } from '../../tools/lab/lab.ts';
import type { LabMember } from '../../tools/lab/machines.ts';
import { allDaemonsReady, waitForHeartbeats } from '../../tools/lab/state.ts';
import { cleanUpTest, newDirectory } from '../../support/lab/cluster.ts';
import { formatConsoleResult, requireLastData, runConsole } from '../../support/lab/console.ts';

/** The steps that resolve each fault, in order. All of them concern only the member with the fault. */
const EXPECTED_ACTIONS: Readonly<Record<Fault, readonly string[]>> = {
  'removed member that returns': ['retire-member'],
  'evacuated member that is stopped': ['start-daemon', 'restore-member'],
  'missing pool directory': ['fix-storage-pool'],
  'wrong certificate': ['copy-certificate'],
  'damaged raft segment': ['reset-database-copy'],
  'full disk': ['free-disk-space'],
  firewall: ['open-cluster-port'],
  'lost address': ['restore-address'],
  'stopped daemon': ['start-daemon'],
  'frozen daemon': ['resume-daemon'],
};

/** LXD retries an unavailable pool once a minute, which is the slowest of its reactions. */
const SETTLE_MS = 90_000;
/** Ubuntu's sudo finds snap commands. Only root, who stands for the operator here, gets the host's tools as well. */
const OPERATOR_PATH = '/snap/bin:/usr/bin:/opt/host/usr/sbin:/opt/host/usr/bin';

let lab: Lab;

beforeAll(async () => {
  lab = await startLab();
  const entries = lab.members.map((member) => {
    const [type, key] = readFileSync(join(lab.place.dir, member.name, 'state/hostkey.pub'), 'utf8').split(' ');
    return `${getManagementHost(member)} ${type} ${key}\n`;
  });
  appendFileSync(lab.knownHosts, entries.join(''));
});

afterEach(async (context) => {
  await cleanUpTest(context);
  await restoreNetworks(lab);
});

afterAll(() => lab?.down());

function getManagementHost({ name }: LabMember): string {
  return `${lab.place.net}.${100 + Number(name.slice(1))}`;
}

/** Gives each member a second address for SSH, so that it stays reachable without its cluster address. */
async function addManagementNetwork(): Promise<readonly LabMember[]> {
  const members = lab.members.map((member) => ({ ...member, host: getManagementHost(member) }));
  for (const { name, host } of members) {
    const commands = [
      `ip address replace ${host}/32 dev eth0`,
      `ip route replace ${lab.place.net}.254 dev eth0 src ${host}`,
      `echo 'ListenAddress ${host}:22' >> /lab/sshd_config`,
      `echo 'Defaults:root secure_path="${OPERATOR_PATH}"' > /etc/sudoers.d/operator`,
      'labctl sshd-restart',
    ];
    await lab.must(name, commands.join(' && '));
  }
  return members;
}

async function findLeader(): Promise<string> {
  const list = await lab.must('m1', 'lxc cluster list -f csv');
  const leader = /^(m\d),[^,]*,"[^"]*database-leader/m.exec(list)?.[1];
  if (leader === undefined) throw new Error(`no leader in ${list}`);
  return leader;
}

function runOnWorkstation(command: string): Promise<CommandResult> {
  const options = '-F none -o BatchMode=yes -o IdentitiesOnly=yes -o UserKnownHostsFile="$hosts" -i "$key" -l root';
  const script = `ssh() { command ssh ${options} "$@"; }; ${command}`;
  const env = { PATH: '/usr/bin:/bin', key: lab.key, hosts: lab.knownHosts };
  return new Promise((resolve) => {
    const child = execFile('bash', ['-o', 'pipefail', '-c', script], { env }, (_error, stdout, stderr) =>
      resolve({ code: child.exitCode, output: stdout + stderr }),
    );
    child.stdin?.end();
  });
}

async function runOnMember(member: string, command: string): Promise<CommandResult> {
  const { code, stdout, stderr } = await lab.sh(member, command);
  return { code, output: stdout + stderr };
}

/** Waits until the members are ready, have a new heartbeat and have their pools. If they never do, `status` decides. */
async function settle(names: readonly string[]): Promise<void> {
  const since = Date.now();
  const stale = `SELECT 1 FROM nodes WHERE CAST(strftime('%s', heartbeat) AS INTEGER) <= ${Math.floor(since / 1000)}`;
  const unavailable = 'SELECT 1 FROM warnings WHERE type_code = 24 AND status != 3';
  const query = `timeout 10 lxd sql global "SELECT 'pending=' || COUNT(*) FROM (${stale} UNION ALL ${unavailable})"`;
  const isSettled = async (): Promise<boolean> =>
    (await allDaemonsReady(lab, names)) &&
    (await Promise.all(names.map((name) => lab.sh(name, query)))).every(({ stdout }) => stdout.includes('pending=0 '));
  await lab.waitUntil('LXD has reacted', async () => Date.now() - since > SETTLE_MS || (await isSettled()));
}

/** Lockstep offers its own operation for these, so they run once more with that. */
const WITH_OPERATION: readonly Fault[] = ['evacuated member that is stopped', 'stopped daemon'];

test.for([
  ...FAULTS.map((fault) => [fault, 'shell'] as const),
  ...WITH_OPERATION.map((fault) => [fault, 'lockstep'] as const),
])('%s, with %s commands', async ([fault, preference]) => {
  await lab.scenario('healthy');
  let members = await addManagementNetwork();
  const listNames = (): readonly string[] => members.map(({ name }) => name);
  await waitForHeartbeats(lab, listNames());
  const witness = await findLeader();
  const member = witness === 'm3' ? 'm2' : 'm3';
  const data = newDirectory();
  const config = join(newDirectory(), 'clusters.yaml');
  const runCommands = (...commands: readonly string[]): ReturnType<typeof runConsole> => {
    writeFileSync(config, renderClustersYaml({ members, key: lab.key, knownHosts: lab.knownHosts }));
    return runConsole({ config, data, as: 'alice', commands });
  };
  const unconfigure = (): void => {
    members = members.filter(({ name }) => name !== member);
  };

  const cluster: AdvisedCluster = {
    repairs: await INJECTORS[fault]({ lab, member, witness, unconfigure }),
    status: async () => requireLastData(await runCommands('status lab'), 'status'),
    run: (name, command) => (name === null ? runOnWorkstation(command) : runOnMember(name, command)),
    async type(line) {
      const end = await runCommands(line, '/as bob', 'approve');
      expect(requireLastData(end, 'run').state, formatConsoleResult(end)).toBe('succeeded');
      return { code: end.code, output: formatConsoleResult(end) };
    },
    settle: () => settle(listNames()),
  };
  const rounds = await followAdvice(cluster, preference);

  const steps = rounds.flat().filter((step) => !step.startsWith('wait'));
  expect(steps).toEqual(EXPECTED_ACTIONS[fault].map((action) => `${action} ${member}`));
  const listed = await lab.must(witness, 'lxc cluster list -f csv');
  expect(listed.match(/,ONLINE,/g)).toHaveLength(members.length);
});
