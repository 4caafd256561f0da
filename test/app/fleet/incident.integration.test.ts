/** An incident's card leads to the next step, and its ending keeps what people know. */
import { expect, test } from 'vitest';
import { listTopLevel, startTeam } from './team.ts';
import { repairHost, injectFault } from '../../tools/explorer/hosts.ts';

test.for(['power loss', 'crash', 'damaged log'])(
  'after a %s, the card offers what status does, and that is not refused',
  async (fault) => {
    const team = await startTeam('prod');
    injectFault(team.sites.prod, team.sites.prod.member('m3'), fault);
    const [card] = await team.watch();
    const [
      {
        actions: [offered],
      },
    ] = await team.type('Ada', 'status');
    expect(card.text).toContain('Now: ');
    expect(card.actions.at(-1)).toMatchObject({ command: offered.command });
    await team.press('Ada', card, offered.label);
    expect(team.store.listTimeline({ kind: 'plan-refused' })).toEqual([]);
  },
);

test("names the lead, and takes an approver's note and a summary after the automatic resolution", async () => {
  const team = await startTeam('prod', 'ci');
  const { prod } = team.sites;
  prod.cutPower(['m3']);
  const [card] = await team.watch();
  await team.type('Ada', 'incident lead <@U2>');
  await team.type('Ben', 'incident note root cause was PDU 4');
  repairHost(prod, prod.member('m3'));
  await team.watch(4);
  expect(card.text).toContain('incident resolved');
  await team.type('Ada', 'incident resolve "PDU replaced"');
  expect(card.text).toMatch(/Resolution: PDU replaced.*led by Ben/s);

  const [incident] = team.store.listIncidents({});
  expect(await team.readReport(incident)).toMatch(
    /## Summary\n\nPDU replaced\n.*## Events.*m3 is down.*Ben: root cause was PDU 4/s,
  );
});

test('a slow probe leaves no progress message behind', async () => {
  const team = await startTeam('prod');
  team.setLink('down');
  await team.watch();
  expect(listTopLevel(await team.type('Ada', 'incident resolve'))).toEqual([]);
});

test('a change of the refresh hold is not credited with the repair', async () => {
  const team = await startTeam('prod');
  const { prod } = team.sites;
  injectFault(prod, prod.member('m3'), 'firewall');
  const [card] = await team.watch();
  await team.type('Ada', 'unhold prod');
  await team.type('Ben', 'approve');
  await team.watch();
  expect(team.store.listRuns({})).toMatchObject([{ strategy: 'unhold', state: 'succeeded' }]);
  repairHost(prod, prod.member('m3'));
  await team.watch(4);
  expect(card.text).toMatch(/incident resolved.*fixed outside Lockstep/s);
});
