/**
 * Rewrites `/lxd …` command hints as `@lockstep …` mentions, for threads and the App Home tab, where Slack does not
 * accept slash commands.
 */
import type { Message } from '../../chat/message.ts';
import { withCommandPrefix } from '../chat-common/command-prefix.ts';

const BOT_MENTION = '@lockstep';

export function withMentionCommands(message: Message): Message {
  return withCommandPrefix(message, () => BOT_MENTION);
}
