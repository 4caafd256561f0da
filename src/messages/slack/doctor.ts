/** What the doctor finds wrong with the Slack app, each with what to click. */

export function slackClockWords(aheadMs: number, isHeard: boolean): string {
  const far = `${Math.round(Math.abs(aheadMs) / 1000)} s ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
  const lost = isHeard ? '' : ', so that Slack’s commands are refused as too old';
  return `This host’s clock is ${far} Slack’s${lost}: turn on time synchronisation (timedatectl set-ntp true).`;
}

/** However many are missing, one installation brings them all: it is asked for with the last. */
export function addScopeWords(scope: string, without: string | null, isLast: boolean): string {
  const lack = without === null ? '' : ` Without it ${without}.`;
  const install = isLast ? ', then "Reinstall to Workspace"' : '';
  return `"OAuth & Permissions" of the app: add ${scope} under Bot Token Scopes${install}.${lack}`;
}

export const SLACK_DOCTOR = {
  emptyGroup: () => 'The user group has no members, so nobody has its rights: add people to it in Slack.',
  unreadGroup: (reason: string) => `${reason} Until then nobody has the rights of the group.`,
  scopesUnknown: () =>
    'Slack did not say which scopes the token has: compare "OAuth & Permissions" with deploy/slack-manifest.yaml.',
  notListening: () => 'Lockstep does not listen on SLACK_PORT: start it, or look whether another program has the port.',
  sharedApp: () =>
    'Another program takes commands of this Slack app, so that some never come here: end it, or give each Lockstep an app of its own.',
  badAppToken: () =>
    '"Basic Information", "App-Level Tokens": make one with the scope connections:write, put it into SLACK_APP_TOKEN, and turn on "Socket Mode".',
  archived: () => 'The channel is archived: unarchive it, or name another.',
  notInChannel: () => `The bot is not in the channel. Type there: /invite @lockstep`,
  channelUnread: () =>
    'Not looked at: the app may not (channels:read, groups:read). See in the channel that @lockstep is a member.',
} as const;
