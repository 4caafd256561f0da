/**
 * Checks that the local volumes of instances fit where they move. The daemon does not, and a copy that fills a pool also
 * harms the instances that are already in it.
 */
import { toProcessName } from '../../cluster/instances.ts';
import type { MemberName } from '../../common/ids.ts';
import type { MaintenanceObservation, MemberInstance, VolumeSize } from '../../observation/maintenance-facts.ts';
import type { ClusterObservation } from '../../observation/observation.ts';
import type { LocalPool } from '../../observation/storage-facts.ts';
import type { StopBlocker } from '../stop-results.ts';
import { findMaintenanceFacts } from './gate-input.ts';

type Hosts = readonly Pick<ClusterObservation['members'][number], 'member' | 'facts'>[];

/** Instances that leave one member. */
interface Departure {
  readonly source: MemberName;
  readonly instances: readonly MemberInstance[];
}

/** The members whose instances would leave, and those to which instances would return. */
export interface PlannedMoves {
  readonly evacuated: readonly MemberName[];
  readonly restored: readonly MemberName[];
}

/** Lists the pools whose volumes are worth measuring, because the moves would not fit if they took all that these hold. */
export function listTightPools(
  hosts: Hosts,
  maintenance: MaintenanceObservation,
  { evacuated, restored }: PlannedMoves,
): readonly { readonly source: MemberName; readonly pool: string }[] {
  const listTight = (target: MemberName, departures: readonly Departure[]) =>
    checkArrivals(hosts, maintenance, target, departures).flatMap(({ pool }) =>
      departures.filter((departure) => usesPool(departure, pool)).map(({ source }) => ({ source, pool })),
    );
  const leaving = evacuated.flatMap((source) => {
    const departure = { source, instances: listInstances(maintenance, source) };
    return hosts.flatMap(({ member }) =>
      // Only for ZFS is it known what a volume frees, so only there can the way back be checked.
      listTight(member, [departure]).filter(
        ({ pool }) => member !== source || findPool(hosts, source, pool)?.driver === 'zfs',
      ),
    );
  });
  return [...leaving, ...restored.flatMap((home) => listTight(home, listReturns(maintenance, home)))];
}

/** The daemon picks a target for one instance at a time, so each must have room for all that `listArrivals` returns. */
export function checkEvacuationSpace(
  hosts: Hosts,
  maintenance: MaintenanceObservation,
  departure: Departure,
  listArrivals: (member: MemberName) => readonly MemberInstance[],
): readonly StopBlocker[] {
  const { source } = departure;
  return [
    ...hosts.flatMap(({ member }) =>
      checkArrivals(hosts, maintenance, member, [{ source, instances: listArrivals(member) }]),
    ),
    ...checkWayBack(hosts, maintenance, departure),
  ];
}

/** Checks the return of the instances that an evacuation has moved away from `member`. */
export function checkRestoreSpace(
  hosts: Hosts,
  maintenance: MaintenanceObservation,
  member: MemberName,
): readonly StopBlocker[] {
  const departures = listReturns(maintenance, member);
  return checkArrivals(hosts, maintenance, member, departures).map((blocker) => ({ ...blocker, isRestore: true }));
}

function listReturns(maintenance: MaintenanceObservation, home: MemberName): readonly Departure[] {
  return maintenance
    .filter(({ member }) => member !== home)
    .map(({ member: source }) => ({
      source,
      instances: listInstances(maintenance, source).filter(({ origin }) => origin === home),
    }));
}

function listInstances(maintenance: MaintenanceObservation, member: MemberName): readonly MemberInstance[] {
  const workload = findMaintenanceFacts(maintenance, member)?.workload;
  return workload?.ok === true ? workload.value.instances : [];
}

type SpaceBlocker = Extract<StopBlocker, { readonly kind: 'no-space' }>;

