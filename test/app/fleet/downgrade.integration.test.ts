/** What a team reads during the downgrade of all members, from the first alert to the resolved card. */
import { expect, test } from 'vitest';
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
