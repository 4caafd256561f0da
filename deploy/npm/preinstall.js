/**
 * Removes better-sqlite3 12 on Node.js 22 and later, which use version 13. npm installs every compatible optional package, and would
 * spend a minute or more compiling the unused driver if its binary cannot be downloaded. In a checkout, `engines` in the lockfile
 * excludes it. Other installs ignore the lockfile, so this script removes the package before npm builds anything.
 */
import { rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';

function findUnused() {
  try {
    return dirname(createRequire(import.meta.url).resolve('better-sqlite3-node20/package.json'));
  } catch {
    return null;
  }
}

const unused = Number.parseInt(process.versions.node, 10) >= 22 ? findUnused() : null;
if (unused !== null) rmSync(unused, { recursive: true, force: true });
