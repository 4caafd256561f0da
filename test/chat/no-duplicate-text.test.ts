/** A card states each fact once: the body does not repeat the summary, and an explanation does not repeat a reason. */
import { expect, test } from 'vitest';
import { renderPayload } from '../../src/adapters/discord/render.ts';
import { problemMessage, refusalMessage } from '../../src/chat/views/answers.ts';
import { eventMessage } from '../../src/chat/views/thread.ts';
import { runMessage } from '../../src/chat/views/run.ts';
import type { Message } from '../../src/chat/message.ts';
import type { TimelineEntry } from '../../src/domain/timeline/timeline.ts';
import { anApproval, anEntry, aRun, T0 } from '../support/contract/store-fixtures.ts';
import { textExplanation } from '../support/engine/explanation.ts';
import { unprefixedCommand } from '../../src/domain/common/rich-text.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';

function countOccurrences(message: Message, needle: string): number {
  return JSON.stringify(message.blocks).split(needle).length - 1;
}

function buildEntry(text: string, kind: TimelineEntry['kind'] = 'run-ended'): TimelineEntry {
  return { ...anEntry(text, { kind }), sequence: 1, recordedAt: T0, hash: 'a', previousHash: 'b' };
}

test('Discord shows a first paragraph that equals the summary only in the first line', () => {
  const { content, embeds } = renderPayload({
    message: problemMessage({
      code: 'unknown-command',
      text: 'Unknown command "staus".',
      next: unprefixedCommand('help'),
    }),
    data: null,
  });
  expect(content).toContain('Unknown command');
  expect(JSON.stringify(embeds)).not.toContain('Unknown command');
  expect(JSON.stringify(embeds)).toContain('/lxd help');
});

test('a truncated summary is repeated in full in the body', () => {
  const text = `It begins ${'so '.repeat(300)}and ends.`;
  const { content, embeds } = renderPayload({
    message: problemMessage({ code: 'internal', text, next: unprefixedCommand('help') }),
    data: null,
  });
  expect(content).not.toContain('and ends');
  expect(JSON.stringify(embeds)).toContain('and ends');
});

test('the reason for a rejection is shown once', () => {
  const approvals = [anApproval('console:bob', { decision: 'reject', reason: 'not before the backup' })];
  const run = aRun({ state: 'rejected', explanation: [{ code: 'reason', text: 'not before the backup' }], approvals });
  expect(countOccurrences(runMessage({ run, now: T0, actions: [] }), 'not before the backup')).toBe(1);
  const other = { ...run, explanation: textExplanation('something else') };
  expect(countOccurrences(runMessage({ run: other, now: T0, actions: [] }), 'something else')).toBe(1);
});

test('a long entry from an older Lockstep version is posted as its first sentence, with the next command shown separately', () => {
  const details = `Writing failed on m1: exit code 7. ${'Nobody knows more about it. '.repeat(6)}`;
  const entry = buildEntry(`r1 is paused. ${details}Next: /lxd resume r1 retry`, 'run-paused');
  const rendered = eventMessage({ entry, impact: null, actions: [] }, SNAP_LXD);
  expect(rendered.summary).toBe('r1 is paused');
  expect(rendered.tone).toBe('danger');
  expect(rendered.blocks.at(-1)).toMatchObject({
    parts: [{ text: 'Next: ' }, { kind: 'plain', text: '/lxd resume r1 retry' }],
  });
});

test('the heading and the first reason of a refusal appear once', () => {
  const refusal = {
    cluster: 'prod',
    reasons: [{ code: 'disk-low', text: 'm2 is low on disk space' }],
    next: unprefixedCommand('help'),
  };
  const sent = JSON.stringify(
    renderPayload({ message: refusalMessage('Cannot recover prod', refusal, SNAP_LXD), data: null }),
  );
  expect(sent.match(/Cannot recover prod|m2 is low on disk space|\/lxd help/g)).toEqual([
    'Cannot recover prod',
    'm2 is low on disk space',
    '/lxd help',
  ]);
});
