/**
 * An in-memory disk for a member, used in tests and to play a scenario's history before anything is written to the
 * host.
 */
import { basename, dirname } from 'node:path';
import type { HasPackaging } from '../../domain/observation/packaging.ts';
import type { Build } from './types.ts';
import { getPaths, type MemberDisk } from './world.ts';

export interface MemoryDisk extends MemberDisk {
  /**
   * Copies everything to another disk. Modification times are preserved, because Lockstep uses the newest on-disk copy
   * of a table.
   */
  copyTo(other: MemberDisk): void;
}

export function createMemoryDisk(nowMs: () => number, owner: HasPackaging = {}): MemoryDisk {
  const files = new Map<string, string | Buffer>();
  const writtenAt = new Map<string, number>();
  const put = (path: string, content: string | Buffer): void => {
    files.set(path, content);
    writtenAt.set(path, nowMs());
  };
  const links = new Map<string, string>();
  const installed = new Map<string, Build>();
  return {
    paths: getPaths(owner),
    read: (path) => files.get(path)?.toString() ?? null,
    readBytes: (path) => (files.has(path) ? Buffer.from(files.get(path) ?? '') : null),
    list(directory) {
      const paths = [...files.keys()].filter((path) => dirname(path) === directory);
      return paths.map((path) => basename(path)).sort();
    },
    write: put,
    append(path, content) {
      const before = files.get(path) ?? '';
      if (typeof before === 'string' && typeof content === 'string') put(path, before + content);
      else put(path, Buffer.concat([Buffer.from(before), Buffer.from(content)]));
    },
    remove: (path) => void files.delete(path),
    link: (path, target) => void links.set(path, target),
    install: (build) => void installed.set(build.revision, build),
    uninstall: (build) => void installed.delete(build.revision),
    copyTo(other) {
      for (const build of installed.values()) other.install(build);
      for (const [path, target] of links) other.link(path, target);
      for (const [path, content] of files) other.write(path, content, writtenAt.get(path));
    },
  };
}
