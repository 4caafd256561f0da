/** What the doctor finds wrong with the Slack app, each with what to click. */

export function formatSlackClockSkewHint(aheadMs: number, acceptsRequests: boolean): string {
  const offset = `${Math.round(Math.abs(aheadMs) / 1000)} s ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
  const consequence = acceptsRequests ? '' : ', so that Slack’s commands are refused as too old';
  return `This host’s clock is ${offset} Slack’s${consequence}: turn on time synchronisation (timedatectl set-ntp true).`;
}

/** However many are missing, one installation brings them all: it is asked for with the last. */
export function formatAddScopeHint(scope: string, without: string | null, isLast: boolean): string {
  const effect = without === null ? '' : ` Without it ${without}.`;
  const install = isLast ? ', then "Reinstall to Workspace"' : '';
  return `"OAuth & Permissions" of the app: add ${scope} under Bot Token Scopes${install}.${effect}`;
}

export const SLACK_DOCTOR = {
  emptyGroup: () => 'The user group has no members, so nobody has its rights: add people to it in Slack.',
  groupUnreadable: (reason: string) => `${reason} Until then nobody has the rights of the group.`,
  scopesUnknown: () =>
    'Slack did not say which scopes the token has: compare "OAuth & Permissions" with deploy/slack-manifest.yaml.',
  notListening: () => 'Lockstep does not listen on SLACK_PORT: start it, or look whether another program has the port.',
  sharedApp: () =>
    'Another program takes commands of this Slack app, so that some never come here: end it, or give each Lockstep an app of its own.',
  badAppToken: () =>
    '"Basic Information", "App-Level Tokens": make one with the scope connections:write, put it into SLACK_APP_TOKEN, and turn on "Socket Mode".',
  archived: () => 'The channel is archived: unarchive it, or name another.',
  notInChannel: () => `The bot is not in the channel. Type there: /invite @lockstep`,
  channelNotChecked: () =>
    'Not looked at: the app may not (channels:read, groups:read). See in the channel that @lockstep is a member.',
} as const;
