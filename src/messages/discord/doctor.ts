/** What the doctor finds wrong with the Discord application, each with what to click. */

/** What to do about commands that are registered for one server and for every server. */
export function formatDuplicateCommandsHint(
  names: readonly string[],
  server: string,
  configured: string | null,
): string {
  const problem = `${names.join(', ')}: registered for every server and for server ${server}, so people there see them twice.`;
  const clear = configured === null ? server : 'global';
  return `${problem} Run "lockstep register --clear ${clear}".`;
}

export const DISCORD_DOCTOR = {
  notInServer: (server: string, invite: string) =>
    `The bot is not in server ${server}: open ${invite} and choose it, or correct DISCORD_GUILD_ID.`,
  noServerChannel: (channel: string) =>
    `${channel} is no channel of a server: put a text channel's id into channels.discord.`,
  otherServer: (channel: string) => `${channel} is a channel of another server than DISCORD_GUILD_ID.`,
  noTextChannel: (channel: string) =>
    `${channel} is no text channel, and takes no cards: put a text channel's id into channels.discord.`,
  notMentionable: (roles: string) =>
    `Mentions of ${roles} notify no one: in "Server Settings", "Roles", turn on "Allow anyone to @mention this role".`,
  allow: (channel: string, permissions: string) =>
    `In ${channel}: "Edit Channel", "Permissions", the bot's role, and allow ${permissions}.`,
  noChannel: (channel: string) =>
    `There is no channel ${channel}: right-click the channel, "Copy Channel ID", and correct channels.discord.`,
  hiddenChannel: (channel: string, invite: string) =>
    `The bot may not see channel ${channel}: "Edit Channel", "Permissions", add the bot's role and allow View Channel; or invite it: ${invite}`,
  outdatedCommands: (commands: string) => `Not current: ${commands}. Run "lockstep register".`,
  noCommandScope: (invite: string) =>
    `Without the scope applications.commands nothing can be registered: open ${invite}`,
} as const;
