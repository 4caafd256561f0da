/**
 * Probes the simulator's model in this process and in no simulated time. It makes the same requests as the member
 * program and uses the same parsers, but is a thousand times cheaper. A request that would have to wait times out.
 */
import type { ClusterObservation, MemberFacts } from '../../src/domain/observation/observation.ts';
import { getPackaging } from '../../src/domain/observation/packaging.ts';
import { logPatterns, releaseTable } from '../../src/lxd/data/index.ts';
import { parseMember } from '../../src/lxd/parse/member.ts';
import type { ProbePart } from '../../src/lxd/parse/part.ts';
import type { ProbeOptions } from '../../src/probe/prober.ts';
import { listExtensionNames } from '../../src/simulator/builds.ts';
import { binaryPath } from '../../src/simulator/host/disk.ts';
import { connect } from '../../src/simulator/model/network.ts';
import { hasRow } from '../../src/simulator/model/operations.ts';
import { getPackages, listUnfinished } from '../../src/simulator/model/packages.ts';
import { getBootId, REBOOT_REQUIRED_FILE } from '../../src/simulator/model/reboot.ts';
import type { SimulatedMember } from '../../src/simulator/model/types.ts';
import { getGroup, getPaths, requireMember, requireBuild, type World } from '../../src/simulator/model/world.ts';
import { listProcesses } from '../../src/simulator/processes.ts';
import { sendApiRequest } from '../../src/simulator/tools/api.ts';
import { handleToolCall } from '../../src/simulator/tools/index.ts';
import type { ToolContext, ToolReply } from '../../src/simulator/tools/tool.ts';
import { evaluateShell, readShellConstant } from '../support/member/probe.ts';
import type { ClusterConfig } from '../../src/domain/observation/cluster-config.ts';
import { getStartTicks, getUptimeS, type Simulation } from './simulation.ts';
import { canWrite } from '../../src/simulator/model/raft.ts';
import { parseCertificates, parseClusterFingerprint } from '../../src/lxd/parse/certificates.ts';
import { asAnswer } from './model-time.ts';
import { parseCephHealth } from '../../src/lxd/parse/services.ts';
import { collectServices, askCeph } from './model-services.ts';
import { selectCephReaders } from '../../src/domain/cluster/services.ts';

type Parts = Map<string, ProbePart>;

/** Changes what a member has sent, before it is parsed. */
export type AlterParts = (parts: Parts, member: string) => void;

const SQL = '/internal/sql';
const REQUESTS: readonly (readonly [part: string, path: string, body?: string])[] = [
  ['api', '/1.0'],
  ['local', SQL, readShellConstant('LOCAL_TABLES_BODY')],
  ['global', SQL, readShellConstant('GLOBAL_TABLES_BODY')],
  ['members', '/1.0/cluster/members?recursion=1'],
  ['autostart', SQL, readShellConstant('AUTOSTART_BODY')],
  ['resources', SQL, readShellConstant('RESOURCES_BODY')],
  ['records', SQL, readShellConstant('RECORDS_BODY')],
  ['own-operations', readShellConstant('OWN_OPERATIONS_PATH')],
  ['pools', SQL, readShellConstant('LOCAL_POOLS_BODY')],
];
const DISK_QUERIES = Object.entries({
  'global/db.bin': { nodes: 'NODES', schema: 'SCHEMA', settings: 'SETTINGS', autostart: 'AUTOSTART' },
  'local.db': { raft: 'RAFT', 'local-schema': 'SCHEMA', address: 'ADDRESS' },
}).map(([file, queries]) => ({
  file,
  script: Object.entries(queries)
    .map(([part, name]) => `.output disk-${part}\n${readShellConstant(`${name}_SQL`)};\n`)
    .join(''),
}));
const CURL_TIMED_OUT = 28;

/** The readings of the pool `local`, which has 1,000 GiB. */
export function formatPoolReadings(freeGib: number): string {
  return `local stat ${freeGib} ${2 ** 30} 0 0 1000 a1 ef53\nlocal mount rw,noatime,rw`;
}

export function createContext(world: World, member: SimulatedMember, parts: Parts = new Map()): ToolContext {
  return {
    world,
    member,
    root: '',
    readFile: (path) => world.disk(member).read(path),
    writeFile(name, text) {
      addPart(parts, name, text);
      return true;
    },
    get snaps(): never {
      throw new Error('the model has no snap files');
    },
  };
}

