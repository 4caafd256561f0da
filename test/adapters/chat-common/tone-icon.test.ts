/**
 * Slack and Discord show the same notification text for a card, and both preserve the icons and the progress bar in its
 * body.
 */
import { describe, expect, test } from 'vitest';
import { renderPayload } from '../../../src/adapters/discord/render.ts';
import { renderMessage } from '../../../src/adapters/slack/render.ts';
import { heading, message, text } from '../../../src/chat/build.ts';

const BODY = '▓▓▓▓▓▓░░░░  8 s · approved by Ben; 🔴 m1 🟠 m2 🔵 m3 🟢 m4, 387 ≠ 402';

function renderOnBothPlatforms(tone, line) {
  const card = message(line, tone, [heading(line), text(BODY)]);
  const slack = renderMessage(card);
  const discord = renderPayload({ message: card, data: null });
  return {
    notices: [slack.text, discord.content],
    cards: [slack.blocks, discord.embeds].map((all) => JSON.stringify(all)),
  };
}

describe.each([
  ['danger', '🔴', 'prod: LXD is down on all 3 members'],
  ['warning', '🟠', 'prod: a recovery is awaiting approval, until 04:55Z (15 min)'],
  ['info', '🔵', 'prod: recovering, step 3 of 5'],
  ['good', '🟢', 'prod: healthy again'],
])('a card with the tone %s', (tone, icon, line) => {
  test('uses the tone icon and the first line as its notification text', () => {
    const { notices } = renderOnBothPlatforms(tone, line);
    for (const notification of notices) expect(notification).toBe(`${icon} ${line}`);
  });

  test('does not repeat an icon that the first line already starts with', () => {
    const { notices } = renderOnBothPlatforms(tone, `${icon} ${line}`);
    for (const notification of notices) expect(notification).toBe(`${icon} ${line}`);
  });

  test('preserves the icons and the progress bar in its body', () => {
    const { cards } = renderOnBothPlatforms(tone, line);
    for (const card of cards) expect(card).toContain(BODY);
  });
});
