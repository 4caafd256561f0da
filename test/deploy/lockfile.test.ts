/** What npm leaves out of `package-lock.json` when it writes it anew, and `npm ci` needs. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const { packages } = JSON.parse(readFileSync(new URL('../../package-lock.json', import.meta.url), 'utf8'));

/**
 * Without that word `npm ci` compiles a package that has a binding.gyp, also one that brings its binaries; where there is no compiler it
 * leaves the optional driver out and says nothing. Put it back after every change of the dependencies.
 */
test('the database driver for Node.js 22 and later is not compiled: "gypfile": false', () => {
  expect(packages['node_modules/better-sqlite3']).toMatchObject({ gypfile: false });
});
