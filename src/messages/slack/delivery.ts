/** What is said beside a message that Slack took only in part, or in another place. Arguments come escaped. */
import { inflect } from '../grammar.ts';

export function formatFileFallbackHint(mayInvite: boolean): string {
  const invite = mayInvite ? 'invite the bot with /invite @lockstep and ask again, or ' : '';
  return `${invite}ask at the console on Lockstep’s own host, which writes files to its disk.`;
}

export const SLACK_DELIVERY = {
  tooManyFiles: (limit: number, files: string) => `Not sent, since a message has ${limit} files at most: ${files}`,
  filesFailed: (files: string, reason: string) => `Could not send ${files}: ${reason}`,
  textEnds: (texts: number) => `the end of ${texts === 1 ? 'one text' : `${texts} texts`}`,
  allButThis: () => 'everything but this line',
  notShown: (parts: readonly string[], more: number) =>
    `Not shown here: ${parts.join(', ')}${more === 0 ? '' : ` and ${more} more`}.`,
  fullOutputInConsole: (notShown: string) => `${notShown} The console shows all of it.`,
  fullOutputCommand: (notShown: string, command: string) => `${notShown} All of it: ${command}`,
  sentPrivately: (files: string, count: number) =>
    `${files} ${inflect(count, 'comes', 'come')} as a direct message, since only you see this answer.`,
  sentWhileAbsent: (files: string, count: number, person: string | null) =>
    `${files} ${inflect(count, 'comes', 'come')} as a direct message${person === null ? '' : ` to ${person}`}, since the bot is not in this channel.`,
  requestedFiles: (files: string) => `What you asked for: ${files}`,
  couldNotSend: () => 'Could not send ',
  notSentDirectly: (files: string) => `Could not send ${files} directly.`,
  noUpdatesNotInChannel: () =>
    'The bot is not in this channel, so this answer can’t be kept up to date. Invite it: `/invite @lockstep`',
  noUpdates: (reason: string) => `This answer can’t be kept up to date. ${reason}`,
  invite: () => 'Invite it there: `/invite @lockstep`',
  sentHereInstead: (channel: string | null, next: string) =>
    `Here, since the bot can’t write in ${channel ?? 'the channel'}. ${next}`,
  parentNotPosted: () => 'The card that it belongs to has no place in the channel yet.',
  noId: () => 'Slack took the message and named no id for it.',
  nameless: () => 'without a name',
  imageInThread: (alt: string, file: string) => `${alt}: ${file} in the thread`,
} as const;
