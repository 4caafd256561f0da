import { expect, test } from 'vitest';
import { errorsOf, requireConfig } from './support.ts';

const TOKEN = `${'a'.repeat(26)}.bbbbbb.${'c'.repeat(38)}`;
const NAMED = { env: { DISCORD_BOT_TOKEN_FILE: '/run/secrets/discord' } };

test('a secret is read from the file that its variable names, whatever ends its line', () => {
  const files = { '/run/secrets/discord': { text: `\ufeff${TOKEN}\r\n` } };
  const config = requireConfig({ ...NAMED, files });
  expect(config.discord?.token).toBe(TOKEN);
  expect(config.secrets).toEqual([TOKEN]);
  expect(requireConfig({ dotEnv: 'DISCORD_BOT_TOKEN_FILE=/run/secrets/discord\n', files }).discord?.token).toBe(TOKEN);
});

test('a file that is not there, one that holds no token, and both ways at once are named, and no secret is shown', () => {
  expect(errorsOf(NAMED)).toEqual(['- DISCORD_BOT_TOKEN_FILE: The file /run/secrets/discord is not there.']);
  const wrong = errorsOf({ ...NAMED, files: { '/run/secrets/discord': { text: 'hunter2' } } });
  expect(wrong).toEqual(["1 DISCORD_BOT_TOKEN: This is not a bot's token."]);
  const files = { '/run/secrets/discord': { text: TOKEN } };
  const both = errorsOf({ env: { ...NAMED.env, DISCORD_BOT_TOKEN: TOKEN }, files });
  expect(both).toEqual(['- DISCORD_BOT_TOKEN_FILE: DISCORD_BOT_TOKEN is set as well.']);
});

test('an empty file is named, and one that everybody may read is told of where that can be changed', () => {
  const holding = (file) => ({ ...NAMED, files: { '/run/secrets/discord': file } });
  expect(errorsOf(holding({ text: ' \n' }))).toEqual([
    '- DISCORD_BOT_TOKEN_FILE: The file /run/secrets/discord is empty.',
  ]);
  const warned = requireConfig(holding({ text: TOKEN, mode: 0o644 })).warnings;
  expect(warned.map(({ next }) => next)).toEqual(["Run chmod o-r '/run/secrets/discord'"]);
  expect(requireConfig(holding({ text: TOKEN, mode: 0o644, fixed: true })).warnings).toEqual([]);
});

test('a credential of systemd needs no variable, and an empty one is none', () => {
  const env = { CREDENTIALS_DIRECTORY: '/run/credentials/lockstep.service' };
  const handed = (text) => ({ '/run/credentials/lockstep.service/DISCORD_BOT_TOKEN': { text, mode: 0o440 } });
  const config = requireConfig({ env, files: handed(`${TOKEN}\n`) });
  expect(config.discord?.token).toBe(TOKEN);
  expect(config.secrets).toEqual([TOKEN]);
  expect(requireConfig({ env, files: handed('\n') }).discord).toBeNull();
  expect(requireConfig({ env: { ...env, DISCORD_BOT_TOKEN: TOKEN }, files: handed('\n') }).discord?.token).toBe(TOKEN);
});

test('a credential that this user may not read counts as none, and is told', () => {
  const files = { '/run/c/DISCORD_BOT_TOKEN': { text: TOKEN, readable: false } };
  const config = requireConfig({ env: { CREDENTIALS_DIRECTORY: '/run/c' }, files });
  expect(config.discord).toBeNull();
  expect(config.warnings).toMatchObject([{ where: 'DISCORD_BOT_TOKEN', file: '/run/c/DISCORD_BOT_TOKEN' }]);
});

test('a credential beside a variable is named, whichever variable it is', () => {
  const env = { CREDENTIALS_DIRECTORY: '/run/c' };
  const files = { '/run/c/DISCORD_BOT_TOKEN': { text: TOKEN }, '/run/secrets/discord': { text: TOKEN } };
  expect(errorsOf({ env: { ...env, DISCORD_BOT_TOKEN: TOKEN }, files })).toEqual([
    '- DISCORD_BOT_TOKEN: DISCORD_BOT_TOKEN is set as well.',
  ]);
  expect(errorsOf({ env: { ...env, ...NAMED.env }, files })).toEqual([
    '- DISCORD_BOT_TOKEN_FILE: systemd hands over a credential DISCORD_BOT_TOKEN as well.',
  ]);
});
