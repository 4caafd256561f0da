/**
 * A member's files as real files below its root, where its scripts find them. Owns paths and atomic writes; a snap revision is
 * unpacked from a store that all members share, so that a binary is one file with one inode.
 */
import {
  appendFileSync,
  existsSync,
  linkSync,
  mkdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { Build, MemberState } from '../model/types.ts';
import type { MemberDisk } from '../model/world.ts';
import { readText, writeAtomic } from './files.ts';
import type { Layout } from './layout.ts';

/** The branch that the harmless stop of a not-ready member needs; a probe looks for its word. */
const DAEMON_STOP = `#!/bin/sh
# Stops LXD: what the snap's own script does is played by the rehearsal, this text stands for it.
if [ "$(cat /var/snap/lxd/common/state)" = "crashed" ]; then
  echo "=> Stop reason is: crashed"
  exit 0
fi
`;

/** Binaries moved from bin to sbin in the snaps of 5.21.3 and 6.2. */
function binaryFolder(release: string): 'bin' | 'sbin' {
  const [major = 0, minor = 0, patch = 0] = release.split('.').map(Number);
  if (major >= 6) return minor >= 2 ? 'sbin' : 'bin';
  return major === 5 && minor === 21 && patch >= 3 ? 'sbin' : 'bin';
}

export function binaryPath(build: Build): string {
  return `snap/lxd/${build.revision}/${binaryName(build)}`;
}

/** Where the binary is inside the snap. */
export function binaryName(build: Build): string {
  return `${binaryFolder(build.release)}/lxd`;
}

export function metaOf({ release, version }: Build): string {
  const [major = 0, minor = 0, patch = 0] = release.split('.').map(Number);
  const isNewer = major > 5 || (major === 5 && minor === 21 && patch >= 5);
  return [
    'name: lxd',
    `version: ${version}`,
    'summary: LXD - container and VM manager',
    'type: app',
    'architectures:',
    '- amd64',
    `base: ${isNewer ? 'core24' : 'core22'}`,
    'assumes:',
    '- snapd2.39',
    'confinement: strict',
    'grade: stable',
    '',
  ].join('\n');
}

export function snapName({ revision }: Pick<Build, 'revision'>): string {
  return `lxd_${revision}.snap`;
}

/** Where snapd keeps the file of an installed revision, from the member's root on. */
function keptSnapPath(build: Pick<Build, 'revision'>): string {
  return `var/lib/snapd/snaps/${snapName(build)}`;
}

export function makeDisk(layout: Layout, member: MemberState): MemberDisk {
  const root = layout.rootOf(member.name);
  const place = (path: string): string => {
    const full = join(root, path);
    mkdirSync(dirname(full), { recursive: true });
    return full;
  };
  return {
    read: (path) => readText(join(root, path)),
    write(path, text, at) {
      const full = place(path);
      writeAtomic(full, text);
      if (at !== undefined) utimesSync(full, at / 1000, at / 1000);
    },
    append: (path, text) => appendFileSync(place(path), text, { mode: 0o600 }),
    remove: (path) => rmSync(join(root, path), { force: true }),
    link(path, target) {
      const full = place(path);
      rmSync(`${full}.new`, { force: true });
      symlinkSync(target, `${full}.new`);
      renameSync(`${full}.new`, full);
    },
    install(build) {
      const binary = place(binaryPath(build));
      if (existsSync(binary)) return;
      linkSync(join(layout.store, build.revision, 'lxd'), binary);
      writeFileSync(place(`snap/lxd/${build.revision}/meta/snap.yaml`), metaOf(build));
      const script = place(`snap/lxd/${build.revision}/commands/daemon.stop`);
      writeFileSync(script, DAEMON_STOP, { mode: 0o755 });
      const file = place(keptSnapPath(build));
      if (!existsSync(file)) linkSync(join(layout.store, build.revision, snapName(build)), file);
    },
    uninstall(build) {
      rmSync(join(root, 'snap/lxd', build.revision), { recursive: true, force: true });
      rmSync(join(root, keptSnapPath(build)), { force: true });
    },
  };
}
