/** Observations in which the instance `web` has volumes on several members. */
import type { ClusterObservation } from '../../../src/domain/observation/observation.ts';
import { buildObservation, UNREACHABLE } from './observation.ts';

const MEMBERS = ['m1', 'm2', 'm3'];

export interface DiskState {
  readonly recordedOn: string;
  /** Whether each member's volume has data. Null stands for a ZFS volume, which is not read. */
  readonly volumes: Readonly<Record<string, boolean | null>>;
  readonly moving?: string;
  readonly changing?: string;
  readonly unreachable?: string;
}

export function observeDisks({ recordedOn, volumes, moving, changing, unreachable }: DiskState): ClusterObservation {
  const readRecords = (reader: string) =>
    MEMBERS.map((member, index) => {
      const hasData = volumes[member];
      const volume = {
        id: index + 11,
        name: 'web',
        isVm: false,
        pool: 'local',
        driver: hasData === null ? 'zfs' : 'dir',
      };
      const names = member === recordedOn ? ['web'] : [];
      const splitVolumes =
        hasData === undefined ? [] : [{ ...volume, ...(member === reader && hasData !== null && { hasData }) }];
      return {
        member,
        names,
        stopped: names,
        isMoving: member === moving,
        ...(member === changing && { isChanging: true }),
        splitVolumes,
      };
    });
  return buildObservation({
    members: MEMBERS.map((name) =>
      name === unreachable ? { name, reach: UNREACHABLE } : { name, facts: { records: readRecords(name) } },
    ),
  });
}

/** What two overlapping moves leave behind. */
export const LOST_DISK: DiskState = { recordedOn: 'm3', volumes: { m1: true, m3: false } };
export const EMPTY_LEFTOVER: DiskState = { ...LOST_DISK, recordedOn: 'm1' };
export const TWO_DISKS: DiskState = { recordedOn: 'm3', volumes: { m1: true, m3: true } };
export const ONE_DISK: DiskState = { recordedOn: 'm1', volumes: {} };