/** Calls one of the simulator's fake tools as root. */
export function callTool(world: World, member: SimulatedMember, [tool = '', ...argv]: readonly string[]): ToolReply {
  return handleToolCall(createContext(world, member), { tool, argv, stdin: '', root: true });
}

/** As the member program reads it: a package's unit is `activating` until its daemon is ready, even if that has failed. */
export function getUnitState({ unit }: SimulatedMember): string {
  if (unit.sub !== 'start-post') return unit.active;
  return unit.mainPid === 0 ? 'stalled' : 'active';
}

function addPart(parts: Parts, name: string, text: string, code = 0): void {
  parts.set(name, { code, bytes: Buffer.from(text) });
}

function capture(context: ToolContext, parts: Parts, name: string, command: string, stdin = ''): void {
  const [tool = '', ...argv] = command.split(' ');
  const reply = handleToolCall(context, { tool, argv, stdin, root: true });
  const result = (typeof reply === 'function' ? reply() : reply) ?? { code: 124, out: '', err: '' };
  addPart(parts, name, result.out || result.err, result.code);
}

const MAX_CACHED = 2000;
const cache = new Map<string, unknown>();

function cached<T>(key: string, compute: () => T): T {
  if (cache.size > MAX_CACHED) cache.clear();
  if (!cache.has(key)) cache.set(key, compute());
  return cache.get(key);
}

const describeVolume = ({ name, isStray, devices }) => [name, isStray, devices?.root];

/** SQLite is most of a probe's cost. Returns all that the part's query depends on, or null if it must be sent. */
function describeQueryInput({ world: { state }, member }: ToolContext, part: string): unknown {
  if (part === 'local') return member.local;
  if (!canWrite(state, member) || state.transaction !== null) return null;
  const { nodes, config, schema, warnings, storage_pools: pools } = getGroup(state, member).database;
  const rows = nodes.rows.map((row) => [row.id, row.name, row.state]);
  if (part === 'global') return [nodes.rows, config.rows, schema.rows];
  if (part === 'resources') return [rows, warnings.rows, pools.rows];
  if (part === 'pools') return [rows, pools.rows, state.members.map(({ instances }) => instances.map(describeVolume))];
  if (part !== 'autostart' && part !== 'records') return null;
  return [
    rows,
    part === 'records' && state.operations?.filter(hasRow).map((one) => [one.id, one.member, one.action]),
    state.members.map(({ instances }) =>
      instances.map((one) => [one.name, one.autostart, one.isStray, one.pid === null, one.config]),
    ),
  ];
}

function readWarningTypeSql(member: SimulatedMember): string {
  return evaluateShell('probe', `select_packaging ${getPackaging(member).id}; printf %s "$WARNING_TYPE_SQL"`);
}

/** Like `filter_api_response`, but keeps every field of the configuration and the environment. */
function addServerFields(parts: Parts, response: string): void {
  const { api_extensions, config, environment } = JSON.parse(response).metadata ?? {};
  addPart(parts, 'api', '');
  addPart(parts, 'api-fields', JSON.stringify({ api_extensions, ...config, ...environment }));
}

/** Returns whether the daemon is ready. */
function collectApi(context: ToolContext, parts: Parts): boolean {
  const request = (path: string, body = '') =>
    sendApiRequest(context, { method: body === '' ? 'GET' : 'POST', path, body, root: true })();
  const ready = request('/internal/ready');
  if (ready?.kind !== 'response') {
    addPart(parts, 'http', 'ready 000\n', ready === null ? CURL_TIMED_OUT : ready.kind === 'eof' ? 52 : 7);
    return false;
  }
  addPart(parts, 'http', `ready ${ready.status}\n`);
  const isReady = ready.status === 200;
  if (!isReady) addPart(parts, 'not-ready', ready.body);
  for (const [part, path, text = ''] of REQUESTS.filter(([name]) => isReady || name === 'local')) {
    const body = text.replaceAll('type_code', readWarningTypeSql(context.member));
    const input = describeQueryInput(context, part);
    const result =
      input === null
        ? request(path, body)
        : cached(JSON.stringify([context.member.packaging, part, input]), () => request(path, body));
    if (result?.kind !== 'response') {
      addPart(parts, 'http', `ready ${ready.status}\n`, CURL_TIMED_OUT);
      break;
    }
    if (part === 'api') addServerFields(parts, result.body);
    else addPart(parts, part, result.body);
  }
  if (parts.has('pools')) addPart(parts, 'pool-space', formatPoolReadings(400));
  return isReady;
}

