/**
 * Reinstalls better-sqlite3 13 if npm has dropped it. The package ships its binaries and sets `"gypfile": false`, but npm does not record
 * that field in the lockfile. An install from the lockfile therefore runs node-gyp, which fails without Python or make, and npm silently
 * removes the optional package. A second install without scripts restores it from npm's cache, and inherits options such as `--omit=dev`.
 */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';

const ROOT = new URL('../../', import.meta.url);

// Node.js 20 uses version 12, which does not work without its install script.
const isNeeded = Number.parseInt(process.versions.node, 10) >= 22;
const isDropped = existsSync(new URL('node_modules', ROOT)) && !existsSync(new URL('node_modules/better-sqlite3', ROOT));

if (isNeeded && isDropped && process.env.npm_config_global !== 'true') {
  const argv = ['install', '--ignore-scripts', '--no-save', '--prefer-offline'];
  const { status, error } = spawnSync('npm', argv, { cwd: ROOT, stdio: ['ignore', 'ignore', 'inherit'] });
  if (error !== undefined) throw error;
  process.exitCode = status ?? 1;
}
