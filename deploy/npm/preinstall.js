/**
 * npm installs every optional package that could run, and compiles better-sqlite3 12 for a Node.js that uses 13: a minute or more for
 * nothing wherever its binary can't be downloaded. `engines` in the lockfile leaves it out of a checkout. Elsewhere npm reads no
 * lockfile, and this runs before any package is built.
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
