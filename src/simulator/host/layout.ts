/**
 * The paths in a simulator's directory. Each member has a root directory, which its scripts receive as LOCKSTEP_ROOT.
 * The fake tools communicate with the simulator through a separate directory, so that the root contains only what a
 * real member would have.
 */
import { join } from 'node:path';

export interface SimulatorLayout {
  readonly dir: string;
  /** The directory of the fake tools, which comes first in a member's PATH. */
  readonly bin: string;
  readonly store: string;
  readonly keys: string;
  readonly stateFile: string;
  readonly infoFile: string;
  readonly stopFile: string;
  readonly config: string;
  /** The configuration for a chat bot, which the user completes. */
  readonly chatConfig: string;
  readonly knownHosts: string;
  readonly clientKey: string;
  rootOf(member: string): string;
  /** Returns the member's IPC directory, `<root>.io`. The fake tools compute the same path. */
  ipcDirOf(member: string): string;
}

export function buildLayout(dir: string): SimulatorLayout {
  const rootOf = (member: string): string => join(dir, 'members', member);
  return {
    dir,
    bin: join(dir, 'bin'),
    store: join(dir, 'store'),
    keys: join(dir, 'keys'),
    stateFile: join(dir, 'state.json'),
    infoFile: join(dir, 'rehearsal.json'),
    stopFile: join(dir, 'stop'),
    config: join(dir, 'clusters.yaml'),
    chatConfig: join(dir, 'chat.yaml'),
    knownHosts: join(dir, 'known_hosts'),
    clientKey: join(dir, 'keys', 'client'),
    rootOf,
    ipcDirOf: (member) => `${rootOf(member)}.io`,
  };
}
