/**
 * An in-memory disk for a member, used in tests and to play a scenario's history before anything is written to the
 * host.
 */
import type { Build } from './types.ts';
import type { MemberDisk } from './world.ts';

export interface MemoryDisk extends MemberDisk {
  /**
   * Copies everything to another disk. Modification times are preserved, because Lockstep uses the newest on-disk copy
   * of a table.
   */
  copyTo(other: MemberDisk): void;
}

export function createMemoryDisk(nowMs: () => number): MemoryDisk {
  const files = new Map<string, string>();
  const writtenAt = new Map<string, number>();
  const put = (path: string, text: string): void => {
    files.set(path, text);
    writtenAt.set(path, nowMs());
  };
  const links = new Map<string, string>();
  const installed = new Map<string, Build>();
  return {
    read: (path) => files.get(path) ?? null,
    write: put,
    append: (path, text) => put(path, (files.get(path) ?? '') + text),
    remove: (path) => void files.delete(path),
    link: (path, target) => void links.set(path, target),
    install: (build) => void installed.set(build.revision, build),
    uninstall: (build) => void installed.delete(build.revision),
    copyTo(other) {
      for (const build of installed.values()) other.install(build);
      for (const [path, target] of links) other.link(path, target);
      for (const [path, text] of files) other.write(path, text, writtenAt.get(path));
    },
  };
}
