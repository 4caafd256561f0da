/** Hints for failed `doctor` checks of the Discord application. Each names the setting to change. */

/** Explains how to remove duplicates of commands that are registered both globally and for one server. */
export function formatDuplicateCommandsHint(
  names: readonly string[],
  server: string,
  configured: string | null,
): string {
  const problem = `${names.join(', ')}: registered both globally and for server ${server}, so users of that server see duplicates.`;
  const clear = configured === null ? server : 'global';
  return `${problem} Run "lockstep register --clear ${clear}".`;
}

export const DISCORD_DOCTOR = {
  notInServer: (server: string, invite: string) =>
    `The bot is not in server ${server}. Open ${invite} and select that server, or correct DISCORD_GUILD_ID.`,
  noServerChannel: (channel: string) =>
    `${channel} is not a server channel. Set channels.discord to the ID of a text channel.`,
  otherServer: (channel: string) => `Channel ${channel} is not in the server set in DISCORD_GUILD_ID.`,
  noTextChannel: (channel: string) =>
    `${channel} is not a text channel, so cards cannot be posted there. Set channels.discord to the ID of a text channel.`,
  notMentionable: (roles: string) =>
    `Mentions of ${roles} do not notify anyone. Under "Server Settings" > "Roles", enable "Allow anyone to @mention this role".`,
  allow: (channel: string, permissions: string) =>
    `In ${channel}, open "Edit Channel" > "Permissions", select the bot's role and allow ${permissions}.`,
  noChannel: (channel: string) =>
    `Channel ${channel} was not found. Right-click the channel, select "Copy Channel ID" and correct channels.discord.`,
  hiddenChannel: (channel: string, invite: string) =>
    `The bot cannot view channel ${channel}. Under "Edit Channel" > "Permissions", add the bot's role and allow View Channel, or invite the bot: ${invite}`,
  outdatedCommands: (commands: string) => `These commands are out of date: ${commands}. Run "lockstep register".`,
  noCommandScope: (invite: string) =>
    `Registering commands requires the scope applications.commands. To grant it, open ${invite}`,
} as const;
