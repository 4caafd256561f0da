/** Users on cards are rendered as mentions on their own platform, and as plain text on other platforms. */
import { expect, test } from 'vitest';
import { renderMessage } from '../../src/adapters/slack/render.ts';
import { renderPayload } from '../../src/adapters/discord/render.ts';
import { refusalMessage } from '../../src/chat/views/answers.ts';
import { message, people, text } from '../../src/chat/build.ts';
import { requireClusterName } from '../../src/domain/common/ids.ts';
import { SNAP_LXD } from '../../src/domain/observation/packaging.ts';
import { withoutForeignIds } from '../../src/adapters/chat-common/foreign-ids.ts';

const PRINCIPALS = [
  'slack:U0123ABC',
  'slack:group:S0456',
  'discord:10000000001',
  'discord:role:20000000002',
  'console:bob',
];

function renderForSlack(principals: readonly string[]): string {
  return JSON.stringify(renderMessage(message('x', 'info', [text('From ', ...people(principals), '.')])).blocks);
}

function renderForDiscord(principals: readonly string[]): string {
  const shown = message('x', 'info', [text('From ', ...people(principals), '.')]);
  return renderPayload({ message: shown, data: null }).content;
}

test('Slack renders Slack users and groups as mentions, and counts the others', () => {
  expect(renderForSlack(PRINCIPALS)).toMatch(/From <@U0123ABC>, <!subteam\^S0456> or 3 others\./);
});

test('Discord renders Discord users and roles as mentions, and counts the others', () => {
  expect(renderForDiscord(PRINCIPALS.slice(2))).toContain('From <@10000000001>, <@&20000000002> or 1 other.');
});

test('an account of the other platform is described, and not shown as an ID', () => {
  const card = { message: message('x', 'info', [text('Ask ', ...people(PRINCIPALS.slice(0, 2)), '.')]), data: null };
  expect(renderPayload(withoutForeignIds(card, 'discord')).content).toContain('Ask an authorized user in Slack.');
});

test.each([
  [['*'], 'From anyone.'],
  [['console:a', 'console:b'], 'From console:a or console:b.'],
])('renders %o as: %s', (principals, expected) => {
  expect(renderForSlack(principals)).toContain(expected);
});

test('a long list shows the first names and counts the rest', () => {
  expect(renderForSlack(['console:a', 'console:b', 'console:c', 'console:d'])).toContain(
    'console:a, console:b, console:c or 1 other.',
  );
});

test('a refusal mentions the authorized users in its body, but not in the notification text', () => {
  const refused = refusalMessage(
    'Cannot approve',
    {
      cluster: requireClusterName('prod'),
      reasons: [
        { code: 'own-approval', text: 'Another approver must approve.' },
        { code: 'not-allowed', text: 'You are not an approver.', named: ['slack:U0123ABC'] },
      ],
      next: 'Ask one of them to approve.',
    },
    SNAP_LXD,
  );
  const { text: summary, blocks } = renderMessage(refused);
  expect(summary).not.toContain('U0123ABC');
  expect(JSON.stringify(blocks)).toContain('Next: Ask <@U0123ABC>.');
  expect(JSON.stringify(blocks)).not.toContain('Ask one of them');
});
