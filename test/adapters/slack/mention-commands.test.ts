import { expect, test } from 'vitest';
import { withMentionCommands } from '../../../src/adapters/slack/mention-commands.ts';
import { fields, message, mono, nextCommand, text } from '../../../src/chat/build.ts';

test('rewrites slash commands as mentions, which work in threads, and leaves other text unchanged', () => {
  const card = message('prod: down', 'danger', [
    text('Someone wrote /lxd status prod'),
    fields([['Then', [mono('/lxd recover prod'), ' on ', mono('/lxdx')]]]),
    nextCommand('explain prod'),
  ]);
  expect(
    JSON.stringify(withMentionCommands(card).blocks).match(/@?\/?lx?d?\w* \w+ prod|@lockstep \w+ prod|\/lxdx/g),
  ).toEqual(['/lxd status prod', '@lockstep recover prod', '/lxdx', '@lockstep explain prod']);
});
