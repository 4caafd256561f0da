/**
 * Tests which text is extracted from a Slack message for the timeline. The payloads have the form that Alertmanager,
 * PagerDuty, GitHub and users send, with names changed.
 */
import { expect, test } from 'vitest';
import { extractMessageText } from '../../../src/adapters/slack/note.ts';

const richText = (...elements: readonly object[]) => ({
  type: 'rich_text',
  elements: [{ type: 'rich_text_section', elements }],
});

test('extracts an alert whose text is entirely in an attachment', () => {
  const attachment = {
    id: 1,
    color: 'a30200',
    fallback: '[FIRING:1] LxdDown | <https://alerts.example/#/alerts>',
    title: '[FIRING:1] LxdDown',
    title_link: 'https://alerts.example/#/alerts',
    text: '*Summary:* m1 does not answer &amp; m2 neither\n<https://runbooks.example/lxd|runbook>',
    fields: [{ title: 'severity', value: 'critical', short: true }],
  };
  expect(extractMessageText({ type: 'message', subtype: 'bot_message', text: '', attachments: [attachment] })).toBe(
    [
      '[FIRING:1] LxdDown (https://alerts.example/#/alerts)',
      '*Summary:* m1 does not answer & m2 neither',
      'runbook (https://runbooks.example/lxd)',
      'severity: critical',
    ].join('\n'),
  );
});

test('uses the fallback text of an attachment that has nothing else', () => {
  expect(extractMessageText({ text: '', attachments: [{ fallback: 'Build 12 failed' }] })).toBe('Build 12 failed');
});

test('extracts the blocks when the top-level text is only the notification', () => {
  const blocks = [
    { type: 'header', text: { type: 'plain_text', text: 'Triggered #4711' } },
    {
      type: 'section',
      text: { type: 'mrkdwn', text: '*lxd.daemon failed* on m1' },
      fields: [{ text: '*Urgency*\nHigh' }],
    },
    { type: 'context', elements: [{ type: 'mrkdwn', text: 'Assigned to ada' }] },
    { type: 'actions', elements: [{ type: 'button', text: { type: 'plain_text', text: 'Acknowledge' } }] },
  ];
  expect(extractMessageText({ text: 'Triggered #4711', blocks })).toBe(
    'Triggered #4711\n*lxd.daemon failed* on m1\n*Urgency*\nHigh\nAssigned to ada',
  );
});

test("keeps a user's text once, although Slack sends it both as text and as blocks", () => {
  const blocks = [richText({ type: 'text', text: 'it is ', style: { bold: true } }, { type: 'text', text: 'slow' })];
  expect(extractMessageText({ text: '*it is* slow', blocks })).toBe('*it is* slow');
  expect(extractMessageText({ text: '', blocks })).toBe('it is slow');
});

test('preserves the URLs of labeled and unlabeled links', () => {
  const link = { type: 'link', url: 'https://x.example/a', text: 'runbook' };
  expect(extractMessageText({ blocks: [richText(link)] })).toBe('runbook (https://x.example/a)');
  expect(
    extractMessageText({
      text: 'see <https://x.example/a|runbook>, <https://y.example>, <http://prod.example|prod.example>',
    }),
  ).toBe('see runbook (https://x.example/a), https://y.example, prod.example');
});

test('extracts a shared message and the names of attached files', () => {
  const shared = { from_url: 'https://example.slack.com/archives/C1/p1', text: 'the original words' };
  expect(extractMessageText({ text: '', attachments: [shared], files: [{ name: 'lxd.log' }] })).toBe(
    'the original words\n[file lxd.log]',
  );
});

test('returns an empty string for a message without text', () => {
  expect(extractMessageText({ text: '', blocks: [{ type: 'divider' }] })).toBe('');
});
