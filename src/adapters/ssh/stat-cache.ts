/**
 * Caches the parsed contents of a small file until its device, inode, size, timestamps, mode or owner changes. Key and
 * known_hosts files are needed for every connection, so parsing them once keeps connecting to 128 members cheap. Errors
 * are not cached.
 */
import type { BigIntStats } from 'node:fs';
import { open } from 'node:fs/promises';

export interface FileContent {
  readonly path: string;
  readonly bytes: Buffer;
  readonly mode: number;
  readonly uid: number;
}

interface Cached<T> {
  readonly stamp: string;
  readonly value: T;
}

/**
 * Larger than any realistic key or known_hosts file. Prevents a wrong path, such as a log file, from exhausting memory.
 */
const MAX_FILE_BYTES = 16n * 1024n * 1024n;

/**
 * Creates a reader that parses each version of a file once. The reader rejects on a file system error, or if the path
 * is not a regular file or is too large.
 */
export function createCachedReader<T>(parse: (content: FileContent) => T): (path: string) => Promise<T> {
  const cache = new Map<string, Cached<T>>();
  return async (path) => {
    const file = await open(path, 'r');
    try {
      const stats = await file.stat({ bigint: true });
      if (!stats.isFile()) throw new Error('not a regular file');
      if (stats.size > MAX_FILE_BYTES) throw new Error('larger than 16 MiB');
      const stamp = computeStamp(stats);
      const cached = cache.get(path);
      if (cached !== undefined && cached.stamp === stamp) return cached.value;
      const value = parse({ path, bytes: await file.readFile(), mode: Number(stats.mode), uid: Number(stats.uid) });
      cache.set(path, { stamp, value });
      return value;
    } finally {
      await file.close();
    }
  };
}

function computeStamp(stats: BigIntStats): string {
  const { dev, ino, size, mtimeNs, ctimeNs, mode, uid } = stats;
  return [dev, ino, size, mtimeNs, ctimeNs, mode, uid].join(':');
}
