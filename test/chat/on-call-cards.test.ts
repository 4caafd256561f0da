/** What a person on call reads at a glance: headlines, the timeline and tables on a phone. */
import { expect, test } from 'vitest';
import type { Message } from '../../src/chat/message.ts';
import { gridLines, singleGridLines } from '../../src/chat/table.ts';
import { openScenario } from '../tools/gallery/procedure-samples.ts';
import { createStage } from '../tools/gallery/stage.ts';

async function reply(stage, line: string, kind: string): Promise<Message> {
  const sent = await stage.say('ada', line);
  return sent.findLast(({ rendered }) => rendered.data?.kind === kind).rendered.message;
}

test.each([
  ['majority-dead', /m2 and m3 are not responding, and m1 has no quorum/],
  ['daemon-hung', /hung on m3/],
  ['member-stopped', /stopped on m3/],
])('the headline of %s matches %s', async (scenario, headline) => {
  const { summary } = await reply(openScenario('slack', scenario), 'status prod', 'status');
  expect(summary).toMatch(headline);
});

test('a refusal names the command that does its next step', async () => {
  const card = await reply(openScenario('slack', 'daemon-hung'), 'restart prod m2', 'refusal');
  expect(JSON.stringify(card.blocks)).toMatch(/Next: .*(?:recover|restart) prod/);
});

test('the timeline has the date once and one short line per event, without steps or hashes', async () => {
  const stage = createStage({ platform: 'slack' });
  await stage.say('ada', 'recover prod');
  await stage.say('ben', 'approve');
  await stage.work();
  const { blocks } = await reply(stage, 'timeline', 'timeline');
  const events = blocks.flatMap(({ fields = [] }) => fields.map(({ label, value }) => `${label} ${value[0].text}`));
  expect(events).toContainEqual(expect.stringMatching(/^\d\d:\d\d Ben approved the plan to recover the cluster$/));
  expect(events.filter((event) => event.length > 100)).toEqual([]);
  expect(JSON.stringify(blocks).match(/\d\d Nov/g)).toHaveLength(1);
  expect(JSON.stringify(blocks)).not.toMatch(/hash|write-patch/i);
});

test('a table keeps its symbols and remarks if it fits, and is compacted only if it does not', () => {
  const layOut = (width) => singleGridLines(['Member', 'State'], [['m1', '✓ online (leader)']], width);
  expect(layOut(25)).toEqual(['Member  State', 'm1      ✓ online (leader)']);
  expect(layOut(24)).toEqual(['Member  State', 'm1      online', '  (leader)']);
});

test('a table that is too wide for a phone has no grid, so that it becomes one list', () => {
  const rows = [['m1', '10.0.0.1:8443', 'voter', 'crash-looping']];
  expect(gridLines(['Member', 'Address', 'Role', 'State'], rows, 30)).toBeNull();
});
