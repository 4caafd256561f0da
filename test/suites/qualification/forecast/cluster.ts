/** Creates the cases of the forecast test on a lab, with what they refer to, and finds them on the members again. */
import type { Packaging } from '../../../../src/domain/observation/packaging.ts';
import type { Lab } from '../../../tools/lab/lab.ts';
import { type Case, has, TRAITS } from './cases.ts';
import type { RecordedCase, Sighting } from './recording.ts';

export interface Cluster {
  readonly lab: Lab;
  readonly pkg: Packaging;
  /** The member that has the cases. */
  readonly member: string;
  /** The first one takes any instance. A second one takes only those of the cluster group `reserved`. */
  readonly others: readonly string[];
  /** The member on which the client creates things. */
  readonly via: string;
}

/** Leaves a file behind when it is asked to shut down. LXC sends signal 37 instead of PWR if it finds that one blocked. */
const INIT = '#!/bin/sh\ntrap ": >/clean; exit" PWR 37\nrm -f /clean\nwhile :; do sleep 3600 & wait; done\n';
const RESTRICTED = {
  restricted: 'true',
  ...Object.fromEntries(
    'backups snapshots cluster.target containers.lowlevel containers.privilege virtual-machines.lowlevel devices.disk devices.nic devices.proxy devices.unix-char devices.usb devices.gpu'
      .split(' ')
      .map((key) => [`restricted.${key}`, 'allow']),
  ),
};
const PROJECTS = {
  other: {},
  pair: { ...RESTRICTED, 'restricted.cluster.groups': 'pair' },
  alone: { ...RESTRICTED, 'restricted.cluster.groups': 'alone' },
  unrestricted: { 'restricted.cluster.groups': 'alone' },
};
export const PROFILES = {
  container: { config: { 'security.privileged': 'true', 'boot.host_shutdown_timeout': '5' } },
  stop: { config: { 'cluster.evacuate': 'stop' } },
  migrate: { config: { 'cluster.evacuate': 'migrate' } },
  device: { devices: { extra: TRAITS['unix-char'].device } },
};
const NETWORKS = {
  managed0: { type: 'bridge', local: {}, config: { 'ipv4.address': 'none', 'ipv6.address': 'none' } },
  macvlan0: { type: 'macvlan', local: { parent: 'unmanaged0' }, config: {} },
  physical0: { type: 'physical', local: { parent: 'spare0' }, config: {} },
};
/** LXD 5.0 lacks `security.csm`, but QEMU uses SeaBIOS if it gets no firmware drives. */
const SEABIOS = { Incus: { 'security.csm': 'true' }, LXD: { 'raw.qemu.conf': '[drive][0]\n[drive][1]' } };
/** `rbd unmap` exits with 22 if the volume is not mapped. */
const STORAGE_STUB = `#!/bin/sh
case $* in --version) echo ceph version 18.2.0 ;; version) echo LVM version: 2.03.31 ;; *unmap*) exit 22 ;; *) exit 1 ;; esac
`;

function formatRequest({ pkg }: Cluster, method: string, path: string, body?: object): string {
  const data = body === undefined ? '' : ` -d '${JSON.stringify(body)}'`;
  return `${pkg.client} query --wait -X ${method}${data} '/1.0/${path}' >/dev/null`;
}

/** Runs the lines as one script, because a call per line would take longer than most of them. */
async function runLines({ lab, pkg }: Cluster, member: string, lines: readonly string[]): Promise<void> {
  // LXD 5.0 fails a write at once while one of its own transactions is open.
  const write = `write_rows() { for try in 1 2 3 4 5; do ${pkg.admin} sql global "$1" && return; sleep 1; done; return 1; }`;
  const { code, stderr } = await lab.exec(member, ['sh', '-ex'], `{ ${write}\n${lines.join('\n')}\n} </dev/null`);
  if (code !== 0) throw new Error(`${member}: ${stderr.trim().split('\n').slice(-4).join('\n')}`);
}

async function query({ lab, pkg, others }: Cluster, path: string) {
  return JSON.parse(await lab.must(others[0], `${pkg.client} query '/1.0/${path}'`));
}

async function select({ lab, pkg, others }: Cluster, sql: string): Promise<readonly string[][]> {
  const body = JSON.stringify({ database: 'global', query: sql });
  const { stdout } = await lab.exec(others[0], [pkg.client, 'query', '-X', 'POST', '-d', body, '/internal/sql']);
  const answer = JSON.parse(stdout);
  return (answer.Results ?? answer.results)[0].rows ?? [];
}

