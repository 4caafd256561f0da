/** Implements `npm run upstream`. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CHECKS } from './checks.ts';
import { type Host, requireUnusedHost } from './host.ts';

const USAGE = `Usage: npm run upstream -- [USER@]HOST

Checks the built Lockstep against the LXD or Incus on a disposable host. You need a login with a key and passwordless
sudo, and the host's key in known_hosts. The host becomes a cluster of one with a container and Lockstep's user, and
that is not undone. A host that already has instances or a cluster is refused.

Exit codes: 0 if all checks pass, 1 if one fails, and 2 if the host or the arguments are refused.`;

function runChecks(host: Host): number {
  console.log(`Checking Lockstep against ${host.pkg.product} ${host.version} on ${host.destination}.`);
  const directory = mkdtempSync(join(tmpdir(), 'lockstep-upstream-'));
  let [passed, failed] = [0, 0];
  for (const check of CHECKS) {
    try {
      const skipReason = check.run({ ...host, directory });
      console.log(skipReason === undefined ? `ok      ${check.name}` : `skipped ${check.name}: ${skipReason}`);
      if (skipReason === undefined) passed += 1;
    } catch (error) {
      failed += 1;
      console.log(`FAILED  ${check.name}\n${error.message.trimEnd().replaceAll(/^/gm, '        ')}`);
      if (check.isPrerequisite) {
        console.log('The remaining checks depend on this one, and were not run.');
        break;
      }
    }
  }
  if (failed === 0) rmSync(directory, { recursive: true });
  else console.log(`Lockstep's configuration, key and data are kept in ${directory}.`);
  console.log(`${passed} passed, ${failed} failed`);
  return failed === 0 ? 0 : 1;
}

function main(args: readonly string[]): number {
  const [destination] = args;
  if (args.includes('--help') || args.includes('-h')) {
    console.log(USAGE);
    return 0;
  }
  if (args.length !== 1 || destination.startsWith('-')) {
    console.error(USAGE);
    return 2;
  }
  let host: Host;
  try {
    host = requireUnusedHost(destination);
  } catch (error) {
    console.error(`${destination} cannot be used, and nothing was set up there. ${error.message}`);
    return 2;
  }
  return runChecks(host);
}

process.exitCode = main(process.argv.slice(2));
