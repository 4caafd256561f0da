/** A leader that sends no heartbeats, which docs/dev/lxd.md explains: how to get one, and what an operator does about it. */
import { expect } from 'vitest';
import type { Lab } from '../../tools/lab/lab.ts';
import { DATABASE } from '../../tools/lab/machines.ts';
import { allDaemonsReady, waitForHeartbeats } from '../../tools/lab/state.ts';
import { type ConsoleOptions, type ConsoleResult, getRunCardJson, requireLastData, runConsole } from './console.ts';

export function readLeader(lab: Lab): Promise<string> {
  return lab.must(`m${lab.members.length}`, 'lxc cluster list -f csv | grep database-leader | cut -d, -f1');
}

/** Runs a command that replaces a member's daemon, and waits for the new one. */
async function replaceDaemon(lab: Lab, member: string, command = 'systemctl reload snap.lxd.daemon'): Promise<void> {
  const pid = await lab.must(member, 'cat /var/snap/lxd/common/lxd.pid');
  await lab.must(member, command);
  await lab.waitUntil('the old daemon has exited', async () => (await lab.sh(member, `kill -0 ${pid}`)).code !== 0);
  await lab.waitUntil(`${member} is ready`, () => allDaemonsReady(lab, [member]));
}

/** Makes a voter of three take itself for a stand-by, and then makes it the leader. */
export async function electSilentLeader(lab: Lab): Promise<void> {
  await waitForHeartbeats(lab, ['m1', 'm2', 'm3']);
  const leader = await readLeader(lab);
  // A leader that stops hands over to the first other voter.
  const successor = leader === 'm1' ? 'm2' : 'm1';
  const demote = `UPDATE raft_nodes SET role=1 WHERE name='${successor}'`;
  await lab.must(successor, `echo "${demote};" > ${DATABASE}/patch.local.sql`);
  await replaceDaemon(lab, successor);
  await replaceDaemon(lab, leader);
  // The previous leader's heartbeats may have corrected the table.
  await lab.must(successor, `lxd sql local "${demote}"`);
  expect(await readLeader(lab)).toBe(successor);
}

/** Expects the paused run's card to name the leader, does what `status` says, and resumes the run. */
export async function resumeAfterSilentLeader(
  lab: Lab,
  paused: ConsoleResult,
  options: Omit<ConsoleOptions, 'commands'>,
): Promise<ConsoleResult> {
  const leader = await readLeader(lab);
  expect(getRunCardJson(paused)).toMatch(new RegExp(`leader ${leader} sends no heartbeats.*status lab`));
  const { remediation } = requireLastData(await runConsole({ ...options, commands: ['status lab'] }), 'status');
  expect(remediation[0]).toMatchObject({ action: 'reload-daemon', members: [leader], ready: true });
  await replaceDaemon(lab, leader, remediation[0].commands.map(({ command }) => command).join(' && '));
  return runConsole({ ...options, commands: ['resume retry'] });
}
