/**
 * Snap files of a rehearsal: a first line that says which build it is, and nothing else up to their size, so that they take no room.
 * Owns their names, their content and what can be unpacked from one.
 */
import {
  closeSync,
  copyFileSync,
  mkdirSync,
  openSync,
  readSync,
  renameSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { Build } from '../model/types.ts';
import type { SnapFiles } from '../tools/answer.ts';
import { binaryName, metaOf } from './disk.ts';
import type { Layout } from './layout.ts';
import { compareVersions } from '../../domain/observation/release.ts';

/** Smaller than a real one, which has 120 MB: it is read whole by whoever takes its hash. */
export const SNAP_BYTES = 32_000_000;
const HEAD_BYTES = 200;

/** The magic number of a squashfs, then words. */
function firstLineOf({ revision, version }: Build): string {
  return `hsqs rehearsal lxd ${revision} ${version}\n`;
}

/** The first `bytes` of a build's file. */
export function writeSnapFile(path: string, build: Build, bytes: number): void {
  writeFileSync(path, firstLineOf(build).slice(0, bytes));
  truncateSync(path, bytes);
}

function readHead(path: string): string {
  const file = openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(HEAD_BYTES);
    return bytes.toString('latin1', 0, readSync(file, bytes, 0, HEAD_BYTES, 0));
  } finally {
    closeSync(file);
  }
}

/** LXD 6.7 raised the minimum to ZFS 2.2. */
function zfsToolsOf({ release }: Build): readonly string[] {
  return compareVersions(release, '6.7') >= 0 ? ['2.2', '2.3', '2.4'] : ['0.8', '2.1', '2.2'];
}

/** `inside`: whether the rehearsal may write there. */
export function makeSnapFiles(layout: Layout, builds: readonly Build[], inside: (path: string) => boolean): SnapFiles {
  const size = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  return {
    bytes: SNAP_BYTES,
    size,
    identify(path) {
      if (size(path) !== SNAP_BYTES) return null;
      const head = readHead(path);
      return builds.find((build) => head.startsWith(firstLineOf(build))) ?? null;
    },
    write(path, build, bytes) {
      if (!inside(path)) return false;
      try {
        writeSnapFile(path, build, bytes);
        return true;
      } catch {
        return false;
      }
    },
    rename: (from, to) => renameSync(from, to),
    contents: (build) => [binaryName(build), 'meta/snap.yaml', ...zfsToolsOf(build).map((one) => `zfs-${one}/bin`)],
    unpack(build, name, target) {
      if (!inside(target)) return;
      mkdirSync(dirname(target), { recursive: true });
      if (name === 'meta/snap.yaml') writeFileSync(target, metaOf(build));
      else copyFileSync(join(layout.store, build.revision, 'lxd'), target);
    },
  };
}
