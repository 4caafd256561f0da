/**
 * Removes better-sqlite3 12 on Node.js 22 and later, which use version 13. npm installs every compatible optional package, and would
 * spend a minute or more compiling the unused driver if its binary cannot be downloaded. When Lockstep is installed as a package, this
 * script runs before npm builds anything. In a checkout it does not, so the lockfile narrows that driver's `engines` to 20.x. That only
 * saves time: npm resets the field when it updates that driver, and the install still works.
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
