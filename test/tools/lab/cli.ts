/**
 * `npm run lab COMMAND` manages a real LXD cluster by hand. This file parses the commands and prints their output; the
 * logic is in lab.ts and scenarios.ts.
 */
import { spawnSync } from 'node:child_process';
import { setTimeout as pause } from 'node:timers/promises';
import { CLI } from '../../support/runner/build.ts';
import { asLogin } from '../../support/system/login.ts';
import { attachLab, fetchPair, Lab } from './lab.ts';
import { isScenarioName, SCENARIO_NAMES } from './scenarios.ts';
import { getDefaultKind, getDefaultSlot, type LabPackaging, type MemberKind } from './shell.ts';
import { isMemberFault, MEMBER_FAULTS } from './updates/member-faults.ts';
import { isUpdateName, offerUpdate, UPDATE_NAMES } from './updates/offers.ts';
import { formatViolation } from './users-judge.ts';
import { formatRequest, startUsers } from './users.ts';

const HELP = `Run a real LXD cluster on this machine to try Lockstep. Requires root on Debian 12, and says which packages are missing.

  npm run lab up [N]                 start a cluster of N members (default: 3) on revision 502
  npm run lab real [N]               the same with the real systemd and snapd, and a running container on each member
  npm run lab production [lxd]       three members, two of them emulated, with Incus or LXD, Ceph, OVN, AppArmor and a virtual machine
  npm run lab storage [lxd] [N]      emulated members (default: 1) with Incus or LXD, ZFS, LVM, Btrfs and spare disks that can fail
  npm run lab grub                   one emulated member with Incus and a container, which boots from its disk through GRUB
  npm run lab pair                   download Debian 13's LXD, which the next lab offers as revision 503
  npm run lab scenario NAME          reset the cluster and apply a scenario (omit NAME to list them)
  npm run lab updates NAME           make host updates pending on real members (omit NAME to list them)
  npm run lab fault NAME MEMBER      make update-hosts pause on a real member (omit NAME to list them)
  npm run lab reset                  restore every member to its state after "up"
  npm run lab show                   show the state of each member
  npm run lab console LOGIN          open Lockstep's console as alice (operator), bob (approver) or carol (break-glass)
  npm run lab sh MEMBER TEXT         run a shell command on a member as root
  npm run lab rev MEMBER|all REV     run snap refresh to a revision (omit REV to list them)
  npm run lab power-cycle MEMBER     power a member off and on
  npm run lab partition|heal MEMBER  disconnect a member from the network, or reconnect it
  npm run lab users SECONDS [SEED]   let three users work on real members, print their requests, and check their instances
  npm run lab impact                 list events that affected instances or LXCFS
  npm run lab ssh-config             print a configuration for ssh -F
  npm run lab clusters-yaml          print the Lockstep configuration
  npm run lab down                   remove the lab

Location: LOCKSTEP_LAB_DIR, LOCKSTEP_LAB_NET (such as 10.77.0), LOCKSTEP_LAB_TAG; two labs must differ in all three.
Like an Ubuntu server: set LOCKSTEP_LAB_SYSTEM=ubuntu for "real".
Custom builds: set LOCKSTEP_LAB_BUILDS=DIR for "up". Each DIR/REVISION holds the files lxd and version, and the libraries.
`;

const FIRST_COMMANDS: Readonly<Record<MemberKind, string>> = {
  'stand-in': 'scenario downgraded-all',
  real: 'scenario downgraded-all',
  emulated: 'sh m2 ceph status',
  storage: 'sh m1 lsblk',
  grub: 'sh m1 uname -r',
};

class UsageError extends Error {}

type Command = (args: readonly string[]) => Promise<string>;

