/** What is said beside a message that Discord took only in part, or in another place. */

export const DISCORD_DELIVERY = {
  lineEnd: (block: string) => `the end of a line of ${block}`,
  paragraphEnd: () => 'the end of a paragraph',
  wordEnds: () => 'the end of very long words',
  cellEnds: () => 'the end of long cells',
  notShown: (parts: string, fullOutputHint: string) => `-# Not shown here: ${parts}. ${fullOutputHint}`,
  fullOutputCommand: (command: string) => `All of it: ${command}`,
  fullOutputCommandOrConsole: (command: string) => `All of it: ${command}, or the console.`,
  fullOutputInConsole: (command: string) => `All of it: the same command in ${command} on its machine.`,
  fileTooLarge: (file: string, mebibytes: number) => `the file ${file}, ${mebibytes} MiB (Discord takes 10)`,
  fileTooMany: (file: string, limit: number) => `the file ${file} (Discord takes ${limit} at once)`,
  sentHereInstead: (reason: string) => `Here, since this can't be said there. ${reason}`,
  mayNotWrite: () => 'Lockstep may not write in this channel.',
} as const;
