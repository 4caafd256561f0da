/** What a phone shows before anybody opens it, and signs and bars of a card: the same on both platforms. */
import { describe, expect, test } from 'vitest';
import { renderPayload } from '../../../src/adapters/discord/render.ts';
import { renderMessage } from '../../../src/adapters/slack/render.ts';
import { heading, message, text } from '../../../src/chat/build.ts';

const BODY = '▓▓▓▓▓▓░░░░  8 s · approved by Ben; 🔴 m1 🟠 m2 🔵 m3 🟢 m4, 387 ≠ 402';

function shown(tone, line) {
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
  ['warning', '🟠', 'prod: a recovery waits for an approval, until 04:55Z (15 min)'],
  ['info', '🔵', 'prod: recovering, step 3 of 5'],
  ['good', '🟢', 'prod: in step again'],
])('a card that is %s', (tone, sign, line) => {
  test('begins with its sign and its first line on the lock screen', () => {
    const { notices } = shown(tone, line);
    for (const notice of notices) expect(notice).toBe(`${sign} ${line}`);
  });

  test('keeps the sign that its line brings along, once', () => {
    const { notices } = shown(tone, `${sign} ${line}`);
    for (const notice of notices) expect(notice).toBe(`${sign} ${line}`);
  });

  test('keeps the signs and the bar of its body', () => {
    const { cards } = shown(tone, line);
    for (const card of cards) expect(card).toContain(BODY);
  });
});