/** Only local pools have a reading. Other checks report one whose free space is unknown. */
function checkArrivals(
  hosts: Hosts,
  maintenance: MaintenanceObservation,
  target: MemberName,
  departures: readonly Departure[],
): readonly SpaceBlocker[] {
  return listFreeBytes(hosts, target).flatMap(({ pool, freeBytes }) => {
    const needs = departures
      .filter((departure) => usesPool(departure, pool))
      .map((departure) => estimateNeed(hosts, maintenance, departure, pool));
    const bytes = sum(needs.map((need) => need.bytes));
    if (bytes <= freeBytes) return [];
    const neededBytes = Number.isFinite(bytes) ? bytes : null;
    return [
      { kind: 'no-space', pool, target, neededBytes, freeBytes, isMeasured: needs.every((need) => need.isMeasured) },
    ];
  });
}

/** Volumes that were not measured may take all that their pool uses. */
function estimateNeed(
  hosts: Hosts,
  maintenance: MaintenanceObservation,
  departure: Departure,
  pool: string,
): { readonly bytes: number; readonly isMeasured: boolean } {
  const sizes = findSizes(maintenance, departure, pool);
  if (sizes !== null) return { bytes: sum(sizes.map(({ bytes }) => bytes)), isMeasured: true };
  const space = findPool(hosts, departure.source, pool)?.space ?? null;
  return { bytes: space === null ? Number.POSITIVE_INFINITY : space.totalBytes - space.freeBytes, isMeasured: false };
}

/** The volumes return into the space that they have freed, which is too little if they have shared blocks. */
function checkWayBack(
  hosts: Hosts,
  maintenance: MaintenanceObservation,
  departure: Departure,
): readonly SpaceBlocker[] {
  const target = departure.source;
  return listFreeBytes(hosts, target).flatMap(({ pool, freeBytes: freeNow }) => {
    const sizes = findSizes(maintenance, departure, pool) ?? [];
    const neededBytes = sum(sizes.map(({ bytes }) => bytes));
    const freeBytes = freeNow + sum(sizes.map(({ freedBytes }) => freedBytes));
    if (neededBytes <= freeBytes) return [];
    return [{ kind: 'no-space', pool, target, neededBytes, freeBytes, isMeasured: true, isRestore: true }];
  });
}

/**
 * Null if the pool was not measured, or if a custom volume moves with its instance. A measurement is complete, so a volume
 * that it lacks has left the pool since the instances were listed.
 */
function findSizes(
  maintenance: MaintenanceObservation,
  { source, instances }: Departure,
  pool: string,
): readonly VolumeSize[] | null {
  const measured = findMaintenanceFacts(maintenance, source)?.volumeSizes?.find((entry) => entry.pool === pool);
  const disks = instances.flatMap((instance) => listCopiedDisks(instance, pool));
  if (measured === undefined || disks.some(({ isRootDisk }) => !isRootDisk)) return null;
  const names = new Set(instances.filter((instance) => copiesInto(instance, pool)).map(toProcessName));
  return measured.volumes.filter(({ name }) => names.has(name));
}

function listCopiedDisks({ devices }: MemberInstance, pool: string): MemberInstance['devices'] {
  return devices.filter((device) => device.pool === pool && (device.isRootDisk || device.holders.length === 0));
}

function usesPool({ instances }: Departure, pool: string): boolean {
  return instances.some((instance) => copiesInto(instance, pool));
}

function copiesInto(instance: MemberInstance, pool: string): boolean {
  return listCopiedDisks(instance, pool).length > 0;
}

function listFreeBytes(
  hosts: Hosts,
  member: MemberName,
): readonly { readonly pool: string; readonly freeBytes: number }[] {
  const pools = hosts.find((host) => host.member === member)?.facts?.poolSpace ?? [];
  return pools.flatMap(({ name, space }) => (space === null ? [] : [{ pool: name, freeBytes: space.freeBytes }]));
}

function findPool(hosts: Hosts, member: MemberName, pool: string): LocalPool | undefined {
  return hosts.find((host) => host.member === member)?.facts?.poolSpace?.find(({ name }) => name === pool);
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
