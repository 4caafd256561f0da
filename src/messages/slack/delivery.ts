/** Notices for Slack messages that were truncated or delivered to a fallback location. Callers escape the arguments. */
import { inflect } from '../../text/grammar.ts';

export function formatFileFallbackHint(mayInvite: boolean): string {
  const invite = mayInvite ? 'invite the bot with /invite @lockstep and try again, or ' : '';
  return `${invite}run the command in the console on the Lockstep host, which saves files to disk.`;
}

export const SLACK_DELIVERY = {
  tooManyFiles: (limit: number, files: string) =>
    `Not sent because a message can have at most ${limit} files: ${files}`,
  filesFailed: (files: string, reason: string) => `Could not send ${files}: ${reason}`,
  textEnds: (texts: number) => `the end of ${texts === 1 ? 'one text' : `${texts} texts`}`,
  tooLongToShow: (lines: number) => `${lines} lines, too long to show`,
  longScripts: (count: number) => `${count} long scripts`,
  allButThis: () => 'everything except this line',
  notShown: (parts: readonly string[], more: number) =>
    `Not shown here: ${parts.join(', ')}${more === 0 ? '' : ` and ${more} more`}.`,
  fullOutputInConsole: (notShown: string) => `${notShown} Use the console to see the full output.`,
  fullOutputCommand: (notShown: string, command: string) => `${notShown} Full output: ${command}`,
  sentPrivately: (files: string, count: number) =>
    `${files} ${inflect(count, 'is', 'are')} sent as a direct message because this reply is visible only to you.`,
  sentWhileAbsent: (files: string, count: number, person: string | null) =>
    `${files} ${inflect(count, 'is', 'are')} sent as a direct message${person === null ? '' : ` to ${person}`} because the bot is not in this channel.`,
  requestedFiles: (files: string) => `Files you requested: ${files}`,
  couldNotSend: () => 'Could not send ',
  asDirectMessage: (reason: string) => ` as a direct message: ${reason}`,
  notSentDirectly: (files: string) => `Could not send ${files} as a direct message.`,
  noUpdatesNotInChannel: () =>
    'This reply will not be updated because the bot is not in this channel. Invite the bot: `/invite @lockstep`',
  noUpdates: (reason: string) => `This reply will not be updated. ${reason}`,
  invite: () => 'Invite the bot to that channel: `/invite @lockstep`',
  sentHereInstead: (channel: string | null, next: string) =>
    `Sent here because the bot cannot post in ${channel ?? 'the channel'}. ${next}`,
  parentNotPosted: () => 'The parent card has not been posted to the channel yet.',
  noId: () => 'Slack accepted the message but did not return a message ID.',
  nameless: () => 'without a name',
  imageInThread: (alt: string, file: string) => `${alt}: see ${file} in the thread`,
} as const;
