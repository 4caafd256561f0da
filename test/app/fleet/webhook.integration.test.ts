/** A team without chat hears of everything through the webhook, and a team with chat hears if that fails. */
import { expect, test } from 'vitest';
import { saying, startTeam } from './team.ts';
import { DAY_MS } from '../../../src/domain/time/units.ts';

test('sends a warning with its text, and the outcome of a rejected plan and of a run', async () => {
  const team = await startTeam({ name: 'prod', hasCeph: true });
  for (const decision of ['Reject', 'Approve']) {
    const [card] = await team.type('Ada', 'unhold prod');
    await team.press('Ben', card, decision);
  }
  team.sites.prod.services.cephChecks.add('OSD_DOWN');
  await team.watch();
  const find = (name) => team.events.filter(({ event }) => event === name);
  expect(find('run.ended').map(({ outcome }) => outcome)).toEqual(['rejected', 'succeeded']);
  expect(find('warning')).toMatchObject([
    saying(/^prod: Ceph is not healthy \(OSD_DOWN\): “1 osds down”/, { finding: 'ceph-unhealthy' }),
  ]);
  expect(find('notice')).toMatchObject([{ finding: 'auto-refresh-not-held' }]);
});

test('a failure shows once in the channel, and an open incident is delivered days later with its severities', async () => {
  const team = await startTeam('prod', 'ci');
  team.faults.webhook = 'The receiver answered with HTTP 404.';
  team.sites.prod.cutPower(['m3']);
  await team.watch(12);
  team.sites.prod.cutPower(['m2']);
  team.restart();
  await team.watch();
  expect(team.messages.filter(({ text }) => text.includes('HTTP 404'))).toHaveLength(1);
  expect(await team.type('Dan', 'watch list')).toMatchObject([saying(/webhook is failing/)]);

  team.skip(2 * DAY_MS);
  team.faults.webhook = null;
  expect(await team.watch(1)).toMatchObject([saying(/not been acknowledged for 2 d/), saying(/webhook works again/)]);
  expect(team.events).toMatchObject([
    { event: 'incident.opened', severity: 'major' },
    { event: 'incident.updated', severity: 'critical' },
    saying(/not been acknowledged for 2 d/, { event: 'incident.updated', severity: 'critical' }),
  ]);
});
