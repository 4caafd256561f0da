/** Sets up a simulated member for the access modes in which its key can only run `lockstep-member`. */
import { chmodSync, mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { STEP_GROUPS } from '../../domain/plan/step-groups.ts';
import type { AccessMode } from '../../domain/observation/cluster-config.ts';
import { buildInstalledProgram, PROGRAM_PATH } from '../../lxd/program.ts';
import { buildMemberPath } from './fake-tools.ts';
import { writeAtomic } from './files.ts';
import type { SimulatorLayout } from './layout.ts';
import { findUnprefixedPath } from './run-script.ts';
import { shellJoin } from './shell-quote.ts';

const POLICY_PATH = '/etc/lockstep/member.conf';
const VERSION = 'simulated';

/**
 * Installs the program and its policy, which allows every step group in `restricted` mode. In `shell` mode, removes
 * both. Throws if the program could touch the host's real LXD.
 */
export function setUpMember(layout: SimulatorLayout, member: string, access: AccessMode): void {
  const root = layout.rootOf(member);
  const [program, policy] = [join(root, PROGRAM_PATH), join(root, POLICY_PATH)];
  for (const file of [program, policy]) rmSync(file, { force: true });
  if (access === 'shell') return;
  const path = findUnprefixedPath(buildInstalledProgram({ version: VERSION }));
  if (path !== null)
    throw new Error(`lockstep-member has an LXD path that is not prefixed with LOCKSTEP_ROOT: ${path}`);
  for (const file of [program, policy]) mkdirSync(dirname(file), { recursive: true });
  // The program ignores a policy that others could replace, which the host's umask might allow.
  chmodSync(dirname(policy), 0o755);
  const sandbox = { root, path: buildMemberPath(layout) };
  writeAtomic(program, buildInstalledProgram({ version: VERSION, sandbox }), 0o755);
  writeAtomic(policy, access === 'restricted' ? STEP_GROUPS.map((group) => `allow ${group}\n`).join('') : '', 0o644);
}

/** Returns what sshd runs in place of the client's command if the key has a forced command. */
export function buildForcedCommand(layout: SimulatorLayout, member: string, requested: string): string {
  const program = join(layout.rootOf(member), PROGRAM_PATH);
  return shellJoin(['exec', 'env', `SSH_ORIGINAL_COMMAND=${requested}`, program, '--ssh']);
}
