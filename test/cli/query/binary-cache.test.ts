import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { createFileBinaryCache } from '../../../src/cli/query/binary-cache.ts';
import { findCacheDir } from '../../../src/config/cache-dir.ts';
import { createMemoryLog } from '../../support/ssh/system.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';

const BINARIES = new Map([['502:1:2:3', { extensions: 2, schema: 73, localSchema: null, names: ['a', 'b'] }]]);

let folder: TemporaryDirectory;
beforeEach(() => {
  folder = makeTemporaryDirectory();
});
afterEach(() => folder.remove());

const open = (version = '1.0.0', directory = join(folder.path, 'cache')) =>
  createFileBinaryCache({ directory, version, log: createMemoryLog() });

function getOnlyFile(): string {
  const names = readdirSync(join(folder.path, 'cache'));
  expect(names).toHaveLength(1);
  return join(folder.path, 'cache', names[0] ?? '');
}

describe('the cache of measured binaries', () => {
  test("gives the next process a member's measurements, but not those of another member or version", () => {
    open().set('m1:22', BINARIES);
    expect(open().get('m1:22')).toEqual(BINARIES);
    expect(open().get('m2:22')?.size).toBe(0);
    expect(open('1.0.1').get('m1:22')?.size).toBe(0);
    expect(statSync(getOnlyFile()).mode & 0o777).toBe(0o600);
  });

  test('does not rewrite the file if nothing new was measured', () => {
    open().set('m1:22', BINARIES);
    const { ino } = statSync(getOnlyFile());
    const cache = open();
    cache.set('m1:22', new Map(cache.get('m1:22')));
    expect(statSync(getOnlyFile()).ino).toBe(ino);
  });

  test.each(['', '{"version":"1.0.0","bin', '{"version":"1.0.0","binaries":[["k",{"extensions":"2"}]]}'])(
    'ignores the damaged file %j',
    (text) => {
      open().set('m1:22', BINARIES);
      writeFileSync(getOnlyFile(), text);
      expect(open().get('m1:22')?.size).toBe(0);
    },
  );

  test('keeps working in memory if the directory cannot be created', () => {
    writeFileSync(join(folder.path, 'file'), '');
    const cache = open('1.0.0', join(folder.path, 'file', 'cache'));
    cache.set('m1:22', BINARIES);
    expect(cache.get('m1:22')).toEqual(BINARIES);
  });
});

test('the cache directory follows XDG_CACHE_HOME and HOME, and requires that they exist', () => {
  expect(findCacheDir({ HOME: '/nonexistent', XDG_CACHE_HOME: folder.path })).toBe(join(folder.path, 'lockstep'));
  expect(findCacheDir({ HOME: folder.path, XDG_CACHE_HOME: 'relative' })).toBe(join(folder.path, '.cache/lockstep'));
  expect(findCacheDir({ HOME: '/nonexistent' })).toBeNull();
  expect(findCacheDir({})).toBeNull();
});
