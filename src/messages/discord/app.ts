/** How the application presents itself in Discord, and what it answers before a command is read. */

export const DISCORD_APP = {
  noteCommand: () => 'Add to LXD timeline',
  description: () => 'LXD clusters: status, recovery, approvals, timeline',
  otherServer: () =>
    'Lockstep works in the channels of its own server. Type the command there. Is this the one? Set DISCORD_GUILD_ID to it.',
  confirmationForOtherUser: () => 'That question was put to somebody else.',
  areYouSure: (label: string) => `${label}: are you sure?`,
  noteAdded: () => 'Kept in the timeline.',
} as const;