/** Does nothing if the lab is already prepared. */
export async function prepareCluster(cluster: Cluster): Promise<void> {
  const { lab, pkg, member, others, via } = cluster;
  if ((await query(cluster, 'projects')).includes('/1.0/projects/other')) return;
  const all = [member, ...others];
  const post = (path: string, body: object): string => formatRequest(cluster, 'POST', path, body);
  const links = ['ip link add unmanaged0 up type bridge', 'ip link add spare0 type veth peer name spare1'];
  await Promise.all(all.map((one) => runLines(cluster, one, links)));
  const groups = { alone: [member], pair: [member, others[0]], reserved: [member, ...others.slice(1)] };
  const shared = { 'features.images': 'false', 'features.profiles': 'true', 'features.storage.volumes': 'false' };
  // A managed bridge needs dnsmasq. The production lab has OVN instead.
  const networks = lab.kind === 'emulated' ? {} : NETWORKS;
  await runLines(cluster, via, [
    ...Object.entries(groups).map(([name, members]) => post('cluster/groups', { name, members })),
    ...Object.entries(PROJECTS).map(([name, own]) => post('projects', { name, config: { ...shared, ...own } })),
    ...['default', ...Object.keys(PROJECTS)].flatMap((project) =>
      Object.entries(PROFILES).map(([name, profile]) => post(`profiles?project=${project}`, { name, ...profile })),
    ),
    ...Object.entries(networks).flatMap(([name, { type, local, config }]) => [
      ...all.map((one) => post(`networks?target=${one}`, { name, type, config: local })),
      post('networks', { name, type, config }),
    ]),
    `${pkg.client} init busybox template --target ${via} -s local`,
    // Each file slows a move down.
    `find ${pkg.dataDir}/containers/template/rootfs/bin/ -type l ! -name sh ! -name rm ! -name sleep -delete`,
    `printf '%s' '${INIT}' | ${pkg.client} file push --mode 755 - template/sbin/init`,
    `${pkg.client} publish template --alias forecast --compression none`,
    `${pkg.client} delete template`,
  ]);
}

export async function setReserved(cluster: Cluster, scheduler: 'group' | 'all'): Promise<void> {
  const { pkg, others } = cluster;
  const lines = others.slice(1).map((one) => `${pkg.client} cluster set ${one} scheduler.instance=${scheduler}`);
  await runLines(cluster, others[0], lines);
}

/**
 * A busy emulated member loses heartbeats, and the daemon moves nothing to a member that is offline. This waits for a
 * heartbeat that is younger than half of that lab's offline threshold.
 */
export async function waitForHeartbeat(cluster: Cluster, member: string): Promise<void> {
  const { lab } = cluster;
  if (lab.kind !== 'emulated') return;
  const sql = `SELECT name FROM nodes WHERE name = '${member}' AND strftime('%s', 'now') - strftime('%s', heartbeat) < 30`;
  await lab.waitUntil(`${member} has a recent heartbeat`, async () => (await select(cluster, sql)).length === 1);
}

export function nameCases(prefix: string, cases: readonly Case[]): readonly RecordedCase[] {
  return cases.map((traits, index) => ({
    project: traits.map((name) => TRAITS[name].project).find(Boolean) ?? 'default',
    name: `${prefix}-${index + 1}`,
    traits,
  }));
}

export function findDevice({ name, traits }: RecordedCase): Readonly<Record<string, string>> | undefined {
  const device = traits.map((one) => TRAITS[one].device).find(Boolean);
  return device && JSON.parse(JSON.stringify(device).replaceAll('NAME', name));
}

function isVm({ traits }: RecordedCase): boolean {
  return has(traits, 'vm', 'stateful-vm');
}

export async function createCases(cluster: Cluster, cases: readonly RecordedCase[]): Promise<void> {
  const needs = new Set(cases.flatMap(({ traits }) => traits.flatMap((name) => TRAITS[name].needs ?? [])));
  if (needs.has('recorded-ceph')) await recordPool(cluster, 'ceph');
  if (needs.has('recorded-lvm')) await recordPool(cluster, 'lvmcluster');
  await runLines(
    cluster,
    cluster.via,
    cases.flatMap((one) => [...listVolumeLines(cluster, one), ...listInstanceLines(cluster, one)]),
  );
}

