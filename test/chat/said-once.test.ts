/** What a card says stands in it once: not in its first line and below again, not as an explanation and a reason. */
import { expect, test } from 'vitest';
import { renderPayload } from '../../src/adapters/discord/render.ts';
import { problemMessage, refusalMessage } from '../../src/chat/views/answers.ts';
import { entryMessage } from '../../src/chat/views/timeline.ts';
import { runMessage } from '../../src/chat/views/run.ts';
import type { Message } from '../../src/chat/message.ts';
import type { TimelineEntry } from '../../src/domain/timeline/timeline.ts';
import { anApproval, anEntry, aRun, T0 } from '../contract/store-fixtures.ts';
import { because } from '../support/why.ts';
import { unprefixedCommand } from '../../src/domain/common/rich-text.ts';

function timesIn(message: Message, words: string): number {
  return JSON.stringify(message.blocks).split(words).length - 1;
}

function entryOf(text: string, kind: TimelineEntry['kind'] = 'run-ended'): TimelineEntry {
  return { ...anEntry(text, { kind }), sequence: 1, recordedAt: T0, hash: 'a', previousHash: 'b' };
}

test('a first text that is the summary stands in Discord’s first line alone', () => {
  const { content, embeds } = renderPayload({
    message: problemMessage({
      code: 'unknown-command',
      text: 'There is no command "staus".',
      next: unprefixedCommand('help'),
    }),
    data: null,
  });
  expect(content).toContain('There is no command');
  expect(JSON.stringify(embeds)).not.toContain('There is no command');
  expect(JSON.stringify(embeds)).toContain('/lxd help');
});

test('a summary that is cut stands below, whole', () => {
  const text = `It begins ${'so '.repeat(300)}and ends.`;
  const { content, embeds } = renderPayload({
    message: problemMessage({ code: 'internal', text, next: unprefixedCommand('help') }),
    data: null,
  });
  expect(content).not.toContain('and ends');
  expect(JSON.stringify(embeds)).toContain('and ends');
});

test('the reason of a rejection stands with who rejected', () => {
  const approvals = [anApproval('console:bob', { decision: 'reject', reason: 'not before the backup' })];
  const run = aRun({ state: 'rejected', explanation: [{ code: 'reason', text: 'not before the backup' }], approvals });
  expect(timesIn(runMessage({ run, now: T0, actions: [] }), 'not before the backup')).toBe(1);
  const other = { ...run, explanation: because('something else') };
  expect(timesIn(runMessage({ run: other, now: T0, actions: [] }), 'something else')).toBe(1);
});

test('a long milestone of an older Lockstep is told by its first sentences, with what to type apart', () => {
  const why = `Writing failed on m1: exit code 7. ${'Nobody knows more about it. '.repeat(6)}`;
  const said = entryMessage(entryOf(`r1 is paused. ${why}Next: /lxd resume r1 retry`, 'run-paused'));
  expect(said.summary).toBe(
    'r1 is paused. Writing failed on m1: exit code 7. Nobody knows more about it. Nobody knows more about it. Nobody knows more about it.',
  );
  expect(said.tone).toBe('danger');
  expect(timesIn(said, 'exit code 7')).toBe(1);
  expect(said.blocks.at(-1)).toMatchObject({
    parts: [{ text: 'Next: ' }, { kind: 'plain', text: '/lxd resume r1 retry' }],
  });
});

test('a short milestone is its own summary', () => {
  expect(entryMessage(entryOf('r1 succeeded.'))).toMatchObject({ summary: 'r1 succeeded.', tone: 'neutral' });
});

test('so do the heading and the first reason of a refusal', () => {
  const refusal = {
    cluster: 'prod',
    reasons: [{ code: 'disk-low', text: 'm2 has no room' }],
    next: unprefixedCommand('help'),
  };
  const sent = JSON.stringify(renderPayload({ message: refusalMessage('Not recovering prod', refusal), data: null }));
  expect(sent.match(/Not recovering prod|m2 has no room|\/lxd help/g)).toEqual([
    'Not recovering prod',
    'm2 has no room',
    '/lxd help',
  ]);
});
