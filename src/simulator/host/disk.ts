/**
 * Stores a simulated member's files as real files under its root directory, where its scripts find them. Writes are
 * atomic. Snap revisions are hard-linked from a directory that all members share, so each binary is one file with one
 * inode.
 */
import {
  appendFileSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { getPackaging, type HasPackaging } from '../../domain/observation/packaging.ts';
import { isAtLeast } from '../../domain/observation/release.ts';
import type { Build, SimulatedMember } from '../model/types.ts';
import { getPaths, type MemberDisk } from '../model/world.ts';
import { readBytes, readText } from './files.ts';
import type { SimulatorLayout } from './layout.ts';

/**
 * A stub of the snap's stop script with only the `crashed` branch, which is required to stop a member that is not ready
 * without harming its instances. The probe searches the script for that word.
 */
const DAEMON_STOP = `#!/bin/sh
# Stops LXD: what the snap's own script does is played by the rehearsal, this text stands for it.
if [ "$(cat /var/snap/lxd/common/state)" = "crashed" ]; then
  echo "=> Stop reason is: crashed"
  exit 0
fi
`;

/** The lxd binary moved from `bin` to `sbin` in the 5.21.3 and 6.2 snaps. */
function binaryFolder(release: string): 'bin' | 'sbin' {
  return isAtLeast(release, release.startsWith('6.') ? '6.2' : '5.21.3') ? 'sbin' : 'bin';
}

export function binaryPath(build: Build, owner: HasPackaging = {}): string {
  const { hasSnapd, daemon } = getPackaging(owner);
  return hasSnapd ? `snap/lxd/${build.revision}/${binaryPathInSnap(build)}` : daemon.slice(1);
}

/** Returns the path of the lxd binary inside the snap. */
export function binaryPathInSnap(build: Build): string {
  return `${binaryFolder(build.release)}/lxd`;
}

export function buildSnapYaml({ release, version }: Build): string {
  return [
    'name: lxd',
    `version: ${version}`,
    'summary: LXD - container and VM manager',
    'type: app',
    'architectures:',
    '- amd64',
    `base: ${isAtLeast(release, '5.21.5') ? 'core24' : 'core22'}`,
    'assumes:',
    '- snapd2.39',
    'confinement: strict',
    'grade: stable',
    '',
  ].join('\n');
}

export function snapFileName({ revision }: Pick<Build, 'revision'>): string {
  return `lxd_${revision}.snap`;
}

/** Returns the path, relative to the member's root, where snapd keeps the file of an installed revision. */
function installedSnapPath(build: Pick<Build, 'revision'>): string {
  return `var/lib/snapd/snaps/${snapFileName(build)}`;
}

export function createHostDisk(layout: SimulatorLayout, member: SimulatedMember): MemberDisk {
  const root = layout.rootOf(member.name);
  const preparePath = (path: string): string => {
    const full = join(root, path);
    mkdirSync(dirname(full), { recursive: true });
    return full;
  };
  return {
    paths: getPaths(member),
    read: (path) => readText(join(root, path)),
    readBytes: (path) => readBytes(join(root, path)),
    list: (directory) => (existsSync(join(root, directory)) ? readdirSync(join(root, directory)).sort() : []),
    write(path, content, at) {
      // The draft is outside the root, so that a script that archives or measures a directory never sees it.
      const draft = `${root}.draft`;
      const full = preparePath(path);
      writeFileSync(draft, content, { mode: 0o600 });
      if (at !== undefined) utimesSync(draft, at / 1000, at / 1000);
      renameSync(draft, full);
    },
    append: (path, content) => appendFileSync(preparePath(path), content, { mode: 0o600 }),
    remove: (path) => rmSync(join(root, path), { force: true }),
    link(path, target) {
      const full = preparePath(path);
      rmSync(`${full}.new`, { force: true });
      symlinkSync(target, `${full}.new`);
      renameSync(`${full}.new`, full);
    },
    install(build) {
      const binary = preparePath(binaryPath(build, member));
      if (existsSync(binary)) return;
      linkSync(join(layout.store, build.revision, 'lxd'), binary);
      if (!getPackaging(member).hasSnapd) return;
      writeFileSync(preparePath(`snap/lxd/${build.revision}/meta/snap.yaml`), buildSnapYaml(build));
      const script = preparePath(`snap/lxd/${build.revision}/commands/daemon.stop`);
      writeFileSync(script, DAEMON_STOP, { mode: 0o755 });
      const file = preparePath(installedSnapPath(build));
      if (!existsSync(file)) linkSync(join(layout.store, build.revision, snapFileName(build)), file);
    },
    uninstall(build) {
      rmSync(join(root, 'snap/lxd', build.revision), { recursive: true, force: true });
      rmSync(join(root, installedSnapPath(build)), { force: true });
    },
  };
}
