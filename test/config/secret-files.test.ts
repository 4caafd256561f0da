import { expect, test } from 'vitest';
import { loadErrors, requireConfig } from './support.ts';

const TOKEN = `${'a'.repeat(26)}.bbbbbb.${'c'.repeat(38)}`;
const WITH_TOKEN_FILE = { env: { DISCORD_BOT_TOKEN_FILE: '/run/secrets/discord' } };

test('a secret is read from the file named by its _FILE variable, ignoring a byte-order mark and the line ending', () => {
  const files = { '/run/secrets/discord': { text: `\ufeff${TOKEN}\r\n` } };
  const config = requireConfig({ ...WITH_TOKEN_FILE, files });
  expect(config.discord?.token).toBe(TOKEN);
  expect(config.secrets).toEqual([TOKEN]);
  expect(requireConfig({ dotEnv: 'DISCORD_BOT_TOKEN_FILE=/run/secrets/discord\n', files }).discord?.token).toBe(TOKEN);
});

test('a missing file, an invalid token and setting both variables are reported without revealing the secret', () => {
  expect(loadErrors(WITH_TOKEN_FILE)).toEqual([
    '- DISCORD_BOT_TOKEN_FILE: The file /run/secrets/discord does not exist.',
  ]);
  const wrong = loadErrors({ ...WITH_TOKEN_FILE, files: { '/run/secrets/discord': { text: 'hunter2' } } });
  expect(wrong).toEqual(['1 DISCORD_BOT_TOKEN: This is not a valid Discord bot token.']);
  const files = { '/run/secrets/discord': { text: TOKEN } };
  const both = loadErrors({ env: { ...WITH_TOKEN_FILE.env, DISCORD_BOT_TOKEN: TOKEN }, files });
  expect(both).toEqual(['- DISCORD_BOT_TOKEN_FILE: DISCORD_BOT_TOKEN is also set directly.']);
});

test('an empty file is an error, and a world-readable file causes a warning unless it is on a read-only file system', () => {
  const withFile = (file) => ({ ...WITH_TOKEN_FILE, files: { '/run/secrets/discord': file } });
  expect(loadErrors(withFile({ text: ' \n' }))).toEqual([
    '- DISCORD_BOT_TOKEN_FILE: The file /run/secrets/discord is empty.',
  ]);
  const warned = requireConfig(withFile({ text: TOKEN, mode: 0o644 })).warnings;
  expect(warned.map(({ next }) => next)).toEqual(["Run chmod o-r '/run/secrets/discord'"]);
  expect(requireConfig(withFile({ text: TOKEN, mode: 0o644, fixed: true })).warnings).toEqual([]);
});

test('a systemd credential needs no variable, and an empty credential is ignored', () => {
  const env = { CREDENTIALS_DIRECTORY: '/run/credentials/lockstep.service' };
  const credential = (text) => ({ '/run/credentials/lockstep.service/DISCORD_BOT_TOKEN': { text, mode: 0o440 } });
  const config = requireConfig({ env, files: credential(`${TOKEN}\n`) });
  expect(config.discord?.token).toBe(TOKEN);
  expect(config.secrets).toEqual([TOKEN]);
  expect(requireConfig({ env, files: credential('\n') }).discord).toBeNull();
  expect(requireConfig({ env: { ...env, DISCORD_BOT_TOKEN: TOKEN }, files: credential('\n') }).discord?.token).toBe(
    TOKEN,
  );
});

test("the unit's copy of a secret is used unless there is a systemd credential", () => {
  const env = { CREDENTIALS_DIRECTORY: '/run/c', RUNTIME_DIRECTORY: '/run/other:/run/lockstep' };
  const copy = { '/run/lockstep/DISCORD_BOT_TOKEN': { text: TOKEN } };
  expect(requireConfig({ env, files: copy }).discord?.token).toBe(TOKEN);
  const files = { ...copy, '/run/c/DISCORD_BOT_TOKEN': { text: `${TOKEN}d` } };
  expect(requireConfig({ env, files }).discord?.token).toBe(`${TOKEN}d`);
});

test('an unreadable credential is ignored with a warning', () => {
  const files = { '/run/c/DISCORD_BOT_TOKEN': { text: TOKEN, readable: false } };
  const config = requireConfig({ env: { CREDENTIALS_DIRECTORY: '/run/c' }, files });
  expect(config.discord).toBeNull();
  expect(config.warnings).toMatchObject([{ where: 'DISCORD_BOT_TOKEN', file: '/run/c/DISCORD_BOT_TOKEN' }]);
});

test('a credential that conflicts with either variable is an error', () => {
  const env = { CREDENTIALS_DIRECTORY: '/run/c' };
  const files = { '/run/c/DISCORD_BOT_TOKEN': { text: TOKEN }, '/run/secrets/discord': { text: TOKEN } };
  expect(loadErrors({ env: { ...env, DISCORD_BOT_TOKEN: TOKEN }, files })).toEqual([
    '- DISCORD_BOT_TOKEN: DISCORD_BOT_TOKEN is also set directly.',
  ]);
  expect(loadErrors({ env: { ...env, ...WITH_TOKEN_FILE.env }, files })).toEqual([
    '- DISCORD_BOT_TOKEN_FILE: DISCORD_BOT_TOKEN is also provided as a systemd credential.',
  ]);
});
