/** A disk that takes no write blocks the runs that need its lock, and no others. */
import { expect, test } from 'vitest';
import { injectFault } from '../../tools/explorer/hosts.ts';
import { saying, startTeam } from './team.ts';

/** The members in `full` fill up after the plan is made. */
async function restartM1(full: readonly string[]) {
  const team = await startTeam('prod');
  injectFault(team.sites.prod, team.sites.prod.member('m1'), 'crash');
  await team.watch(1);
  await team.type('Ada', 'restart prod m1');
  for (const name of full) team.locks.unwritable.add(name);
  await team.type('Ben', 'approve');
  await team.watch(4);
  return { run: team.store.listRuns({})[0], team };
}

test('a run goes on without the lock of a member on which it has no step, and says so once', async () => {
  const { run, team } = await restartM1(['m2']);
  expect(run.state).toBe('succeeded');
  const notes = team.store.listTimeline({ run: run.id }).filter(({ text }) => text.includes('without a lock'));
  expect(notes).toMatchObject([saying(/on m2.*No space left on device/)]);
});

test.for([[['m1']], [['m2', 'm3']]])('a run does not start without the locks of %j', async ([full]) => {
  const { run, team } = await restartM1(full);
  expect(run.state).toBe('stale');
  expect([...team.locks.held]).toEqual([]);
});

test('a run with a step on a full disk is refused before the approval', async () => {
  const team = await startTeam('prod');
  injectFault(team.sites.prod, team.sites.prod.member('m2'), 'full disk');
  expect(await team.type('Ada', 'unhold prod')).toMatchObject([saying(/lock file on m2.*is full/s)]);
});
