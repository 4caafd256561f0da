/** A scheduled reboot of a cluster on which users start instances after the approval. */
import { expect, test } from 'vitest';
import { runInstanceStart } from '../../../src/simulator/model/evacuation.ts';
import { saying, startTeam } from './team.ts';

/** Ada requests a reboot for five running instances. The sixth is stopped. */
async function request(option: string) {
  const team = await startTeam('prod');
  const { world, member } = team.sites.prod;
  const [instance] = member('m2').instances;
  world.processes.removeRecord(member('m2'), instance.pid);
  Object.assign(instance, { pid: null, lastState: 'STOPPED' });
  const answers = await team.type('Ada', `reboot prod --at "in 20m" ${option}`);
  return {
    team,
    instance,
    card: answers.findLast(({ actions }) => actions.length > 0),
    start: () => runInstanceStart(world, member('m2'), instance),
    readState: async () => team.store.listRuns({})[0].state,
  };
}

test('does not start by default, and says how to cover them', async () => {
  const { team, card, start, readState } = await request('');
  expect(card).toMatchObject(saying(/If more instances run by then.*--include-new-instances/));
  await team.type('Ben', 'approve --confirm-stop 5');
  start();
  await team.watch(25);
  expect(card).toMatchObject(saying(/covers 5.*add --include-new-instances/));
  expect(await readState()).toBe('stale');
});

test('covers them on request, once the approver has confirmed that too', async () => {
  const { team, card, start, readState } = await request('--include-new-instances');
  expect(card).toMatchObject(saying(/--confirm-stop 5 --confirm-new-instances.*starts later is interrupted too/s));
  expect(await team.type('Ben', 'approve --confirm-stop 5')).toContainEqual(
    expect.objectContaining(saying(/any that start later.*--confirm-new-instances/)),
  );
  expect(await readState()).toBe('awaiting-approval');
  await team.press('Ben', card, 'Approve, stop 5 or more instances');
  start();
  await team.watch(45);
  expect(await readState()).toBe('succeeded');
});

test('never covers an instance that would be deleted', async () => {
  const { team, instance, start, readState } = await request('--include-new-instances');
  await team.type('Ben', 'approve --confirm-stop 5 --confirm-new-instances');
  instance.ephemeral = true;
  start();
  expect(await team.watch(25)).toContainEqual(expect.objectContaining(saying(/is ephemeral/)));
  expect(await readState()).toBe('stale');
});
