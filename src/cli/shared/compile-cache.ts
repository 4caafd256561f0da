/**
 * Loads a CommonJS bundle with the bytecode that V8 has compiled for it in an earlier run. Compiling is otherwise about
 * half of the CPU time of `lockstep status`. Node.js has its own compile cache only from 22.1 on.
 *
 * A cache that is missing, damaged, outdated or unwritable only means that V8 compiles the source.
 */
import { hash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Script } from 'node:vm';
import { findCacheDir } from '../../config/cache-dir.ts';

const CHECKSUM_BYTES = 32;

/**
 * Returns the bundle's exports. Its text is ASCII, and a function expression that `deploy/npm/bundle.js` has wrapped around
 * the code. `buildId` must change with that text, of which V8 checks only the length.
 */
export function loadBundle(url: URL, buildId: string): unknown {
  const filename = fileURLToPath(url);
  const directory = findCacheDir();
  const path = directory === null ? null : join(directory, `${basename(filename, '.cjs')}.bin`);
  const cachedData = path === null ? null : readCache(path, buildId);
  const script = new Script(readFileSync(url, 'latin1'), { filename, ...(cachedData !== null && { cachedData }) });
  const saveCache = (): void => {
    if (path !== null && script.cachedDataRejected !== false) writeCache(path, buildId, script);
  };
  const module = { exports: {} };
  const run: unknown = script.runInThisContext();
  if (typeof run === 'function')
    Reflect.apply(run, undefined, [module, createRequire(url), dirname(filename), url.href, saveCache]);
  return module.exports;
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
