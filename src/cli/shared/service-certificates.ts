/** Node.js reads `NODE_EXTRA_CA_CERTS` only at its start, so a command that connects with the service's settings may have to start again. */
import { spawnSync } from 'node:child_process';
import { addExtraCertificates } from '../../config/locations.ts';
import type { PathOptions } from './options.ts';
import { locate } from './setup.ts';

const INTERRUPTED_EXIT = 130;

/** Returns the exit code of the repeated command, or null if this process already trusts what the service does. */
export function repeatWithServiceCertificates(paths: PathOptions): number | null {
  const located = locate(paths, 'config');
  const env = located.ok ? addExtraCertificates(located.value.sources) : null;
  if (env === null) return null;
  return spawnSync(process.execPath, process.argv.slice(1), { env, stdio: 'inherit' }).status ?? INTERRUPTED_EXIT;
}
