/** Ceph and OVN under a simulated cluster, and instances that die. Each host has an OVN server and Ceph's client. */
import { endInstances, startInstance } from '../../src/simulator/model/daemon.ts';
import type { SimulatedMember } from '../../src/simulator/model/types.ts';
import type { World } from '../../src/simulator/model/world.ts';
import type { ProbePart } from '../../src/lxd/parse/part.ts';
import type { Simulation } from './simulation.ts';
import { POWER_KEY } from '../../src/simulator/model/evacuation.ts';
import { isPoweredOff } from '../../src/simulator/model/network.ts';

const CEPH_CHECKS = {
  POOL_APP_NOT_ENABLED: ['HEALTH_WARN', '1 pool(s) do not have an application enabled'],
  OSD_DOWN: ['HEALTH_WARN', '1 osds down'],
  PG_AVAILABILITY: ['HEALTH_WARN', 'Reduced data availability: 8 pgs inactive'],
  OSD_FULL: ['HEALTH_ERR', '1 full osd(s)'],
} as const;

export interface Services {
  readonly cephChecks: Set<keyof typeof CEPH_CHECKS>;
  /** How many things each check is about. */
  cephCount?: number;
  /** The monitors have no quorum. */
  isCephSilent: boolean;
  /** The members that have an administrator's key. */
  cephKeys: readonly string[];
  /** A killed server leaves its socket behind, and a stopped one does not. */
  readonly ovnFaults: Map<string, 'killed' | 'stopped'>;
}

const SERVICES = new WeakMap<World, Services>();

/** The cluster needs a pool with a Ceph driver. Only m1 has the key, as after a default installation with cephadm. */
export function addServices({ world }: Simulation): Services {
  SERVICES.set(world, { cephChecks: new Set(), isCephSilent: false, cephKeys: ['m1'], ovnFaults: new Map() });
  return SERVICES.get(world);
}

const toPart = (text: string, code = 0): ProbePart => ({ code, bytes: Buffer.from(text) });

export function askCeph(world: World, member: string): ProbePart {
  const { cephChecks, isCephSilent, cephKeys, cephCount: count = 1 } = SERVICES.get(world);
  if (!cephKeys.includes(member)) return toPart('[errno 13] RADOS permission denied', 13);
  if (isCephSilent) return toPart('', 124);
  const checks = [...cephChecks].map((code) => {
    const [severity, message] = CEPH_CHECKS[code];
    return [code, { severity, summary: { message, count }, muted: false }];
  });
  return toPart(JSON.stringify({ checks: Object.fromEntries(checks) }));
}

function askOvn(world: World, own: SimulatedMember): ProbePart {
  const { members } = world.state;
  const running = members.filter((one) => !isPoweredOff(one) && !SERVICES.get(world).ovnFaults.has(one.name));
  if (!running.includes(own)) return toPart('ovn-appctl: cannot connect to "ovnnb_db.ctl" (Connection refused)', 1);
  const getId = (member: SimulatedMember): string => String(members.indexOf(member)).repeat(4);
  const leader = 2 * running.length > members.length ? getId(running[0]) : 'unknown';
  const servers = members.map(
    (one) =>
      `    ${getId(one)} (${getId(one)} at tcp:${one.name}) last msg ${running.includes(one) ? 200 : 60_000} ms ago`,
  );
  const fields = [`Server ID: ${getId(own)}`, 'Status: cluster member', `Leader: ${leader}`, 'Election timer: 1000'];
  return toPart(['Cluster ID: aaaa', ...fields, 'Servers:', ...servers].join('\n'));
}

/** Adds the parts that the member program would, after those of the daemon. */
export function collectServices(world: World, member: SimulatedMember, parts: Map<string, ProbePart>): void {
  const services = SERVICES.get(world);
  if (services === undefined) return;
  parts.set('ceph-client', toPart(services.cephKeys.includes(member.name) ? 'key' : ''));
  if (world.state.leader === member.name && parts.has('resources'))
    parts.set('ceph-health', askCeph(world, member.name));
  const isStopped = services.ovnFaults.get(member.name) === 'stopped';
  parts.set('ovn-absent', toPart(isStopped ? 'nb stopped\nsb stopped' : ''));
  if (!isStopped) for (const name of ['ovn-nb', 'ovn-sb']) parts.set(name, askOvn(world, member));
}

/** `killed` ends the instance's processes without LXD noticing, and `stopped` is a stop by its owner. */
export function setInstanceState({ world }: Simulation, name: string, state: 'running' | 'killed' | 'stopped'): void {
  const member = world.state.members.find(({ instances }) => instances.some((one) => one.name === name));
  const instance = member.instances.find((one) => one.name === name);
  endInstances(world, member, [instance]);
  instance.config = { ...instance.config, [POWER_KEY]: state === 'stopped' ? 'STOPPED' : 'RUNNING' };
  if (state === 'running') startInstance(world, member, instance);
}
