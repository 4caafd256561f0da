/**
 * Reading a cluster must leave its daemons and hosts as they were. On real members of every packaging, healthy and in
 * four outages, this runs 30 probes and every read-only command, compares each member before and after, and prints the
 * figures.
 *
 * @covers src/lxd/member/commands src/lxd/member/lib/journal.sh src/lxd/member/lib/listing.sh src/lxd/member/probe
 * @covers src/probe
 */
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { COMMANDS } from '../../../commands/index.ts';
import type { Packaging } from '../../../src/domain/observation/packaging.ts';
import { COLD_BUILD_MS, type Lab, preparePackaging, startLab } from '../../tools/lab/lab.ts';
import { reachScenario } from '../../tools/lab/scenarios.ts';
import type { LabPackaging } from '../../tools/lab/shell.ts';
import { setUpAccess } from '../../support/lab/access.ts';
import { cleanUpTest, newDirectory } from '../../support/lab/cluster.ts';
import { formatConsoleResult, listData, runConsole } from '../../support/lab/console.ts';
import { type DaemonSample, enableProfiler, formatDaemonPid, type HostSample } from '../../support/lab/footprint.ts';
import { readDaemonLog, readWarnings, sampleDaemon, sampleHost } from '../../support/lab/footprint.ts';
import { DAEMON_PACKAGINGS, LAB_PACKAGINGS } from '../../support/lab/packagings.ts';

const ALL = ['m1', 'm2', 'm3'];
const PROBES = 30;
/** Most of a probe in an outage is spent waiting for timeouts. */
const CONSOLES = 3;
/** The connections between the members vary by about ten goroutines. A leak in the probe would add at least 30. */
const MAX_GROWTH = PROBES / 2;
/** An idle daemon uses 0 to 2% of a core. */
const MAX_CPU = 10;

const READS = [
  ...['status', 'explain', 'members', 'instances', 'warnings', 'operations', 'doctor', 'runs', 'timeline'].map(
    (name) => `${name} lab`,
  ),
  ...['logs lab m1', 'ok-to-stop lab m1', 'check lab --to 5.0.1'],
  ...['wait', 'incident list', 'watch list'],
  ...[
    ...['recover', 'upgrade', 'restart', 'hold', 'unhold', 'reboot', 'renew-certificate'].map((name) => `${name} lab`),
    ...['evacuate lab m1', 'restore lab m1', 'resync lab m3', 'remove lab m3', 'recover-quorum lab m2 m3'],
  ].map((request) => `${request} --dry-run`),
];

/** What a daemon logs by itself while members are missing. */
const OUTAGE_MESSAGES = [
  /heartbeat|isn't responding|event listener|handover|^Error: |Failed to start the daemon/i,
  /dqlite|cowsql/i,
  /Failed to (?:begin|rollback) transaction/,
];
/** Listing the operations logs this once, whichever client asks. */
const LISTING_MESSAGE = /Excluding offline member from operations list/;

/** Files that the daemon, snapd, systemd and an SSH login write by themselves. */
const OWN_FILES = [
  /\/database\/(?:local\.db|global\/)|\/(?:lxd|incus)\.log|^\/var\/snap\/lxd\/common\/(?:lxd\.pid|state) /,
  /^\/var\/lib\/snapd\/state\.json |^\/var\/log\/journal\/|^\/run\/systemd\/|^\/run\/motd\.dynamic /,
];
const CRASH_LOOP = /snap\.lxd\.daemon|daemon\.start|lxd --logfile/;

interface State {
  readonly name: string;
  readonly only?: LabPackaging;
  readonly reach: (lab: Lab, pkg: Packaging) => Promise<unknown>;
  /** The members that are powered on. */
  readonly hosts: readonly string[];
  /** The members on which one daemon runs throughout. In a crash loop there is none. */
  readonly daemons: readonly string[];
  /** This daemon cannot be measured in the state, so it is measured before it and after it has been continued. */
  readonly frozen?: string;
  /** Without the database, no warning can be recorded. */
  readonly hasDatabase: boolean;
  /** A finding by which every `status` shows that it saw the state. */
  readonly finding: string;
}

function awaitStatus(lab: Lab, pkg: Packaging, member: string, status: string): Promise<void> {
  const query = `timeout 10 ${pkg.client} query /1.0/cluster/members/${member}`;
  return lab.waitUntil(`${member} is ${status}`, async () =>
    (await lab.sh('m1', query)).stdout.includes(`"${status}"`),
  );
}

/**
 * Debian has only one build per release, so the rows are raised as a newer build would have left them. Its unit does not
 * retry a failed start, so m2 and m3 stay down, and m1 waits for a quorum.
 */
