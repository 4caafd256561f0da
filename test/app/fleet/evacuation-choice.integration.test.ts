/** `evacuate` asks whether to stop or to move instances on local storage. */
import { expect, test } from 'vitest';
import { startTeam } from './team.ts';

const REASON = 'replace the "B2" DIMM, which has logged correctable errors since Monday';

test.for([
  ['Stop in place', { 'stop-instances': true }],
  ['Move with disks', { 'move-instances': true }],
] as const)('%s plans the whole request, however long it is', async ([label, options]) => {
  const team = await startTeam('prod');
  const question = (await team.type('Ada', `evacuate prod m2 --at "in 2h" --reason '${REASON}'`)).at(-1);
  expect(question.actions.map((action) => action.label)).toEqual(['Stop in place', 'Move with disks']);
  expect(team.store.listRuns({})).toEqual([]);

  await team.press('Ada', question, label);

  expect(team.store.listRuns({})).toMatchObject([
    { reason: REASON, plan: { startsAt: expect.any(Number), operation: { name: 'evacuate', options } } },
  ]);
});

test('an answer needs the role that the request needs', async () => {
  const team = await startTeam('prod');
  const question = (await team.type('Ada', `evacuate prod m2 --reason '${REASON}'`)).at(-1);
  await team.press('Dan', question, 'Stop in place');
  expect(team.store.listRuns({})).toEqual([]);
});

test('options that contradict each other plan nothing', async () => {
  const team = await startTeam('prod');
  const [answer] = await team.type('Ada', 'reboot prod --stop-instances --move-instances');
  expect(answer.text).toContain('contradict each other');
  expect(team.store.listRuns({})).toEqual([]);
});
