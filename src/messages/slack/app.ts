/** Names and descriptions of the Slack app, and the effect of each missing OAuth scope. */

export const SLACK_APP = {
  shortcut: () => 'Add to LXD timeline',
  withoutMentions: () => 'the bot does not receive mentions in threads',
  withoutGroups: () => 'roles assigned to user groups have no effect',
  withoutUsers: () =>
    'mentioned users are shown by ID instead of by name, and colleagues from other workspaces count as guests',
  withoutFiles: () => 'the bot cannot upload exports or images',
  withoutPublicChannels: () => 'doctor cannot check whether the bot is in a public channel',
  withoutPrivateChannels: () => 'doctor cannot check whether the bot is in a private channel',
  description: () => 'Monitor, recover and upgrade LXD clusters',
  commandDescription: () => 'Check, recover or upgrade an LXD cluster',
  shortcutDescription: () => 'Save this message to the cluster timeline',
} as const;
