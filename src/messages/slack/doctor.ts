/** Hints for failed `doctor` checks of the Slack app. Each names the setting to change. */
import { formatSeconds } from '../../text/time.ts';

export function formatSlackClockSkewHint(aheadMs: number, acceptsRequests: boolean): string {
  const offset = `${formatSeconds(Math.round(Math.abs(aheadMs) / 1000))} ${aheadMs > 0 ? 'ahead of' : 'behind'}`;
  const consequence = acceptsRequests ? '' : ', so commands from Slack are rejected as expired';
  return `This host's clock is ${offset} Slack's${consequence}. Enable time synchronization: timedatectl set-ntp true`;
}

/** One reinstall activates all added scopes, so only the hint for the last missing scope (`isLast`) asks for it. */
export function formatAddScopeHint(scope: string, without: string | null, isLast: boolean): string {
  const effect = without === null ? '' : ` Without this scope, ${without}.`;
  const install = isLast ? ', then click "Reinstall to Workspace"' : '';
  return `In the app settings, add ${scope} under "OAuth & Permissions" > "Bot Token Scopes"${install}.${effect}`;
}

export const SLACK_DOCTOR = {
  emptyGroup: () =>
    'The user group is empty, so its roles and mentions apply to no one. Add users to the group in Slack.',
  groupUnreadable: (reason: string) => `${reason} Until this is fixed, the roles of this group apply to no one.`,
  scopesUnknown: () =>
    'Slack did not report the scopes of the token. Compare "OAuth & Permissions" with deploy/slack-manifest.yaml.',
  notListening: () =>
    'Lockstep is not listening on SLACK_PORT. Start Lockstep, or check whether another program is using the port.',
  sharedApp: () =>
    'Another program is connected to this Slack app and receives some of its commands. Stop that program, or give each Lockstep installation its own app.',
  badAppToken: () =>
    'Under "Basic Information" > "App-Level Tokens", create a token with the scope connections:write. Set it as SLACK_APP_TOKEN and enable "Socket Mode".',
  archived: () => 'The channel is archived. Unarchive it or configure another channel.',
  notInChannel: () => 'The bot is not in the channel. Type this in the channel: /invite @lockstep',
  channelNotChecked: () =>
    'Not checked because the app lacks permission (channels:read, groups:read). Confirm in Slack that @lockstep is a member of the channel.',
} as const;