async function failStarts(lab: Lab, pkg: Packaging): Promise<void> {
  await lab.runSql('m1', 'UPDATE nodes SET api_extensions = api_extensions + 15', pkg.admin);
  for (const member of ['m3', 'm2', 'm1']) {
    const wanted = member === 'm1' ? /^[1-9]\d* start-post$/ : /^0 start-post$/;
    const read = `echo $(systemctl show -P MainPID ${pkg.service}) $(systemctl show -P SubState ${pkg.service})`;
    await lab.must(member, `systemctl restart --no-block ${pkg.service}`);
    await lab.waitUntil(`${member} has restarted`, async () => wanted.test(await lab.must(member, read)));
  }
  await lab.waitUntil('m1 has opened its sockets', async () =>
    (await lab.must('m1', 'ss -Hltn sport = :8443')).includes('8443'),
  );
}

const STATES: readonly State[] = [
  { name: 'healthy', reach: async () => undefined, hosts: ALL, daemons: ALL, hasDatabase: true, finding: 'in-step' },
  {
    name: 'one member offline',
    reach: async (lab, pkg) => {
      await lab.powerOff('m3');
      await awaitStatus(lab, pkg, 'm3', 'Offline');
    },
    hosts: ['m1', 'm2'],
    daemons: ['m1', 'm2'],
    hasDatabase: true,
    finding: 'member-unreachable',
  },
  {
    name: 'one member frozen',
    reach: async (lab, pkg) => {
      await lab.must('m3', `kill -STOP ${formatDaemonPid(pkg)}`);
      await awaitStatus(lab, pkg, 'm3', 'Offline');
    },
    hosts: ALL,
    daemons: ['m1', 'm2'],
    frozen: 'm3',
    hasDatabase: true,
    finding: 'daemon-hung',
  },
  {
    name: 'no quorum',
    reach: async (lab, pkg) => {
      await Promise.all([lab.powerOff('m2'), lab.powerOff('m3')]);
      const query = `timeout 3 ${pkg.admin} sql global .schema`;
      await lab.waitUntil('m1 has no leader', async () => (await lab.sh('m1', query)).code !== 0);
    },
    hosts: ['m1'],
    daemons: ['m1'],
    hasDatabase: false,
    finding: 'quorum-lost',
  },
  {
    name: 'down after a downgrade',
    only: 'snap',
    reach: (lab) => reachScenario(lab, 'downgraded-all'),
    hosts: ALL,
    daemons: [],
    hasDatabase: false,
    finding: 'stale-counter',
  },
  {
    name: 'down after a downgrade',
    only: 'lxd',
    reach: failStarts,
    hosts: ALL,
    daemons: ['m1'],
    hasDatabase: false,
    finding: 'stale-counter',
  },
];

async function mapMembers<T>(members: readonly string[], read: (member: string) => Promise<T>) {
  return Object.fromEntries(await Promise.all(members.map(async (member) => [member, await read(member)] as const)));
}

function listAdded(before: readonly string[], after: readonly string[]): readonly string[] {
  const known = new Set(before);
  return after.filter((item) => !known.has(item));
}

/** A daemon without a leader also dials itself. If it gives up during the handshake, it logs both ends of that. */
function isOwnHandshake(line: string, index: number, lines: readonly string[]): boolean {
  const nearby = lines.slice(Math.max(0, index - 2), index + 3);
  const from = /TLS handshake error from ([\d.]+):/.exec(line)?.[1];
  const timeout = `"${from}:8443\\": context deadline exceeded`;
  return from !== undefined && nearby.some((other) => other.includes('Dqlite') && other.includes(timeout));
}

/** Returns the new lines that are neither about the outage nor, in a crash loop, those of an earlier start. */
function listUnexplained(before: readonly string[], after: readonly string[], crashLoops: boolean): readonly string[] {
  const normalize = (line: string): string => line.replaceAll(/\d+/g, '');
  const repeated = new Set(crashLoops ? before.map(normalize) : []);
  return after
    .filter((line, index) => index >= before.length && !isOwnHandshake(line, index, after))
    .filter((line) => !repeated.has(normalize(line)) && !OUTAGE_MESSAGES.some((pattern) => pattern.test(line)));
}

function listLeftovers(before: HostSample, after: HostSample, crashLoops: boolean): readonly string[] {
  const getIds = (process: string): string[] => process.trim().split(/\s+/, 2);
  const scripts = after.processes.filter((one) => one.includes('daemon.start')).map((one) => getIds(one)[0]);
  const isStartAttempt = (process: string): boolean => crashLoops && scripts.includes(getIds(process)[1]);
  return [
    ...listAdded(before.processes, after.processes).filter((process) => !isStartAttempt(process)),
    ...listAdded(before.units, after.units),
    ...listAdded(before.files, after.files).filter((file) => !OWN_FILES.some((pattern) => pattern.test(file))),
  ].filter((item) => !(crashLoops && CRASH_LOOP.test(item)));
}

