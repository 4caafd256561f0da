/**
 * Tests which SQLite driver each Node.js version uses, that the lockfile matches that choice, and the errors for a
 * driver that fails to load.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { DRIVER, DriverError, selectDriver, loadDriver } from '../../../src/adapters/sqlite/driver.ts';
import { toStorageProblem } from '../../../src/adapters/sqlite/sqlite-problem.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/system/temporary-directory.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

test.each([
  ['20.19.0', 'better-sqlite3-node20'],
  ['22.0.0', 'better-sqlite3'],
  ['24.15.1', 'better-sqlite3'],
  ['26.0.0', 'better-sqlite3'],
])('on Node.js %s, selects %s', (version, name) => {
  expect(selectDriver(version)).toBe(name);
});

describe('the lockfile', () => {
  interface LockedPackage {
    readonly name?: string;
    readonly version: string;
    readonly resolved?: string;
    readonly engines?: { readonly node: string };
  }
  const { packages } = JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8')) as {
    readonly packages: Readonly<Record<string, LockedPackage>>;
  };

  test('has version 12 for Node.js 20, and a driver for Node.js 22 and later', () => {
    expect(packages['node_modules/better-sqlite3-node20']).toMatchObject({
      name: 'better-sqlite3',
      version: expect.stringMatching(/^12\./),
      engines: { node: expect.stringContaining('20.x') },
    });
    expect(packages['node_modules/better-sqlite3']).toMatchObject({ engines: { node: '>=22' } });
  });

  test('contains no resolved URLs, so that packages come from the registry configured in npm', () => {
    expect(Object.values(packages).filter(({ resolved }) => resolved !== undefined)).toEqual([]);
  });
});

describe('a driver that fails to load', () => {
  let folder: TemporaryDirectory;
  beforeEach(() => {
    folder = makeTemporaryDirectory();
  });
  afterEach(() => folder.remove());

  test('is reported as missing if npm did not install it', () => {
    const problem = captureLoadProblem();
    expect(problem.text).toBe(`The SQLite driver for Node.js ${process.versions.node} (${DRIVER}) is not installed.`);
    expect(problem.next).toContain('"npm ci"');
  });

  test('is reported with a one-sentence reason and the command that rebuilds it in place', () => {
    installBrokenDriver(`The module '/x/better_sqlite3.node'
was compiled against a different Node.js version using
NODE_MODULE_VERSION 108. This version of Node.js requires
NODE_MODULE_VERSION 115. Please try re-compiling or re-installing
the module (for instance, using \`npm rebuild\` or \`npm install\`).`);
    const problem = captureLoadProblem();
    expect(problem.text).toMatch(/does not work with Node.js \S+: The module .* using NODE_MODULE_VERSION 108\.$/);
    const command =
      DRIVER === 'better-sqlite3'
        ? `cd ${join(folder.path, 'node_modules', DRIVER)} && npm run build-release`
        : `cd ${folder.path} && npm rebuild ${DRIVER}`;
    expect(problem.next).toBe(`${command} (requires g++, make and python3)`);
  });

  function installBrokenDriver(message: string): void {
    const packageDir = join(folder.path, 'node_modules', DRIVER);
    mkdirSync(packageDir, { recursive: true });
    const lines = [`module.exports = function Database() { throw new Error(${JSON.stringify(message)}); };`];
    writeFileSync(join(packageDir, 'index.js'), lines.join('\n'));
  }

  function captureLoadProblem(): { readonly text: string; readonly next: string } {
    try {
      loadDriver(createRequire(join(folder.path, 'here.js')));
    } catch (error) {
      expect(error).toBeInstanceOf(DriverError);
      return toStorageProblem(error, '/data');
    }
    throw new Error('expected the driver to fail to load');
  }
});
