/** Parses the output of the member command `measure-volumes`. */
import type { PoolVolumes, VolumeSize } from '../../domain/observation/maintenance-facts.ts';
import { splitLines } from './bytes.ts';
import { getPartText, type ProbeParts } from './part.ts';

/** Returns the pools that were measured completely. An instance can have several lines, such as for its snapshots. */
export function parseVolumeSizes(parts: ProbeParts): readonly PoolVolumes[] {
  const text = getPartText(parts, 'volumes');
  const lines = text.ok ? splitLines(text.value).map((line) => line.trim().split(/\s+/)) : [];
  return lines
    .filter(([, word]) => word === 'done')
    .flatMap(([pool = '']) => {
      const sizes = lines.filter(([name]) => name === pool).flatMap(([, ...words]) => parseLine(words) ?? []);
      if (!sizes.every(({ bytes, freedBytes }) => bytes >= 0 && freedBytes >= 0)) return [];
      return [{ pool, volumes: sumByName(sizes) }];
    });
}

function sumByName(sizes: readonly VolumeSize[]): readonly VolumeSize[] {
  const totals = new Map<string, VolumeSize>();
  for (const { name, bytes, freedBytes } of sizes) {
    const total = totals.get(name) ?? { bytes: 0, freedBytes: 0 };
    totals.set(name, { name, bytes: total.bytes + bytes, freedBytes: total.freedBytes + freedBytes });
  }
  return [...totals.values()];
}

/** Null for a line about anything but an instance, such as an image. */
function parseLine([tool, ...fields]: readonly string[]): VolumeSize | null {
  if (tool === 'du') return parseDirectory(fields);
  if (tool === 'zfs') return parseDataset(fields);
  return tool === 'lvs' ? parseLogicalVolume(fields) : null;
}

function parseDirectory([kibibytes, path = '']: readonly string[]): VolumeSize | null {
  const name = path.split('/')[1];
  const bytes = Number(kibibytes) * 1024;
  return name === undefined ? null : { name, bytes, freedBytes: bytes };
}

/** A clone's copy also has the blocks that it shares with its image. */
function parseDataset([dataset = '', referenced, snapshots, used]: readonly string[]): VolumeSize | null {
  const name = /\/(?:containers|virtual-machines)\/([^/]+?)(?:\.block)?$/.exec(dataset)?.[1];
  return name === undefined ? null : { name, bytes: Number(referenced) + Number(snapshots), freedBytes: Number(used) };
}

/**
 * LXD doubles the hyphens in a name, and appends a snapshot's name after a single one. LVM shows how full a volume is only
 * while that is thin and active.
 */
function parseLogicalVolume([volume = '', size, percent = '100']: readonly string[]): VolumeSize | null {
  const name = /^(?:containers|virtual-machines)_((?:--|[^-])+)/.exec(volume.replace(/\.block$/, ''))?.[1];
  const bytes = Math.ceil((Number(size) * Number(percent)) / 100);
  return name === undefined ? null : { name: name.replaceAll('--', '-'), bytes, freedBytes: bytes };
}
