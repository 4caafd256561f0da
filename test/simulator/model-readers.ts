/** What operations read from a member beyond the probe, taken from the simulator's model. */
import { err, ok } from '../../src/domain/common/result.ts';
import type { MaintenanceFacts, PoolVolumes, Reading } from '../../src/domain/observation/maintenance-facts.ts';
import type { RaftLog } from '../../src/domain/observation/raft-log.ts';
import type { PortState, RemovalFacts } from '../../src/domain/observation/removal-facts.ts';
import { parseWorkload } from '../../src/lxd/parse/workload.ts';
import { getRootPool } from '../../src/simulator/model/evacuation.ts';
import { createMemoryDisk } from '../../src/simulator/model/memory-disk.ts';
import { connect } from '../../src/simulator/model/network.ts';
import { listRunningOperations } from '../../src/simulator/model/operations.ts';
import { getPackages } from '../../src/simulator/model/packages.ts';
import { canWrite } from '../../src/simulator/model/raft.ts';
import { loadLog, readCurrentTerm } from '../../src/simulator/model/raft-log.ts';
import { listNodeRows } from '../../src/simulator/model/tables.ts';
import type { SimulatedMember } from '../../src/simulator/model/types.ts';
import { getGroup, listRecordedInstances, requireMember, type World } from '../../src/simulator/model/world.ts';
import { sendApiRequest } from '../../src/simulator/tools/api.ts';
import { DESCRIPTIONS } from '../../src/simulator/tools/evacuation-api.ts';
import { asAnswer, asModel } from './model-time.ts';
import { evaluateShell } from '../support/member/probe.ts';
import { createContext } from './model-probe.ts';
import { listSiteChecks } from './model-site-checks.ts';
import { getBootId } from '../../src/simulator/model/reboot.ts';

const ARCHITECTURE = 2;

export function isReady({ daemon }: SimulatedMember): boolean {
  return daemon?.phase === 'serving' && daemon.frozen !== true;
}

export function servesDatabase({ state }: World, member: SimulatedMember): boolean {
  return isReady(member) && canWrite(state, member);
}

/** Loads a copy of the member's log, because loading closes the open segment. */
export function peekLog(world: World, member: SimulatedMember): ReturnType<typeof loadLog> {
  const [disk, copy] = [world.disk(member), createMemoryDisk(() => 0, member)];
  for (const name of disk.list(disk.paths.global))
    copy.write(`${disk.paths.global}/${name}`, disk.readBytes(`${disk.paths.global}/${name}`));
  return loadLog(copy);
}

export function readRaftLog(world: World, member: SimulatedMember): RaftLog {
  const log = member.daemon?.log ?? peekLog(world, member);
  if (typeof log === 'string') return { kind: 'damaged', file: 'segment', damage: 'corrupt' };
  const term = log.recovery === log.id ? readCurrentTerm(world.disk(member)) : log.term;
  return log.index === 0 ? { kind: 'empty' } : { kind: 'intact', term, index: log.index };
}

/** Returns the daemon's answer to the query of the part `workload`. */
export function readWorkloadResponse(world: World, member: SimulatedMember): string {
  const hex = Buffer.from(member.name).toString('hex').toUpperCase();
  const query = evaluateShell('maintenance-facts', `server_name_hex=${hex}; print_workload_sql`);
  const request = {
    method: 'POST',
    path: '/internal/sql',
    body: JSON.stringify({ database: 'global', query }),
    root: true,
  };
  return sendApiRequest(createContext(world, member), request)()?.body ?? '';
}

const VOLUME_BYTES = 2 ** 20;

/** The model's instances are small, whatever else their pool holds. */
export function measureVolumes({ instances }: SimulatedMember): readonly PoolVolumes[] {
  const volumes = instances.map(({ name }) => ({ name, bytes: VOLUME_BYTES, freedBytes: VOLUME_BYTES }));
  return [{ pool: 'local', volumes }];
}

export function readMaintenanceFacts(world: World, member: SimulatedMember): MaintenanceFacts {
  const [{ outdatedServices }, siteChecks] = [getPackages(member), listSiteChecks(world, member)];
  const host = {
    bootId: getBootId(world, member),
    ...(outdatedServices.length > 0 && { outdatedServices }),
    ...(siteChecks.length > 0 && { siteChecks }),
    frozen: ok([]),
    ceph: ok(null),
    ovn: ok([]),
  };
  if (!servesDatabase(world, member)) return { ...host, operations: err('no answer'), workload: err('no answer') };
  const running = new Set(member.instances.filter(({ pid }) => pid !== null).map(({ name }) => name));
  const operations = listRunningOperations(world, member);
  let workload: MaintenanceFacts['workload'] | undefined;
  return {
    ...host,
    volumeSizes: measureVolumes(member),
    operations: ok(
      operations.map(({ id, action, createdAt, request }) => ({
        id,
        class: action === 'exec' ? 'websocket' : 'task',
        description: DESCRIPTIONS[action],
        ...(request !== undefined && { instance: request.instance }),
        createdAt,
      })),
    ),
    // The query is slow, and a restart does not use it.
    get workload() {
      const read = () => asModel(() => readWorkloadResponse(world, member));
      workload ??= asAnswer(() => parseWorkload(read(), member.name, running));
      return workload;
    },
  };
}

export function readInstalledPackages(member: SimulatedMember): ReadonlyMap<string, string> {
  return new Map(Object.entries(getPackages(member).installed).map(([name, { version }]) => [name, version]));
}

export function getInstanceId(name: string): number {
  const [, prefix, number] = /^(\D+)(\d+)$/.exec(name);
  return Number(number) + ({ db: 0, web: 10 }[prefix] ?? 100);
}

function testPort(from: SimulatedMember, to: SimulatedMember): PortState {
  return { connected: 'answers', 'no-handshake': 'answers', refused: 'refused' }[connect(from, to)] ?? 'silent';
}

export function readRemovalFacts(world: World, reader: SimulatedMember, name: string): Reading<RemovalFacts> {
  const { state } = world;
  if (!servesDatabase(world, reader)) return err('LXD did not respond');
  const rows = listNodeRows(getGroup(state, reader).database);
  const getAgeS = ({ heartbeat }) => Math.max(0, Math.floor((state.now - heartbeat) / 1000));
  const [dead, row] = [requireMember(state, name), rows.find((one) => one.name === name)];
  const instances = (row === undefined ? [] : listRecordedInstances(dead)).map((one) => ({
    id: getInstanceId(one.name),
    project: 'default',
    name: one.name,
    architecture: ARCHITECTURE,
    wasRunning: one.autostart,
    usesLocalVolume: false,
    sharedDriver: getRootPool(one) === 'local' ? null : 'ceph',
    allowedGroups: null,
  }));
  return ok({
    row: row === undefined ? null : { id: row.id, heartbeatAgeS: getAgeS(row), offlineThresholdS: 20 },
    ports: row === undefined ? [] : [{ address: row.address, recordedAs: row.address, state: testPort(reader, dead) }],
    records: instances.map((one) => ({
      kind: 'instance',
      instance: one.id,
      project: 'default',
      place: '',
      name: one.name,
      entry: one.name,
    })),
    instances,
    members: rows.map((one) => ({
      name: one.name,
      heartbeatAgeS: getAgeS(one),
      architecture: ARCHITECTURE,
      instances: requireMember(state, one.name).instances.length,
      scheduler: '',
      groups: [],
    })),
    isMicroCloud: false,
  });
}
