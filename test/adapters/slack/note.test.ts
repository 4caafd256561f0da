/** What is kept of a message in the timeline: bodies as Alertmanager, PagerDuty, GitHub and people send them, names changed. */
import { expect, test } from 'vitest';
import { extractMessageText } from '../../../src/adapters/slack/note.ts';

const richText = (...elements: readonly object[]) => ({
  type: 'rich_text',
  elements: [{ type: 'rich_text_section', elements }],
});

test('an alert whose words are all in its attachment', () => {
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

test('an attachment that has a fallback alone', () => {
  expect(extractMessageText({ text: '', attachments: [{ fallback: 'Build 12 failed' }] })).toBe('Build 12 failed');
});

test('blocks, with a text that is a mere notice for phones', () => {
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

test('what a person wrote stands there once, though Slack sends it twice', () => {
  const blocks = [richText({ type: 'text', text: 'it is ', style: { bold: true } }, { type: 'text', text: 'slow' })];
  expect(extractMessageText({ text: '*it is* slow', blocks })).toBe('*it is* slow');
  expect(extractMessageText({ text: '', blocks })).toBe('it is slow');
});

test('an address behind words, and one alone', () => {
  const link = { type: 'link', url: 'https://x.example/a', text: 'runbook' };
  expect(extractMessageText({ blocks: [richText(link)] })).toBe('runbook (https://x.example/a)');
  expect(
    extractMessageText({
      text: 'see <https://x.example/a|runbook>, <https://y.example>, <http://prod.example|prod.example>',
    }),
  ).toBe('see runbook (https://x.example/a), https://y.example, prod.example');
});

test('a shared message, and names of files', () => {
  const shared = { from_url: 'https://example.slack.com/archives/C1/p1', text: 'the original words' };
  expect(extractMessageText({ text: '', attachments: [shared], files: [{ name: 'lxd.log' }] })).toBe(
    'the original words\n[file lxd.log]',
  );
});

test('a message without any words has none', () => {
  expect(extractMessageText({ text: '', blocks: [{ type: 'divider' }] })).toBe('');
});