function collectDatabaseFiles(context: ToolContext, parts: Parts): void {
  for (const { file, script } of DISK_QUERIES) {
    const [path, name] = [`${getPaths(context.member).database}/${file}`, file.replace('global/', '')];
    if ((context.readFile(path) ?? '') === '') continue;
    addPart(parts, `stat-${name}`, `${name} 1 ${Math.floor(context.world.state.now / 1000)}\n`.repeat(2));
    capture(context, parts, `sqlite-${name}`, `sqlite3 -csv -header ${path}`, script);
  }
}

/** Mirrors `probe/boot.sh`, and returns its lines of the part `files`. */
function collectBoot({ member, readFile }: ToolContext, parts: Parts): readonly string[] {
  const packages = getPackages(member);
  const unfinished = listUnfinished(packages).map((name) => `half-configured ${name}`);
  addPart(parts, 'unfinished', [...unfinished, ...(packages.isInstalling ? ['busy'] : [])].join('\n'));
  return [
    `reboot-required ${readFile(REBOOT_REQUIRED_FILE) === null ? 'no' : 'yes'}`,
    `apt-state ${JSON.stringify(packages.installed)}`,
    `kernel-running ${packages.runningKernel}`,
    ...(packages.hasEmptyBoot ? [] : packages.kernels).flatMap(({ version, installedAt, hasInitrd, hasZfs }) => [
      `kernel ${Math.floor(installedAt / 1000)} /boot/vmlinuz-${version}`,
      `initrd ${version} ${hasInitrd ? 'present' : 'missing'}`,
      `zfs-module /lib/modules/${version}/modules.dep:${Number(hasZfs)}`,
    ]),
  ];
}

function collectHost(context: ToolContext, parts: Parts): void {
  const { world, member, readFile } = context;
  const processes = listProcesses(member);
  const paths = getPaths(member);
  const { hasSnapd } = getPackaging(member);
  const snapFiles = ['current', `state ${readFile(`${paths.common}/state`) ?? ''}`, 'lxd /snap/bin/lxd'];
  const files = ['readable', ...(hasSnapd ? snapFiles : []), ...collectBoot(context, parts), 'lacks'];
  addPart(parts, 'host', `${member.name} x86_64\n`);
  addPart(parts, 'files', files.join('\n'));
  const patch = readFile(paths.patch);
  if (patch !== null) addPart(parts, 'patch', patch);
  addPart(parts, 'size', '20000000');
  addPart(parts, 'free', `${member.faults.freeBytes} 1`);
  if (hasSnapd) addPart(parts, 'stop-script', '1');
  addPart(parts, 'log', readFile(paths.log) ?? '');
  const entries = processes.flatMap(({ pid, cmdline }) => cmdline.map((word) => `${pid}/cmdline:${word}\0`));
  addPart(parts, 'processes', entries.join(''));
  const state = (pid: number): string => (pid === member.daemon?.pid && member.daemon.frozen === true ? 'T' : 'S');
  // A start in the future leaves the daemon's age to its unit.
  const ticks = (pid: number): number => (pid === member.daemon?.pid ? 999_999_999 : getStartTicks(world, member, pid));
  addPart(
    parts,
    'started',
    processes.map(({ pid }) => `${pid} (x) ${state(pid)}${' 0'.repeat(18)} ${ticks(pid)}\n`).join(''),
  );
  addPart(parts, 'uptime', `${getUptimeS(world, member).toFixed(2)} 0.00\n`);
}

function collectInstallation(context: ToolContext, parts: Parts): void {
  const { world, member } = context;
  const { id, hasSnapd, package: name, client } = getPackaging(member);
  if (hasSnapd) {
    capture(context, parts, 'snap', 'snap list lxd');
    capture(context, parts, 'changes', 'snap changes lxd');
    addPart(parts, 'binaries', `current ${member.revision}\n`);
    return;
  }
  const lines = [
    `id ${id}`,
    `clustered ${id}`,
    `daemons ${member.daemon?.pid ?? ''}`,
    `owner ${name}`,
    `package ${name} ${client} ${requireBuild(world.state, member.revision).version} ii`,
  ];
  addPart(parts, 'packaging', lines.join('\n'));
  addPart(parts, 'binaries', '');
}

function readCertificates({ member, readFile }: ToolContext): Partial<MemberFacts> {
  const files = ['cluster.crt', 'server.crt'].map((name) => [name, readFile(`${getPaths(member).data}/${name}`) ?? '']);
  return cached(files.join(), () => {
    const parts: Parts = new Map();
    for (const [name, text] of files) addPart(parts, name, text.replaceAll(/-----.*-----/g, ''));
    return { certificates: parseCertificates(parts), clusterCertificate: parseClusterFingerprint(parts) };
  });
}