/** Adds a pool that exists only in the database, and is named after its driver. That gets the tools that it looks for. */
async function recordPool(cluster: Cluster, name: 'ceph' | 'lvmcluster'): Promise<void> {
  const { pkg, member, others } = cluster;
  if ((await query(cluster, 'storage-pools')).includes(`/1.0/storage-pools/${name}`)) return;
  const tools = name === 'ceph' ? 'ceph rbd' : 'lvm lvmlockctl sanlock btrfs';
  const install = [
    `for tool in ${tools}; do printf '%s' '${STORAGE_STUB}' | install /dev/stdin /usr/bin/$tool; done`,
    `for kind in containers containers-snapshots custom; do mkdir -p ${pkg.dataDir}/storage-pools/${name}/$kind; done`,
  ];
  await Promise.all([member, ...others].map((one) => runLines(cluster, one, install)));
  await runLines(cluster, member, [
    `write_rows "
    INSERT INTO storage_pools (name, driver, description, state) VALUES ('${name}', '${name}', '', 1);
    INSERT INTO storage_pools_nodes (storage_pool_id, node_id, state) SELECT ${selectPool(name)}, id, 1 FROM nodes"`,
  ]);
}

function selectPool(name: string): string {
  return `(SELECT id FROM storage_pools WHERE name = '${name}')`;
}

function listVolumeLines(cluster: Cluster, one: RecordedCase): readonly string[] {
  const { pkg, member, others } = cluster;
  const pool = findDevice(one)?.['pool'];
  if (pool === undefined) return [];
  const create = (on: string, target: string): string =>
    `${pkg.client} storage volume create ${on} ${one.name} ${target}`;
  if (pool === 'rbd') return [create(pool, `size=32MiB --target ${member}`)];
  const holders = has(one.traits, 'volume-on-each-member') ? [member, ...others] : [member];
  const lines = holders.map((holder) => create('local', `--target ${holder}`));
  const share = `UPDATE storage_volumes SET storage_pool_id = ${selectPool(pool)}, node_id = NULL WHERE name = '${one.name}'`;
  return pool === 'local' ? lines : [...lines, `write_rows "${share}"`];
}

function listInstanceLines(cluster: Cluster, one: RecordedCase): readonly string[] {
  const { project, name, traits } = one;
  const rows = traits.map((trait) => TRAITS[trait]);
  const extra = findDevice(one);
  const call = (method: string, path: string, body: object): string =>
    formatRequest(cluster, method, `instances/${name}${path}?project=${project}`, body);
  const root = {
    type: 'disk',
    path: '/',
    pool: rows.find(({ pool }) => pool)?.pool ?? 'local',
    ...(isVm(one) && { size: '64MiB' }),
    ...(has(traits, 'stateful-vm') && { 'size.state': '200MiB' }),
  };
  // A virtual machine has no operating system that could shut down.
  const base = isVm(one) ? { 'boot.host_shutdown_timeout': '1', ...SEABIOS[cluster.pkg.product] } : {};
  const isEmpty = isVm(one) || (has(traits, 'stopped') && !has(traits, 'autostart'));
  const body = {
    name,
    type: isVm(one) ? 'virtual-machine' : 'container',
    source: isEmpty ? { type: 'none' } : { type: 'image', alias: 'forecast' },
    ephemeral: has(traits, 'ephemeral'),
    profiles: [
      ...(isVm(one) || has(traits, 'stateful-container') ? [] : ['container']),
      ...rows.flatMap(({ profiles }) => profiles ?? []),
    ],
    config: Object.assign(base, ...rows.map(({ config }) => config)),
    devices: { root, ...(extra && { extra }) },
  };
  const shared = has(traits, 'on-recorded-ceph') ? 'ceph' : has(traits, 'on-recorded-lvm') ? 'lvmcluster' : null;
  const share = `write_rows "
    UPDATE storage_volumes SET storage_pool_id = ${selectPool(shared ?? '')}, node_id = NULL WHERE name = '${name}' AND type = 0;
    UPDATE instances_devices_config SET value = '${shared}' WHERE key = 'pool' AND instance_device_id IN
      (SELECT d.id FROM instances_devices d JOIN instances i ON i.id = d.instance_id WHERE d.name = 'root' AND i.name = '${name}')"`;
  return [
    formatRequest(cluster, 'POST', `instances?project=${project}&target=${cluster.member}`, body),
    has(traits, 'snapshot') && call('POST', '/snapshots', { name: 'snap' }),
    has(traits, 'backup') && call('POST', '/backups', { name: 'daily', compression_algorithm: 'none' }),
    !has(traits, 'stopped') && call('PUT', '/state', { action: 'start' }),
    has(traits, 'start-protected') &&
      `${cluster.pkg.client} config set ${name} security.protection.start=true --project ${project}`,
    has(traits, 'frozen') && call('PUT', '/state', { action: 'freeze' }),
    shared !== null && share,
  ].filter((line) => line !== false);
}

