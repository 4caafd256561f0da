/**
 * Creates, identifies and unpacks fake snap files. Each has a first line that names its build and is sparse after that,
 * so it uses almost no disk space.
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
import type { SnapFiles } from '../tools/tool.ts';
import { binaryPathInSnap, buildSnapYaml } from './disk.ts';
import type { SimulatorLayout } from './layout.ts';
import { compareVersions } from '../../domain/observation/release.ts';

/** The size of a fake snap file. It is smaller than a real snap (120 MB), because hashing reads the whole file. */
export const SNAP_BYTES = 32_000_000;
const HEAD_BYTES = 200;

/** The header line: the squashfs magic number, followed by text that identifies the build. */
function formatHeaderLine({ revision, version }: Build): string {
  return `hsqs rehearsal lxd ${revision} ${version}\n`;
}

/** Writes the first `bytes` bytes of a build's snap file. */
export function writeSnapFile(path: string, build: Build, bytes: number): void {
  writeFileSync(path, formatHeaderLine(build).slice(0, bytes));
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
function listZfsTools({ release }: Build): readonly string[] {
  return compareVersions(release, '6.7') >= 0 ? ['2.2', '2.3', '2.4'] : ['0.8', '2.1', '2.2'];
}

/** `isWritable` tells whether the simulator may write to a path. */
export function createSnapFiles(
  layout: SimulatorLayout,
  builds: readonly Build[],
  isWritable: (path: string) => boolean,
): SnapFiles {
  const size = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  return {
    bytes: SNAP_BYTES,
    size,
    identify(path) {
      if (size(path) !== SNAP_BYTES) return null;
      const head = readHead(path);
      return builds.find((build) => head.startsWith(formatHeaderLine(build))) ?? null;
    },
    write(path, build, bytes) {
      if (!isWritable(path)) return false;
      try {
        writeSnapFile(path, build, bytes);
        return true;
      } catch {
        return false;
      }
    },
    rename: (from, to) => renameSync(from, to),
    contents: (build) => [
      binaryPathInSnap(build),
      'meta/snap.yaml',
      ...listZfsTools(build).map((one) => `zfs-${one}/bin`),
    ],
    unpack(build, name, target) {
      if (!isWritable(target)) return;
      mkdirSync(dirname(target), { recursive: true });
      if (name === 'meta/snap.yaml') writeFileSync(target, buildSnapYaml(build));
      else copyFileSync(join(layout.store, build.revision, 'lxd'), target);
    },
  };
}
