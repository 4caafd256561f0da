/**
 * A child process that sends one Discord message with an attachment. It loads the Slack library before the Discord
 * library, as the service does when both platforms are configured.
 */
import '@slack/bolt';

const [api = '', token = '', channel = ''] = process.argv.slice(2);
const { createApi } = await import('../../../src/adapters/discord/api.ts');
const discord = createApi(token, { api });
const file = { name: 'a.txt', mime: 'text/plain', bytes: Buffer.from('a') };
await discord.createMessage(channel, { content: 'a', allowed_mentions: { parse: [] } }, [file]);
process.exit();
