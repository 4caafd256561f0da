/** The bytecode of a bundle is reused only if it is whole, of that build, and private. */
import { chmodSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { loadBundle } from '../../../src/cli/shared/compile-cache.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

afterEach(() => void vi.unstubAllEnvs());

/** V8 compares only the length of the source, so old bytecode shows by the old value. */
function createBundle() {
  const folder = makeTemporaryDirectory('lockstep-bundle-');
  onTestFinished(() => folder.remove());
  vi.stubEnv('XDG_CACHE_HOME', folder.path);
  const path = join(folder.path, 'bundle.cjs');
  const run = (value: string, buildId: string): unknown => {
    writeFileSync(path, `((module, _, __, ___, save) => { module.exports = '${value} ${folder.path}'[0]; save(); })`);
    return loadBundle(pathToFileURL(path), buildId);
  };
  expect(run('a', 'first')).toBe('a');
  return { run, cache: join(folder.path, 'lockstep', 'bundle.bin') };
}

test('the cache is used, and is not written again', () => {
  const { run, cache } = createBundle();
  const { ino } = statSync(cache);
  expect(run('b', 'first')).toBe('a');
  expect(statSync(cache).ino).toBe(ino);
});

test('another build replaces it', () => {
  const { run } = createBundle();
  expect(run('b', 'second')).toBe('b');
  expect(run('c', 'second')).toBe('b');
});

test.for([
  ['truncated', (cache: string) => writeFileSync(cache, readFileSync(cache).subarray(0, -8))],
  ['writable by others', (cache: string) => chmodSync(cache, 0o666)],
  ['in a folder that others can write', (cache: string) => chmodSync(join(cache, '..'), 0o777)],
] as const)('a cache that is %s is ignored', ([, damage]) => {
  const { run, cache } = createBundle();
  damage(cache);
  expect(run('b', 'first')).toBe('b');
});
