/**
 * Runs a received script under the host's `sh` with a simulated member's root directory and PATH. None of the caller's
 * environment is inherited. This file also detects scripts that would touch the host's real LXD, so that they can be
 * refused.
 */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import type { SimulatorLayout } from './layout.ts';
import { buildMemberPath } from './fake-tools.ts';

const LXD_PATH = /\/(?:var\/snap|snap\/lxd|var\/lib\/(?:snapd|lockstep|incus(?!-))|usr\/libexec\/incus)\b/g;
/**
 * Matches the shell variable, such as `$R`, that must directly precede an LXD path to keep it inside the member's root.
 * A closing quote may come in between.
 */
const VARIABLE_PREFIX = /\$(?:[A-Za-z_]\w*|\{[A-Za-z_]\w*(?:[:#%?+-][^}]*)?\})"?$/;

/**
 * Finds the first LXD path that is not prefixed with a shell variable and returns it with some surrounding text.
 * Returns null if every path is prefixed.
 */
export function findUnprefixedPath(script: string): string | null {
  for (const match of script.matchAll(LXD_PATH)) {
    const before = script.slice(Math.max(0, match.index - 80), match.index);
    if (!VARIABLE_PREFIX.test(before)) return script.slice(Math.max(0, match.index - 20), match.index + 30);
  }
  return null;
}

/** `delayS` is the number of seconds that a slow member waits before it runs the script. */
export function spawnScript(layout: SimulatorLayout, member: string, script: string, delayS = 0): ChildProcess {
  const root = layout.rootOf(member);
  const delayedArgs = ['-c', 'sleep "$1"; exec /bin/sh -c "$2"', 'sh', String(delayS), script];
  return spawn('/bin/sh', delayS === 0 ? ['-c', script] : delayedArgs, {
    cwd: root,
    // Use a separate process group, so that the simulator can kill the script and all its children on shutdown.
    detached: true,
    stdio: ['pipe', 'pipe', 'pipe'],
    env: {
      PATH: buildMemberPath(layout),
      LOCKSTEP_ROOT: root,
      HOME: root,
      USER: 'ops',
      LOGNAME: 'ops',
      LANG: 'C.UTF-8',
    },
  });
}
