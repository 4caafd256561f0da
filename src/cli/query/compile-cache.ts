/**
 * Loads a CommonJS bundle with the bytecode that V8 has compiled for it in an earlier run. Compiling is otherwise about
 * half of the CPU time of `lockstep status`. Node.js has its own compile cache only from 22.1 on.
 *
 * A cache that is missing, damaged, outdated or unwritable only means that V8 compiles the source.
 */
import { hash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Script } from 'node:vm';
import { findCacheDir } from '../../config/cache-dir.ts';

const CHECKSUM_BYTES = 32;

export interface LoadedBundle {
  readonly exports: unknown;
  /** Stores the functions that have been compiled so far, unless the cache was used. */
  saveCache(): void;
}

/** `buildId` must change with the bundle's text, of which V8 checks only the length. */
export function loadBundle(url: URL, buildId: string): LoadedBundle {
  const directory = findCacheDir();
  const path = directory === null ? null : join(directory, 'compiled.bin');
  const cachedData = path === null ? null : readCache(path, buildId);
  const filename = fileURLToPath(url);
  const source = `((module,require,__dirname,bundleUrl)=>{${readFileSync(url, 'utf8')}\n})`;
  const script = new Script(source, { filename, ...(cachedData !== null && { cachedData }) });
  const module = { exports: {} };
  const run: unknown = script.runInThisContext();
  if (typeof run === 'function')
    Reflect.apply(run, undefined, [module, createRequire(url), dirname(filename), url.href]);
  return {
    exports: module.exports,
    saveCache() {
      if (path !== null && script.cachedDataRejected !== false) writeCache(path, buildId, script);
    },
  };
}

/** V8 does not check its bytecode, and would crash on a damaged file. */
function computeChecksum(buildId: string, bytecode: Buffer): Buffer {
  return hash('sha256', `${buildId} ${process.version} ${hash('sha256', bytecode)}`, 'buffer');
}

/** The file is code, so it counts only if no other user can have written it. */
function readCache(path: string, buildId: string): Buffer | null {
  try {
    if (![path, dirname(path)].every(isPrivate)) return null;
    const content = readFileSync(path);
    const bytecode = content.subarray(CHECKSUM_BYTES);
    return computeChecksum(buildId, bytecode).equals(content.subarray(0, CHECKSUM_BYTES)) ? bytecode : null;
  } catch {
    return null;
  }
}

function isPrivate(path: string): boolean {
  const { uid, mode } = statSync(path);
  return uid === process.getuid?.() && (mode & 0o022) === 0;
}

function writeCache(path: string, buildId: string, script: Script): void {
  const temporary = `${path}.${String(process.pid)}`;
  try {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    try {
      const bytecode = script.createCachedData();
      writeFileSync(temporary, Buffer.concat([computeChecksum(buildId, bytecode), bytecode]), {
        mode: 0o600,
        flag: 'wx',
      });
      renameSync(temporary, path);
    } finally {
      rmSync(temporary, { force: true });
    }
  } catch {
    // The next run compiles the source again.
  }
}
