/** What a team reads during the downgrade of all members, from the first alert to the resolved card. */
import { expect, test } from 'vitest';
import { loadIncidentRecord } from '../../../src/app/problems/stored-incident-record.ts';
import { listProblemRows } from '../../../src/domain/incident/problem-rows.ts';
import { listTopLevel, startTeam } from './team.ts';

const findIncidentCard = (team) => listTopLevel(team.messages).find(({ text }) => /Incident i\d+ · /.test(text));
const countWords = (text: string): number => text.match(/\S*\w\S*/g).length;

/** Begins to downgrade one member every 12 s. Each takes half a minute, as a real one does. */
async function startDowngrade() {
  const team = await startTeam({ name: 'prod', builds: { timing: { copyMs: 25_000, cleanExitMs: 4000 } } });
  const { prod } = team.sites;
  for (const name of prod.names) {
    prod.refresh([name], prod.builds.lower.revision);
    await team.wait(name === 'm3' ? 2 : 12);
  }
  return team;
}

test("the recovery's approval is short, and leaves the column and the file to Details", async () => {
  const team = await startDowngrade();
  await team.watch(2);
  const [plan] = await team.type('Ada', 'recover prod');

  for (const { text } of [plan, findIncidentCard(team)]) {
    expect(text).toMatch(/Action +Make the cluster database accept the installed LXD version/);
    expect(text).not.toMatch(/api_extensions|patch\.global\.sql|402/);
    expect(countWords(text)).toBeLessThan(85);
  }
  const [details] = await team.press('Ben', plan, 'Details');
  expect(details.text).toMatch(/set to 387 .*column api_extensions\), with patch\.global\.sql/);
});

test('while snapd still downgrades a member, the one step is to let it finish', async () => {
  const team = await startDowngrade();
  await team.type('Ada', 'incident open prod "LXD is down"');

  for (let probes = 0; probes < 5; probes += 1) {
    const [status] = listTopLevel(await team.type('Ben', 'status prod'));
    expect(findIncidentCard(team).text).toMatch(
      /Now: Let snapd finish changing LXD on [m\d, and]+, and check again in a minute \(press Refresh\)\.\n/,
    );
    expect(status.text).toMatch(/Now: Wait for the snap change/);
    expect(status.text).not.toContain('Then');
    await team.wait(4);
  }
});

test('a downgrade that is recovered at once has one cause, which the run has repaired', async () => {
  const team = await startDowngrade();
  for (let probes = 0; probes < 8; probes += 1) {
    await team.type('Dan', 'status prod');
    await team.wait(3);
  }
  await team.type('Ada', 'recover prod');
  await team.type('Ben', 'approve');
  await team.watch(3);

  const [incident] = await team.listIncidents();
  const runs = team.store.listRuns({});
  const owned = loadIncidentRecord(team.store, incident);
  expect(new Set(owned.problems.map(({ kind }) => kind)).size).toBeGreaterThan(3);
  expect(listProblemRows(owned, runs, team.clock.nowMs())).toMatchObject([{ kind: 'stale-counter', run: runs[0] }]);
  expect(findIncidentCard(team).text).toContain('What was wrong: Version skew after a downgrade.');
  expect(findIncidentCard(team).text).not.toContain('quorum');
  expect(team.messages.filter(({ text }) => text.includes('healthy again'))).toEqual([findIncidentCard(team)]);
  expect(team.messages.at(-1).text.trim()).toBe('The incident is resolved.');
});
