/** A scheduled reboot of a cluster on which users start instances after the approval. */
import { expect, test } from 'vitest';
import { runInstanceStart } from '../../../src/simulator/model/evacuation.ts';
import { saying, startTeam } from './team.ts';

/** Ada requests a reboot for five running instances. The sixth is stopped. */
async function request() {
  const team = await startTeam('prod');
  const { world, member } = team.sites.prod;
  const [instance] = member('m2').instances;
  world.processes.removeRecord(member('m2'), instance.pid);
  Object.assign(instance, { pid: null, lastState: 'STOPPED' });
  const answers = await team.type('Ada', 'reboot prod --at "in 20m"');
  return {
    team,
    instance,
    card: answers.findLast(({ actions }) => actions.length > 0),
    start: () => runInstanceStart(world, member('m2'), instance),
    readState: async () => team.store.listRuns({})[0].state,
  };
}

test('the approval covers them, and the card says so', async () => {
  const { team, card, start, readState } = await request();
  expect(card).toMatchObject(saying(/--confirm-stop 5.*also covers instances that start later/s));
  await team.press('Ben', card, 'Approve, stop about 5 instances');
  start();
  await team.watch(45);
  expect(await readState()).toBe('succeeded');
});

test('run.started has the instances as they are at the start', async () => {
  const { team, instance, card, start } = await request();
  team.webhook.extraEvents.push('run.scheduled', 'run.started');
  await team.press('Ben', card, 'Approve, stop about 5 instances');
  start();
  await team.watch(45);
  const findFate = (name) =>
    team.events.find(({ event }) => event === name).plan.fates.find((fate) => fate.name === instance.name).fate;
  expect([findFate('run.scheduled'), findFate('run.started')]).toEqual(['unaffected', 'stopped']);
});

test('never covers an instance that would be deleted', async () => {
  const { team, instance, start, readState } = await request();
  await team.type('Ben', 'approve --confirm-stop 5');
  instance.ephemeral = true;
  start();
  expect(await team.watch(25)).toContainEqual(expect.objectContaining(saying(/is ephemeral/)));
  expect(await readState()).toBe('stale');
});