const COMMANDS: Readonly<Record<string, Command>> = {
  help: async () => HELP,
  up: (args) => up(args, getDefaultKind()),
  real: (args) => up(args, 'real'),
  production: async ([packaging]) => up([], 'emulated', requireGuestPackaging(packaging)),
  storage: async ([packaging, count = '1']) => up([count], 'storage', requireGuestPackaging(packaging)),
  grub: () => up(['1'], 'grub', 'incus'),
  down: async () => {
    await new Lab(getDefaultSlot(), 1).down();
    return 'the lab was removed';
  },
  reset: async () => {
    await attach().reset();
    return 'all members are ONLINE, as after the start';
  },
  pair: async () => {
    await fetchPair();
    return 'revision 503 will be available in the next lab';
  },
  scenario,
  updates,
  fault,
  show,
  console: openConsole,
  sh: shell,
  rev: revision,
  'power-cycle': (args) => onMember(args, (lab, member) => lab.powerCycle(member), 'was power-cycled'),
  partition: (args) => onMember(args, (lab, member) => lab.partition(member), 'is disconnected'),
  heal: (args) => onMember(args, (lab, member) => lab.heal(member), 'is connected again'),
  users,
  impact,
  'ssh-config': async () => sshConfig(attach()),
  'clusters-yaml': async () => attach().clustersYaml.trimEnd(),
};

function attach(): Lab {
  return attachLab(getDefaultSlot());
}

function requireMember(lab: Lab, arg: string | undefined): string {
  const names = lab.members.map((member) => member.name);
  if (arg === undefined || !names.includes(arg)) {
    throw new UsageError(`specify a member: ${names.join(', ')}`);
  }
  return arg;
}

function requireGuestPackaging(packaging = 'incus'): LabPackaging {
  if (packaging !== 'incus' && packaging !== 'lxd') throw new UsageError(`specify incus or lxd, not ${packaging}`);
  return packaging;
}

async function onMember(
  args: readonly string[],
  action: (lab: Lab, member: string) => Promise<void>,
  done: string,
): Promise<string> {
  const lab = attach();
  const member = requireMember(lab, args[0]);
  await action(lab, member);
  return `${member} ${done}`;
}

async function up([count = '3']: readonly string[], kind: MemberKind, packaging?: LabPackaging): Promise<string> {
  if (!/^[1-7]$/.test(count)) {
    throw new UsageError(`the number of members must be 1 to 7, not ${count}`);
  }
  const started = Date.now();
  const lab = new Lab(getDefaultSlot(), Number(count), kind);
  await lab.up({ packaging, showsProgress: true });
  const hosts = lab.members.map((member) => `${member.name} ${member.host}`).join(', ');
  return `up in ${((Date.now() - started) / 1000).toFixed(1)} s: ${hosts}

  configuration for Lockstep: ${lab.configPath}
  npm run lab ${FIRST_COMMANDS[kind]}
  npm run lab console alice
  npm run lab down`;
}

async function scenario([name]: readonly string[]): Promise<string> {
  if (name === undefined) {
    return SCENARIO_NAMES.join('\n');
  }
  if (!isScenarioName(name)) {
    throw new UsageError(`unknown scenario ${name}; available: ${SCENARIO_NAMES.join(', ')}`);
  }
  return `${name}: ${await attach().scenario(name)}`;
}

async function updates([name]: readonly string[]): Promise<string> {
  if (name === undefined) {
    return UPDATE_NAMES.join('\n');
  }
  if (!isUpdateName(name)) {
    throw new UsageError(`unknown update ${name}; available: ${UPDATE_NAMES.join(', ')}`);
  }
  return `${name}: ${await offerUpdate(attach(), name)}`;
}

async function fault([name, member]: readonly string[]): Promise<string> {
  const names = Object.keys(MEMBER_FAULTS);
  if (name === undefined) {
    return names.join('\n');
  }
  if (!isMemberFault(name)) {
    throw new UsageError(`unknown fault ${name}; available: ${names.join(', ')}`);
  }
  const lab = attach();
  if (lab.kind !== 'real') throw new UsageError('these faults need real members; start them with: npm run lab real');
  return `${name}: ${await MEMBER_FAULTS[name](lab, requireMember(lab, member))}`;
}

