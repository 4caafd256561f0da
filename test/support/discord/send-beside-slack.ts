/** A process that has loaded Slack's library before Discord's, as the service does with both chats, and sends one message with a file. */
import '@slack/bolt';

const [api = '', token = '', channel = ''] = process.argv.slice(2);
const { createApi } = await import('../../../src/adapters/discord/api.ts');
const discord = createApi(token, { api });
const file = { name: 'a.txt', mime: 'text/plain', bytes: Buffer.from('a') };
await discord.createMessage(channel, { content: 'a', allowed_mentions: { parse: [] } }, [file]);
process.exit();
