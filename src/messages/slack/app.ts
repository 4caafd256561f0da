/** How the app presents itself in Slack, and what stops working without each scope. */

export const SLACK_APP = {
  shortcut: () => 'Add to LXD timeline',
  withoutMentions: () => 'mentions in threads are not heard',
  withoutGroups: () => 'roles given to user groups count for nobody',
  withoutUsers: () => 'who was only mentioned is named by an id',
  withoutFiles: () => 'exports and pictures can’t be sent',
  withoutPublicChannels: () => 'this check can’t see whether the bot is in a public channel',
  withoutPrivateChannels: () => 'this check can’t see whether the bot is in a private channel',
  description: () => 'Keeps the members of LXD clusters in step',
  commandDescription: () => 'Says why a cluster is out of step, and brings it back',
  shortcutDescription: () => 'Keeps this message in the timeline of the cluster',
} as const;
