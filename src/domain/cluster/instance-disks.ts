/**
 * Judges the instances that have a local volume on another member than the one that has their record. Every move passes
 * through that state, and one that fails or overlaps with another can end in it.
 */
import { groupBy } from '../common/group-by.ts';
import type { InstanceVolume } from '../observation/observation.ts';
import { isLive } from './freshness.ts';
import type { Host, Placement } from './instances.ts';

/** `member` is untrusted member output. */
export interface DiskCopy extends InstanceVolume {
  readonly member: string;
}

/**
 * - `elsewhere`: the recorded member has no volume or an empty one, and only one other volume can have the data.
 * - `undecided`: several volumes can have it.
 * - `empty`: none has it.
 * - `left-over`: the other members' volumes are empty.
 * - `unread`: the verdict depends on a member that has not answered.
 */
type DiskVerdict = 'elsewhere' | 'undecided' | 'empty' | 'left-over' | 'unread';

export interface SplitDisk {
  /** The instance's process name. */
  readonly name: string;
  readonly recordedOn: string;
  readonly copies: readonly DiskCopy[];
  readonly verdict: DiskVerdict;
}

/** Returns null if no member has read the volumes from the live database. */
export function listSplitDisks(hosts: readonly Host[]): readonly SplitDisk[] | null {
  const readings = new Map(
    hosts.flatMap(({ member, facts }) =>
      isLive(facts?.nodes) && facts.records?.[0]?.splitVolumes !== undefined ? [[String(member), facts.records]] : [],
    ),
  );
  const [records] = readings.values();
  if (records === undefined) return null;
  const volumes = records.flatMap(({ member, splitVolumes = [] }) => {
    const own = readings.get(member)?.find((one) => one.member === member)?.splitVolumes;
    return splitVolumes.map((volume) => ({ ...(own?.find(({ id }) => id === volume.id) ?? volume), member }));
  });
  return groupBy(volumes, ({ name }) => name).flatMap((copies) => {
    const name = copies[0]?.name ?? '';
    const recordedOn = records.find(({ names }) => names.includes(name))?.member;
    if (recordedOn === undefined) return [];
    const areAllRead = copies.every(({ member }) => readings.has(member));
    return [{ name, recordedOn, copies, verdict: judgeCopies(recordedOn, copies, { areAllRead }) }];
  });
}

export function mayHaveData({ hasData }: DiskCopy): boolean {
  return hasData !== false;
}

/** A volume with files may be a partial copy, so only an empty one settles anything. */
function judgeCopies(
  recordedOn: string,
  copies: readonly DiskCopy[],
  { areAllRead }: { readonly areAllRead: boolean },
): DiskVerdict {
  const candidates = copies.filter(mayHaveData);
  const mayBeIntact = candidates.some(({ member }) => member === recordedOn);
  if (candidates.length === 0) return 'empty';
  if (candidates.length === 1) return mayBeIntact ? 'left-over' : 'elsewhere';
  return mayBeIntact && !areAllRead ? 'unread' : 'undecided';
}

/**
 * A move has an operation on its source, which keeps its volume until the end. Its target has one that creates an
 * instance, and that outlasts a failed move while it deletes the partial copy.
 */
export function mayBeCopying(
  { recordedOn, copies }: SplitDisk,
  { moving, changing }: Pick<Placement, 'moving' | 'changing'>,
): boolean {
  const others = copies.map(({ member }) => member).filter((member) => member !== recordedOn);
  return moving.has(recordedOn) || others.some((member) => moving.has(member) || changing.has(member));
}
