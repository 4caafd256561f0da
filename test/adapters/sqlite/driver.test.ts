/** Which driver a Node.js gets, that package.json and the lockfile agree with it, and what is said where it does not work. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { DRIVER, DriverError, selectDriver, loadDriver } from '../../../src/adapters/sqlite/driver.ts';
import { toStorageProblem } from '../../../src/adapters/sqlite/sqlite-problem.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../../support/temporary-directory.ts';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

test.each([
  ['20.19.0', 'better-sqlite3-node20'],
  ['22.0.0', 'better-sqlite3'],
  ['24.15.1', 'better-sqlite3'],
  ['26.0.0', 'better-sqlite3'],
])('Node.js %s runs %s', (version, name) => {
  expect(selectDriver(version)).toBe(name);
});

describe('the lockfile', () => {
  interface Locked {
    readonly name?: string;
    readonly version: string;
    readonly resolved?: string;
    readonly engines?: { readonly node: string };
  }
  const { packages } = JSON.parse(readFileSync(join(ROOT, 'package-lock.json'), 'utf8')) as {
    readonly packages: Readonly<Record<string, Locked>>;
  };

  /** npm leaves out an optional package whose `engines` don't fit. Version 12 names later ones too, and would be compiled for nothing. */
  test('leaves the driver for Node.js 20 out everywhere else: after "npm install" has changed it, "engines" is "20.x" again', () => {
    expect(packages['node_modules/better-sqlite3-node20']).toMatchObject({
      name: 'better-sqlite3',
      version: expect.stringMatching(/^12\./),
      engines: { node: '20.x' },
    });
    expect(packages['node_modules/better-sqlite3']).toMatchObject({ engines: { node: '>=22' } });
  });

  test('names no host: each packet comes from the registry that npm is set to', () => {
    expect(Object.values(packages).filter(({ resolved }) => resolved !== undefined)).toEqual([]);
  });
});

describe('a driver that does not work', () => {
  let folder: TemporaryDirectory;
  beforeEach(() => {
    folder = makeTemporaryDirectory();
  });
  afterEach(() => folder.remove());

  test('is told as missing where npm left it out', () => {
    const problem = problemOf();
    expect(problem.text).toBe(`The SQLite driver for Node.js ${process.versions.node} (${DRIVER}) is not installed.`);
    expect(problem.next).toContain('"npm ci"');
  });

  test('is told with the reason in one sentence, and with the command that builds it where it stands', () => {
    install(`The module '/x/better_sqlite3.node'
was compiled against a different Node.js version using
NODE_MODULE_VERSION 108. This version of Node.js requires
NODE_MODULE_VERSION 115. Please try re-compiling or re-installing
the module (for instance, using \`npm rebuild\` or \`npm install\`).`);
    const problem = problemOf();
    expect(problem.text).toMatch(/does not work with Node.js \S+: The module .* using NODE_MODULE_VERSION 108\.$/);
    const command =
      DRIVER === 'better-sqlite3'
        ? `cd ${join(folder.path, 'node_modules', DRIVER)} && npm run build-release`
        : `cd ${folder.path} && npm rebuild ${DRIVER}`;
    expect(problem.next).toBe(`${command} (it needs g++, make and python3)`);
  });

  function install(message: string): void {
    const home = join(folder.path, 'node_modules', DRIVER);
    mkdirSync(home, { recursive: true });
    const lines = [`module.exports = function Database() { throw new Error(${JSON.stringify(message)}); };`];
    writeFileSync(join(home, 'index.js'), lines.join('\n'));
  }

  function problemOf(): { readonly text: string; readonly next: string } {
    try {
      loadDriver(createRequire(join(folder.path, 'here.js')));
    } catch (error) {
      expect(error).toBeInstanceOf(DriverError);
      return toStorageProblem(error, '/data');
    }
    throw new Error('it was loaded');
  }
});