/** Deletes the cases, and any copy that a failed move has left. Their custom volumes stay. */
export async function deleteCases(cluster: Cluster, prefix: string): Promise<void> {
  const { pkg } = cluster;
  const rows = await select(
    cluster,
    `SELECT p.name, i.name, n.name, EXISTS (SELECT 1 FROM instances_config WHERE instance_id = i.id AND key = 'security.protection.delete')
    FROM instances i JOIN projects p ON p.id = i.project_id JOIN nodes n ON n.id = i.node_id
    WHERE i.name LIKE '${prefix}-%' OR i.name LIKE 'lxd-move-of-%'`,
  );
  const lines = rows.flatMap(([project, name, , isProtected]) => [
    ...(isProtected ? [`${pkg.client} config unset ${name} security.protection.delete --project ${project}`] : []),
    `${pkg.client} delete --force ${name} --project ${project}`,
  ]);
  await runLines(cluster, cluster.member, lines);
}

interface Process {
  readonly member: string;
  readonly pid: string;
  readonly command: string;
}

/** The process tables and the files of backups and clean shutdowns, and the cluster's records. */
export interface Survey {
  readonly processes: readonly Process[];
  readonly files: ReadonlySet<string>;
  readonly records: ReadonlyMap<string, string>;
}

export async function surveyMembers(cluster: Cluster, members: readonly string[]): Promise<Survey> {
  const { lab, pkg } = cluster;
  const list = `cd ${pkg.dataDir}; ls -d backups/instances/*/daily containers/*/rootfs/clean; ps -eww -o pid=,args=`;
  const reading = select(
    cluster,
    `SELECT 'instance ' || i.name, n.name FROM instances i JOIN nodes n ON n.id = i.node_id
    UNION ALL SELECT 'state ' || name, '' FROM instances WHERE stateful
    UNION ALL SELECT 'snapshot ' || i.name, '' FROM instances_snapshots JOIN instances i ON i.id = instance_id
    UNION ALL SELECT 'backup ' || i.name, '' FROM instances_backups JOIN instances i ON i.id = instance_id
    UNION ALL SELECT 'volume ' || name, '' FROM storage_volumes WHERE type = 2
    UNION ALL SELECT 'evacuated ' || name, '' FROM nodes WHERE state != 0`,
  );
  const [records, ...outputs] = await Promise.all([reading, ...members.map((one) => lab.must(one, list))]);
  const lines = outputs.flatMap((output, index) =>
    output.split('\n').map((line) => ({ member: members[index], line })),
  );
  return {
    processes: lines.flatMap(({ member, line }) => {
      const [, pid, command] = /^ *(\d+) (\[lxc monitor\] .*|\S*qemu-system.*)/.exec(line) ?? [];
      return pid === undefined ? [] : [{ member, pid, command }];
    }),
    files: new Set(lines.map(({ member, line }) => `${member} ${line}`)),
    records: new Map(records.map(([key, value]) => [key, value])),
  };
}

export function findSighting(one: RecordedCase, before: Survey, now: Survey): Sighting {
  const { project, name, traits } = one;
  const directory = project === 'default' ? name : `${project}_${name}`;
  const pattern = new RegExp(`/containers ${directory}$|/${directory}/qemu\\.pid`);
  const [[old], processes] = [before, now].map((survey) => survey.processes.filter((p) => pattern.test(p.command)));
  const at = now.records.get(`instance ${name}`) ?? null;
  const hasBackup = now.records.has(`backup ${name}`) && now.files.has(`${at} backups/instances/${directory}/daily`);
  const lacks = [
    has(traits, 'snapshot') && !now.records.has(`snapshot ${name}`) && 'snapshot',
    has(traits, 'backup') && !hasBackup && 'backup',
    findDevice(one)?.['pool'] !== undefined && !now.records.has(`volume ${name}`) && 'volume',
  ].filter(Boolean) as NonNullable<Sighting['lacks']>;
  const isSame = processes.some(({ member, pid }) => member === old?.member && pid === old.pid);
  const process = isSame ? 'same' : processes.some(({ command }) => command.includes(' -incoming ')) && 'incoming';
  const isClean = now.files.has(`${at} containers/${directory}/rootfs/clean`);
  // Only a local pool keeps the files of a stopped container mounted.
  const showsStop = !isVm(one) && !has(traits, 'on-ceph');
  const stop = now.records.has(`state ${name}`) ? 'stateful' : showsStop && (isClean ? 'clean' : 'forced');
  return {
    at,
    runs: [...new Set(processes.map(({ member }) => member))],
    ...(process && { process }),
    ...(processes.length === 0 && old?.member === at && stop && { stop }),
    ...(lacks.length > 0 && { lacks }),
  };
}
