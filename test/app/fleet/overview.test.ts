/** `status` for several clusters in a chat. */
import { expect, test } from 'vitest';
import { saying, startTeam } from './team.ts';
import { overviewMessage, sortWorstFirst, toFailedRow } from '../../../src/chat/views/overview.ts';

test('is one card, worst first, which does not wait for an unreachable cluster', async () => {
  const team = await startTeam('edge', 'lab', 'ci', 'prod');
  team.sites.prod.cutPower(['m2', 'm3']);
  team.setLink('down', ['edge']);
  await team.watch(2);
  await team.type('Ada', 'restart ci m2');
  const [card, ...others] = await team.type('Dan', 'status');
  expect(others).toEqual([]);
  expect(card.first).toMatch(/lab healthy.*Still checking edge/s);
  expect(card.text).toMatch(
    /prod critical · 0\/3 online.*quorum.*incident.*edge unknown.*ci healthy.*awaits approval.*lab healthy · 3\/3 online · LXD 5/s,
  );
  expect((await team.press('Dan', card, 'Show prod'))[0]).toMatchObject(saying(/prod: /, { thread: card.id }));
});

test('ranks a member that is down above other warnings, and counts its instances', async () => {
  const team = await startTeam({ name: 'prod', hasCeph: true }, 'edge');
  team.sites.prod.services.cephChecks.add('OSD_DOWN');
  team.sites.edge.cutPower(['m3']);
  await team.watch(1);
  expect(await team.type('Dan', 'status')).toMatchObject([
    saying(/edge critical.*2 instances may be down.*prod warning/s, { tone: 'danger' }),
  ]);
});

test('folds 100 clusters into counts, and drops none', () => {
  const rows = Array.from({ length: 100 }, (_, index) => ({
    ...toFailedRow(`c${index}`),
    ...(index >= 20 && { health: 'ok', attention: 'none', facts: ['3/3 online'] }),
  }));
  const { summary, blocks } = overviewMessage(sortWorstFirst(rows), [], 0, []);
  expect(summary).toBe('20 of 100 clusters need attention');
  expect(JSON.stringify(blocks)).toMatch(/c14.*5 more clusters: unknown \(c15.*80 more clusters: healthy/);
});
