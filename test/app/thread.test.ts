/** What the thread of an incident says in a chat, and what the cards with an Approve button show. */
import { formatEventLine } from '../../src/messages/story/lines.ts';
import { expect, test } from 'vitest';
import { createStage } from '../tools/gallery/stage.ts';

const readLines = (sent) =>
  sent
    .filter(({ address, rendered }) => address.thread !== null && address.user === null && rendered.data === null)
    .map(({ rendered }) => rendered.message.summary);
const readText = ({ message }) => JSON.stringify(message.blocks);

test('the thread has one line per event, with names, and ends with the report', async () => {
  const stage = createStage({ platform: 'slack' });
  const say = async (role, line) => readLines(await stage.say(role, line));
  expect(await say('ada', 'recover prod --reason "rolled back"')).toEqual([
    expect.stringMatching(/^Ada opened a critical incident\. Version skew/),
  ]);
  expect(await say('ada', 'incident ack')).toEqual(['Ada acknowledged the incident']);
  expect(await say('ada', 'incident note customers report errors')).toEqual(['Ada: customers report errors']);
  expect(await say('ada', 'approve')).toEqual([
    'Ada tried to approve the plan to recover the cluster, but is not allowed to',
  ]);
  expect(await say('ada', 'approve')).toEqual([]);
  expect(await say('ben', 'approve')).toEqual([]);
  expect(readText(await stage.runCard())).toMatch(/requested by Ada: “rolled back”.*by Ben/);

  const run = await stage.work();
  const posted = [];
  for (const entry of stage.store.listTimeline({ run: run.id })) {
    const cards = stage.store.listCards({ kind: 'timeline-entry', sequence: entry.sequence });
    posted.push(...cards.map(() => entry.kind));
  }
  expect(posted).toEqual(['approval-refused', 'run-ended']);

  const sent = await stage.say('ada', 'incident resolve');
  expect(readLines(sent)).toEqual([expect.stringMatching(/^Ada resolved the incident/)]);
  expect(sent.flatMap(({ rendered }) => rendered.files ?? [])).toMatchObject([{ mime: 'text/html' }]);
  const { actions } = (await stage.incidentCard()).message;
  expect(actions[0]).toMatchObject({ label: 'Report', command: `timeline ${run.incident} --format html` });
});

test('both cards with an Approve button show the requester, the reason, the rollback and the run', async () => {
  const stage = createStage({ platform: 'discord' });
  await stage.say('ben', 'recover prod --reason "rolled back"');
  const { id } = await stage.newestRun();
  for (const card of [await stage.incidentCard(), await stage.runCard()]) {
    expect(card.message.actions[0].label).toMatch(/^Approve/);
    for (const text of ['Requested by Ben: “rolled back”', '"Rollback"', `Run ${id}`, stage.person('cleo').id])
      expect(readText(card)).toContain(text);
    expect(readText(card)).not.toContain(stage.person('ben').id);
  }
});

test('a break-glass approval is marked in the thread and on the card', async () => {
  const stage = createStage({ platform: 'slack' });
  await stage.say('ada', 'recover prod');
  const lines = readLines(await stage.say('cleo', 'approve --break-glass "Ben is asleep"'));
  expect(lines).toEqual(['BREAK-GLASS: Cleo approved the plan to recover the cluster: “Ben is asleep”']);
  await stage.work();
  expect(readText(await stage.runCard())).toContain('Break-glass approval by Cleo: “Ben is asleep”');
});

test('a note that is added while a plan waits points to that plan', async () => {
  const stage = createStage({ platform: 'slack' });
  await stage.say('ada', 'recover prod');
  const reply = (await stage.say('ada', 'incident note x')).find(({ address }) => address.user !== null);
  expect(readText(reply.rendered)).toContain(`/lxd runs ${(await stage.newestRun()).id}`);
  expect(readText(reply.rendered)).not.toContain('/lxd recover');
});

test('a paused run that needs another approval has the whole approval card again', async () => {
  const stage = createStage({ platform: 'slack' });
  await stage.say('ada', 'recover prod --reason "rolled back"');
  await stage.say('ben', 'approve');
  const { id } = await stage.newestRun();
  const explanation = [{ code: 'needs-approval' }, { code: 'approve-again', run: id, isLeaseLost: true, retry: null }];
  const at = stage.time.clock.nowMs();
  await stage.store.changeState({ run: id, from: ['approved'], to: 'running', at, explanation: null, entries: [] });
  await stage.store.changeState({ run: id, from: ['running'], to: 'paused', at, explanation, entries: [] });
  for (const card of [await stage.incidentCard(), await stage.runCard()]) {
    expect(card.message.actions[0].command).toBe(`approve ${id}`);
    for (const text of ['Requested by Ada: “rolled back”', '"Rollback"', `Run ${id}`, stage.person('ben').id])
      expect(readText(card)).toContain(text);
  }
});

test('a mistyped member name is not called a missing permission, and a note stays on one line', () => {
  const entry = { kind: 'approval-refused', actor: 'console:bob (OS user root)', run: 'r1', text: '' };
  const says = [{ code: 'refused', run: 'r1', act: 'approve', reasons: ['confirm-dead'] }];
  expect(formatEventLine({ ...entry, says }, undefined)).toBe(
    'bob tried to approve run r1, but did not type the right member names',
  );
  expect(formatEventLine({ ...entry, kind: 'note', text: 'ok\nBen approved' }, undefined)).toBe('bob: ok Ben approved');
});