async function show(): Promise<string> {
  const lab = attach();
  const commands = [
    'snap list lxd | tail -1',
    "systemctl show -p ActiveState,SubState,NRestarts snap.lxd.daemon.service | tr '\\n' ' '",
    'timeout 3 lxd sql global "SELECT name, schema, api_extensions FROM nodes" 2>&1',
    'timeout 3 lxc cluster list -f csv 2>&1 | cut -c1-160',
    'snap changes 2>/dev/null | grep Doing',
  ];
  const outputs = lab.members.map(async (member) => {
    const { stdout, stderr } = await lab.sh(member.name, commands.join('; '));
    return `== ${member.name}\n${stdout}${stderr.startsWith('lab:') ? stderr : ''}`;
  });
  return (await Promise.all(outputs)).join('\n').trimEnd();
}

async function openConsole([login = 'alice']: readonly string[]): Promise<string> {
  const { configPath, place } = attach();
  const args = [CLI, 'console', '--config', configPath, '--data', `${place.dir}/data`];
  const env = { ...process.env, ...asLogin(login) };
  process.exitCode = spawnSync(process.execPath, args, { stdio: 'inherit', env }).status ?? 1;
  return '';
}

async function shell([name, ...text]: readonly string[]): Promise<string> {
  const lab = attach();
  const member = requireMember(lab, name);
  if (text.length === 0) {
    throw new UsageError(
      `specify a command, or open an interactive shell with: ssh -F <(npm run --silent lab ssh-config) ${member}`,
    );
  }
  const result = await lab.sh(member, text.join(' '));
  process.stderr.write(result.stderr);
  process.exitCode = result.code;
  return result.stdout.trimEnd();
}

async function revision([target, wanted]: readonly string[]): Promise<string> {
  const lab = attach();
  const members = target === 'all' ? lab.members.map((member) => member.name) : [requireMember(lab, target)];
  if (wanted === undefined || !lab.revisions.includes(wanted)) {
    throw new UsageError(`specify a revision: ${lab.revisions.join(', ')}`);
  }
  await lab.refresh(members, wanted);
  return `${members.join(', ')}: refreshing to ${wanted}; see: npm run lab show`;
}

/** The users' instances are deleted at the end, unless one of them is not as it should be. */
async function users([seconds = '', seed = '1']: readonly string[]): Promise<string> {
  if (!/^[1-9]\d*$/.test(seconds) || !/^\d+$/.test(seed)) {
    throw new UsageError('specify the duration in seconds, and optionally a number as the seed');
  }
  const workload = await startUsers(attach(), {
    seed: Number(seed),
    onRequest: (request) => console.log(formatRequest(request)),
  });
  await pause(Number(seconds) * 1000);
  const violations = await workload.judge();
  const failed = workload.requests.filter(({ error }) => error !== null);
  const summary = `${failed.length} of ${workload.requests.length} requests failed`;
  if (violations.length > 0) {
    process.exitCode = 1;
    return [summary, ...violations.map(formatViolation)].join('\n');
  }
  await workload.deleteInstances();
  return `${summary}, and every instance was as its user left it`;
}

async function impact(): Promise<string> {
  const lab = attach();
  const events = await Promise.all(
    lab.members.map(async ({ name }) => (await lab.impact(name)).map((event) => `${name} ${event}`)),
  );
  return events.flat().join('\n') || 'instances and LXCFS were not affected';
}

function sshConfig(lab: Lab): string {
  const hosts = lab.members.map(({ name, host, port }) => `Host ${name}\n  HostName ${host}\n  Port ${port}\n`);
  return `${hosts.join('')}Host *
  User ops
  IdentityFile ${lab.key}
  IdentitiesOnly yes
  UserKnownHostsFile ${lab.knownHosts}
  StrictHostKeyChecking yes`;
}

async function main(argv: readonly string[]): Promise<void> {
  const [arg = 'help', ...args] = argv;
  const command = COMMANDS[arg];
  if (command === undefined) {
    throw new UsageError(`unknown command ${arg}; see: npm run lab help`);
  }
  console.log(await command(args));
}

main(process.argv.slice(2)).catch((error: unknown) => {
  console.error(error instanceof Error ? error.message : String(error));
  process.exitCode = error instanceof UsageError ? 2 : 1;
});