function expectUnchanged(what: string, before: DaemonSample, after: DaemonSample): void {
  const change = (key: keyof DaemonSample): string => `${before[key]} → ${after[key]}`;
  const figures = `${what}: CPU ${change('cpu')} %, goroutines ${change('goroutines')}, files ${change('files')}`;
  process.stdout.write(`     ${figures}\n`);
  expect.soft(after.pid, figures).toBe(before.pid);
  expect.soft(after.cpu, figures).toBeLessThan(MAX_CPU);
  expect.soft(after.goroutines - before.goroutines, figures).toBeLessThan(MAX_GROWTH);
  expect.soft(after.files - before.files, figures).toBeLessThan(MAX_GROWTH);
}

/** Spreads the commands over several consoles. */
async function type(config: string, commands: readonly string[]) {
  const ends = await Promise.all(
    Array.from({ length: CONSOLES }, (_, share) => {
      const own = commands.filter((_command, index) => index % CONSOLES === share);
      return runConsole({ config, data: newDirectory(), as: 'alice', commands: own });
    }),
  );
  for (const end of ends) {
    expect(end.code, formatConsoleResult(end)).toBe(0);
    expect(listData(end, 'problem')).toEqual([]);
  }
  return ends;
}

test('every read-only command is run', () => {
  const names = COMMANDS.filter(({ role, isReadOnly }) => role === 'view' || isReadOnly !== undefined);
  expect(new Set(READS.map((line) => line.split(' ')[0]))).toEqual(new Set(names.map(({ name }) => name)));
});

describe.for(DAEMON_PACKAGINGS)('%s', (packaging) => {
  const pkg = LAB_PACKAGINGS[packaging];
  let lab: Lab;

  beforeAll(() => preparePackaging(packaging), COLD_BUILD_MS);
  beforeAll(async () => {
    lab = await startLab({ kind: 'real', packaging });
  });
  afterEach(cleanUpTest);
  afterAll(() => lab?.down());

  async function compareAroundReads({ name, reach, hosts, daemons, frozen, hasDatabase, finding }: State) {
    const crashLoops = daemons.length === 0;
    const measure = (member: string) => sampleDaemon(lab, pkg, member);
    const readLogs = () => mapMembers(hosts, (member) => readDaemonLog(lab, pkg, member));
    const label = (member: string) => `${packaging}, ${name}, ${member}`;
    await lab.reset();
    const config = await setUpAccess(lab, 'restricted');
    for (const member of ALL) await enableProfiler(lab, pkg, member);
    const warnings = await readWarnings(lab, pkg, 'm1');
    const beforeFreeze = frozen === undefined ? null : await measure(frozen);
    await reach(lab, pkg);
    const before = await mapMembers(daemons, measure);
    const hostsBefore = await mapMembers(hosts, (member) => sampleHost(lab, member));
    const logsBefore = await readLogs();

    const answers = (await type(config, Array(PROBES).fill('status lab'))).flatMap((end) => listData(end, 'status'));
    expect(answers.map(({ findings }) => findings.map(({ kind }) => kind))).toEqual(
      Array(PROBES).fill(expect.arrayContaining([finding])),
    );
    const logsAfterProbes = await readLogs();
    await type(config, READS);

    const after = await mapMembers(daemons, measure);
    for (const member of daemons) expectUnchanged(label(member), before[member], after[member]);
    if (frozen !== undefined) {
      // The connections of all probes have been waiting for the daemon.
      await lab.must(frozen, `kill -CONT ${formatDaemonPid(pkg)}`);
      await awaitStatus(lab, pkg, frozen, 'Online');
      expectUnchanged(label(frozen), beforeFreeze, await measure(frozen));
    }
    if (hasDatabase) {
      const added = listAdded(warnings, await readWarnings(lab, pkg, 'm1'));
      expect.soft(added.filter((warning) => !warning.endsWith('Offline cluster member'))).toEqual([]);
    }
    const logs = await readLogs();
    for (const member of hosts) {
      expect.soft(listUnexplained(logsBefore[member], logsAfterProbes[member], crashLoops), member).toEqual([]);
      const ofCommands = listUnexplained(logsAfterProbes[member], logs[member], crashLoops);
      expect
        .soft(
          ofCommands.filter((line) => !LISTING_MESSAGE.test(line)),
          member,
        )
        .toEqual([]);
      // systemd ends a user's manager 10 s after the last logout.
      await expect
        .poll(async () => listLeftovers(hostsBefore[member], await sampleHost(lab, member), crashLoops), {
          timeout: 60_000,
          interval: 2000,
        })
        .toEqual([]);
    }
  }

  for (const state of STATES.filter(({ only = packaging }) => only === packaging)) {
    test(state.name, () => compareAroundReads(state));
  }
});
