/** Notices for Discord messages that were truncated or delivered to a fallback location. */

export const DISCORD_DELIVERY = {
  lineEnd: (block: string) => `the end of a line of ${block}`,
  paragraphEnd: () => 'the end of a paragraph',
  wordEnds: () => 'the end of very long words',
  cellEnds: () => 'the end of long cells',
  tooLongToShow: (lines: number) => `${lines} lines, too long to show`,
  longScripts: (count: number) => `${count} long scripts`,
  notShown: (parts: string, fullOutputHint: string) => `-# Not shown here: ${parts}. ${fullOutputHint}`,
  fullOutputCommand: (command: string) => `Full output: ${command}`,
  fullOutputCommandOrConsole: (command: string) => `Full output: ${command}, or use the console.`,
  fullOutputInConsole: (command: string) => `Full output: run the same command in ${command} on the Lockstep host.`,
  fileTooLarge: (file: string, mebibytes: number) => `the file ${file} (${mebibytes} MiB, limit 10 MiB)`,
  fileTooMany: (file: string, limit: number) => `the file ${file} (limit ${limit} files per message)`,
  sentHereInstead: (reason: string) => `Sent here because the bot cannot post in the intended channel. ${reason}`,
  mayNotWrite: () => 'Lockstep is not allowed to post in this channel.',
} as const;
