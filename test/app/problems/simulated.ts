/** A monitored cluster on the simulator's model, with Ceph and OVN, and the faults that the properties combine. */
import { onTestFinished } from 'vitest';
import { createHosts, hasSsh, injectFault, repairHost } from '../../tools/explorer/hosts.ts';
import { setInstanceState, addServices } from '../../simulator/model-services.ts';
import { createMonitor } from './monitor.ts';
import { killDaemon } from '../../../src/simulator/model/advance.ts';
import { probeModel, withOverload } from '../../simulator/model-probe.ts';
import { releaseTable } from '../../../src/lxd/data/index.ts';

/** Half a minute passes before each probe. */
export async function startSimulated({ probes = 2 } = {}) {
  const simulation = createHosts({ seed: 1, size: 3, series: '5.21', hasHealing: false, yieldsToOldLeader: false });
  const { state } = simulation.world;
  for (const member of state.members) member.held = true;
  const sight = { isCut: false, isLoaded: false, busy: [], alter: undefined, stepS: 30 };
  const monitor = createMonitor({
    members: simulation.names,
    clock: { nowMs: () => state.now, monotonicMs: () => state.now },
    releases: releaseTable,
    probe(cluster) {
      simulation.advanceSeconds(sight.stepS);
      const read = probeModel(simulation, cluster, (one) => hasSsh(one) && !sight.isCut, sight.alter);
      const probed = sight.isLoaded ? withOverload(read) : read;
      const busy = { reach: { kind: 'busy', text: '' }, facts: null };
      return {
        ...probed,
        members: probed.members.map((one) => (sight.busy.includes(one.member) ? { ...one, ...busy } : one)),
      };
    },
  });
  onTestFinished(() => monitor.close());
  const world = { simulation, services: addServices(simulation), sight, monitor };
  await monitor.watch(probes);
  return world;
}

type Simulated = Awaited<ReturnType<typeof startSimulated>>;

interface Fault {
  /** Matches a message that tells of it. */
  readonly named: RegExp;
  readonly isAlert: boolean;
  /** The name under which it can be accepted. */
  readonly warning?: string;
  readonly start: (world: Simulated) => unknown;
  readonly end: (world: Simulated) => unknown;
}

function onHost(member: string, fault, named: RegExp): Fault {
  return {
    named,
    isAlert: true,
    start: ({ simulation }) => injectFault(simulation, simulation.member(member), fault),
    end: ({ simulation }) => repairHost(simulation, simulation.member(member)),
  };
}

function cephCheck(code, named: RegExp, isAlert: boolean): Fault {
  return {
    named,
    isAlert,
    warning: isAlert ? undefined : code,
    start: ({ services }) => services.cephChecks.add(code),
    end: ({ services }) => services.cephChecks.delete(code),
  };
}

function ovnServers(members: readonly string[], fault, named: RegExp): Fault {
  return {
    named,
    isAlert: members.length > 1,
    start: ({ services }) => members.forEach((name) => services.ovnFaults.set(name, fault)),
    end: ({ services }) => members.forEach((name) => services.ovnFaults.delete(name)),
  };
}

function killed(name: string): Fault {
  return {
    named: new RegExp(`${name}[\\w ,]* down`),
    isAlert: false,
    warning: 'instance-down',
    start: ({ simulation }) => setInstanceState(simulation, name, 'killed'),
    end: ({ simulation }) => setInstanceState(simulation, name, 'running'),
  };
}

function freeSpace(bytes: number, isAlert: boolean): Fault {
  return {
    named: /disk/i,
    isAlert,
    start: ({ simulation }) => (simulation.member('m2').faults.freeBytes = bytes),
    end: ({ simulation }) => (simulation.member('m2').faults.freeBytes = 5e10),
  };
}

export const FAULTS = {
  'm3 crashes': onHost('m3', 'crash', /m3/),
  'm3 loses power': onHost('m3', 'power loss', /m3.* (?:down|unreachable)/),
  'm2 hangs': onHost('m2', 'hang', /m2/),
  'm3 is stopped': {
    ...onHost('m3', null, /m3/),
    warning: 'daemon-down',
    start: ({ simulation }) => killDaemon(simulation.world, simulation.member('m3'), 'TERM'),
  },
  'a disk is low': { ...freeSpace(3e7, false), warning: 'disk-low' },
  'a disk is full': freeSpace(4e6, true),
  'web1 is killed': killed('web1'),
  'db1 is killed': killed('db1'),
  'web3 is killed': killed('web3'),
  'Ceph has a harmless warning': cephCheck('POOL_APP_NOT_ENABLED', /application/, false),
  'an OSD is down': cephCheck('OSD_DOWN', /osds down/, false),
  'more OSDs are down': {
    named: /osds down/,
    isAlert: false,
    start: ({ services }) => Object.assign(services, { cephCount: 4 }).cephChecks.add('OSD_DOWN'),
    end: ({ services }) => Object.assign(services, { cephCount: 1 }).cephChecks.delete('OSD_DOWN'),
  },
  'data is unavailable': cephCheck('PG_AVAILABILITY', /Reduced data/, true),
  'an OSD is full': cephCheck('OSD_FULL', /full osd/, true),
  'Ceph is silent': {
    named: /Ceph does not answer/,
    isAlert: true,
    start: ({ services }) => (services.isCephSilent = true),
    end: ({ services }) => (services.isCephSilent = false),
  },
  'one OVN server is killed': ovnServers(['m3'], 'killed', /1 of 3 servers is lost, on m3/),
  'two OVN servers are killed': ovnServers(['m2', 'm3'], 'killed', /OVN.*no quorum/),
  'all OVN servers are stopped': ovnServers(['m1', 'm2', 'm3'], 'stopped', /No server of OVN/),
  "Lockstep's link is cut": {
    named: /No member is reachable/,
    isAlert: true,
    start: ({ sight }) => (sight.isCut = true),
    end: ({ sight }) => (sight.isCut = false),
  },
} satisfies Record<string, Fault>;

/** Starts or ends the fault, and gives monitoring the time to confirm that. */
export async function play(world: Simulated, change: 'start' | 'end', name: keyof typeof FAULTS): Promise<void> {
  FAULTS[name][change](world);
  await world.monitor.watch(4);
}
