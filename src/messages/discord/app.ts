/** Names and descriptions of the Discord application, and replies that the adapter sends without running a command. */

export const DISCORD_APP = {
  noteCommand: () => 'Add to LXD timeline',
  description: () => 'LXD clusters: status, recovery, approvals, timeline',
  opsCommands: (names: readonly string[]) =>
    `These commands start with /lxd-ops: ${names.join(', ')}. All others start with /lxd.`,
  opsDescription: () => 'LXD maintenance: restart, evacuate, reboot, hold refreshes',
  askSummary: () => 'Ask a question, or type any command as one line.',
  threadClusterHelp: () => 'Default: the cluster of this thread.',
  askHelp: () => 'For example: is prod ok?',
  otherServer: () =>
    'Lockstep accepts commands only in the channels of its configured server. If this is the right server, set DISCORD_GUILD_ID to its ID.',
  confirmationForOtherUser: () => 'This confirmation is for another user.',
  areYouSure: (label: string) => `${label}: are you sure?`,
  noteAdded: () => 'Added to the timeline.',
} as const;