/** The facts that the member program gets from binaries and from the network. */
function measureDirectly(
  world: World,
  member: SimulatedMember,
  facts: MemberFacts,
  testsLinks: boolean,
  at: number,
): Partial<MemberFacts> {
  const describe = (revision: string) => {
    const build = requireBuild(world.state, revision);
    const { extensions, schema, localSchema } = build;
    const names = listExtensionNames(build.release).slice(0, extensions);
    return { revision, path: `/${binaryPath(build, member)}`, extensions, schema, localSchema, names };
  };
  const running = member.daemon === null ? null : describe(member.daemon.revision);
  const peers = (facts.raft ?? []).flatMap(({ name, address }) =>
    name === member.name ? [] : [{ address, name, result: connect(member, requireMember(world.state, name)) }],
  );
  const seesProblem = facts.clusterList?.some(({ status }) => status === 'Offline') ?? true;
  const ownAddress = member.faults.addressLost === true ? 'missing' : 'present';
  return {
    bootId: getBootId(world, member),
    binaries: [...new Set([member.revision, ...member.installed])].map(describe),
    process: facts.process &&
      running && {
        ...facts.process,
        ageMs: at - member.daemon.startedAt,
        exe: running.path,
        extensions: running.extensions,
      },
    ...((seesProblem || testsLinks) && { connectivity: { ownAddress, peers, self: connect(member, member) } }),
  };
}

/** Returns a function that completes the probe. Call it a second later, so that a crash loop shows. */
function startModelProbe(
  world: World,
  member: SimulatedMember,
  alter: AlterParts,
  testsLinks: boolean,
): () => MemberFacts {
  const parts: Parts = new Map();
  const context = createContext(world, member, parts);
  const { service, socket, bootUnit } = getPackaging(member);
  const showUnits = `systemctl show ${service} ${socket} ${bootUnit}`;
  const at = world.state.now;
  collectInstallation(context, parts);
  capture(context, parts, 'unit', showUnits);
  collectHost(context, parts);
  const isReady = getUnitState(member) === 'active' && collectApi(context, parts);
  if (!parts.has('global')) {
    capture(context, parts, 'journal', `journalctl -u ${service} -n 300 -o short-iso-precise --no-pager -q`);
    collectDatabaseFiles(context, parts);
  }
  collectServices(world, member, parts);
  const measured = { ...member, daemon: member.daemon && { ...member.daemon } };
  return () => {
    if (!isReady) capture(context, parts, 'unit-later', showUnits);
    alter(parts, member.name);
    const parsing = {
      sentAt: at,
      receivedAt: at,
      knownBinaries: new Map(),
      releases: releaseTable,
      patterns: logPatterns,
    };
    const { facts } = asAnswer(() => parseMember({ memberMs: at, elapsedMs: 0, parts }, parsing));
    return { ...facts, ...readCertificates(context), ...measureDirectly(world, measured, facts, testsLinks, at) };
  };
}

/** Probes the configured members, which takes one simulated second. */
export function probeModel(
  simulation: Simulation,
  { name: cluster, members: configured }: ClusterConfig,
  isReachable: (member: SimulatedMember) => boolean = () => true,
  alter: AlterParts = () => undefined,
  { skipsLinkTests = false }: ProbeOptions = {},
): ClusterObservation {
  const { world } = simulation;
  const at = world.state.now;
  const probes = configured
    .map(({ name }) => simulation.member(name))
    .map((one) => (isReachable(one) ? startModelProbe(world, one, alter, !skipsLinkTests) : null));
  simulation.advanceSeconds(1);
  const members = configured.map(({ name, host, port }, index) => {
    const facts = probes[index]?.() ?? null;
    const reach = facts === null ? { kind: 'unreachable', text: 'timed out' } : { kind: 'answered' };
    return { member: name, host, port, at, reach, facts };
  });
  for (const { member, facts } of selectCephReaders(members)) {
    const parts = new Map([['ceph-health', askCeph(world, member)]]);
    alter(parts, member);
    facts.ceph = parseCephHealth(parts);
  }
  return { cluster, configured, startedAt: at, endedAt: at, members };
}

/** Returns the probe as it is while all hosts are overloaded, and still answer. */
export function withOverload(observation) {
  const members = observation.members.map((member) =>
    member.facts === null ? member : { ...member, facts: { ...member.facts, overload: 'load average 90 on 4 CPUs' } },
  );
  return { ...observation, members };
}
