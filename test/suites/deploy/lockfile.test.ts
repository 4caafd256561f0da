/** Checks a field that `npm ci` needs and that npm drops when it rewrites `package-lock.json`. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const { packages } = JSON.parse(readFileSync(new URL('../../../package-lock.json', import.meta.url), 'utf8'));

/**
 * Without `"gypfile": false`, `npm ci` compiles any package that has a binding.gyp, even if it ships prebuilt binaries.
 * If there is no compiler, npm silently omits the optional database driver. Restore the field after every dependency
 * change.
 */
test('the lockfile sets "gypfile": false for the database driver used on Node.js 22 and later', () => {
  expect(packages['node_modules/better-sqlite3']).toMatchObject({ gypfile: false });
});
