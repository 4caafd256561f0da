/** No step is sent unless the approval still covers it: the same plan, and an approver who still is one. */
import { expect, onTestFinished, test } from 'vitest';
import { openDatabase } from '../../src/adapters/sqlite/driver.ts';
import { arrangeAllCrashLooping } from '../support/engine/cluster-states.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { type Disk, inMemory } from './model/disks.ts';
import { createSystem, type System } from './model/system.ts';

/** A disk on which the stored steps have been edited by the time that the next process opens it. */
function createEditedDisk(): Disk {
  const disk = inMemory();
  return {
    ...disk,
    async reopen() {
      const database = openDatabase(disk.store.serialize());
      database.exec(`UPDATE run SET compiled = replace(compiled, 'write-patch ', 'write-patch edited=yes ')`);
      return inMemory(database.serialize());
    },
  };
}

async function requestRecovery(disk: Disk): Promise<System> {
  const cluster = aCluster({ roles: { approvers: ['console:bob'] } });
  const system = await createSystem({ disk, cluster, prepare: arrangeAllCrashLooping });
  onTestFinished(() => system.close());
  await type(system, 'alice', 'recover prod');
  return system;
}

async function type(system: System, person: string, line: string): Promise<void> {
  await system.type(person, line);
  await system.settle();
}

async function approveAndPause(system: System): Promise<void> {
  system.members.faultsOf.set('write-patch', ['failed', 'failed', 'failed']);
  await type(system, 'bob', 'approve');
  expect((await system.newest()).state).toBe('paused');
}

function countSentSteps({ events }: System): number {
  return events.filter(({ kind }) => kind === 'exec').length;
}

async function expectStopped(system: System, state: string, code: string, sentBefore: number): Promise<void> {
  const run = await system.newest();
  expect([run.state, countSentSteps(system), system.errors]).toEqual([state, sentBefore, []]);
  expect(JSON.stringify(run.explanation)).toContain(`"${code}"`);
}

test('a run does not start if its stored steps differ from the approved digest', async () => {
  const system = await requestRecovery(createEditedDisk());
  await system.crash(system.codeVersion());
  await type(system, 'bob', 'approve');
  await expectStopped(system, 'stale', 'digest-differs', 0);
});

test.for(['the same', 'another'])(
  'a paused run does not resume under %s version if its stored steps differ from the approved digest',
  async (version) => {
    const system = await requestRecovery(createEditedDisk());
    await approveAndPause(system);
    await system.crash(version === 'another' ? '99.0.0' : system.codeVersion());
    const sent = countSentSteps(system);
    await type(system, 'alice', 'resume retry');
    await expectStopped(system, 'paused', 'digest-differs', sent);
  },
);

test('a paused run does not resume if its approver is removed while the cluster is being probed', async () => {
  const system = await requestRecovery(inMemory());
  await approveAndPause(system);
  const sent = countSentSteps(system);
  await system.type('alice', 'resume retry');
  while (!system.gates.pending().includes('probe')) expect(await system.gates.open(0)).toBe(true);
  await system.reload(['console:erin'], true);
  await system.settle();
  await expectStopped(system, 'paused', 'approvals-lapsed', sent);
});
