/** @covers package-lock.json src/adapters/discord/api.ts */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { startDiscordServer } from '../../support/discord/server.ts';
import { bundleScript } from '../../support/system/bundle-script.ts';

const SENDER = fileURLToPath(new URL('../../support/discord/send-beside-slack.ts', import.meta.url));
const CHANNEL = '860000000000000001';

test('uploads files in a process that loaded the Slack SDK before discord.js', async () => {
  const server = await startDiscordServer();
  server.addChannel(CHANNEL, 'ops');
  try {
    await promisify(execFile)(process.execPath, [bundleScript(SENDER), server.apiUrl, server.token, CHANNEL]);
  } finally {
    await server.close();
  }
  expect(server.messages(CHANNEL).map(({ files }) => files.map(({ name }) => name))).toEqual([['a.txt']]);
});
