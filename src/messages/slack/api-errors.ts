/** Explanations and fixes for Slack API errors. `code` is the error code that Slack returned. */

const PERMISSIONS = '"OAuth & Permissions" in the app settings';

export const REINSTALL_HINT =
  'Reinstall the app under "Install App" in its settings, set SLACK_BOT_TOKEN to the new bot token, and restart Lockstep.';

export const SLACK_API_ERRORS = {
  rateLimited: (code: string) => `Rate limited by Slack (${code}). Lockstep will retry.`,
  temporaryError: (code: string) => `Slack returned a temporary error (${code}). Lockstep will retry.`,
  migrating: () => 'Slack is migrating the workspace or channel. Lockstep will retry until the migration is complete.',
  badToken: () =>
    `Slack rejected the bot token. Copy the current token from ${PERMISSIONS} to SLACK_BOT_TOKEN and restart Lockstep.`,
  revoked: () => `The app was removed from the workspace, or its token was revoked. ${REINSTALL_HINT}`,
  wrongTokenType: () =>
    `Wrong token type. SLACK_BOT_TOKEN must be the token that starts with xoxb-, from ${PERMISSIONS}.`,
  noScope: () =>
    `The app is missing a scope. Compare ${PERMISSIONS} with deploy/slack-manifest.yaml and reinstall the app.`,
  addressRefused: () =>
    "The workspace blocks requests from this host's IP address. Ask an admin to add the address to the allowlist.",
  notApproved: () => 'The organization has not approved the app. Ask an admin to approve it for this workspace.',
  twoFactor: () =>
    'The workspace requires two-factor authentication for the user who installed the app. Set it up and reinstall the app.',
  noChannel: () => 'Slack could not find the channel. Check the channel ID and invite the bot: /invite @lockstep',
  notInChannel: () => 'The bot is not in the channel. Invite it: /invite @lockstep',
  archived: () => 'The channel is archived. Unarchive it, or configure another channel in clusters.yaml.',
  restricted: () => 'The workspace settings do not allow the bot to post in the channel. Ask an admin to change them.',
  readOnly: () =>
    `Posting in the channel is restricted. Ask an admin to allow the app in the channel's "Posting permissions", or configure another channel in clusters.yaml.`,
  repliesOnly: () =>
    'The channel allows only thread replies. Ask an admin to change its "Posting permissions", or configure another channel in clusters.yaml.',
  userNotInChannel: () => 'The user is not in that channel.',
  messagesTabOff: () => 'Direct messages are disabled for the app. Enable the Messages Tab under "App Home".',
  userUnavailable: () => 'Cannot message that user: the account is deactivated or not visible to the app.',
  noThreads: () => 'The channel does not allow thread replies.',
  threadLocked: () => 'The thread is locked. Ask an admin to unlock it.',
  parentDeleted: () => 'The parent message of the thread was deleted.',
  noReplies: () => 'This message does not allow replies.',
  deleted: () => 'The message was deleted.',
  notEditable: () => 'The message was posted by another user or can no longer be edited.',
  tooOldToEdit: () => "The workspace's time limit for editing this message has passed.",
  invalidFormat: (code: string) => `Slack rejected the format of the card. ${formatBugNotice(code)}`,
  tooLong: (code: string) => `The card exceeds Slack's size limit. ${formatBugNotice(code)}`,
  invalidRequest: (code: string) => `Slack rejected the request as invalid. ${formatBugNotice(code)}`,
  filesRefused: () => 'The workspace does not allow this file upload. Ask an admin about the upload policy.',
  fileTooLarge: () => "The file exceeds the workspace's size limit.",
  storageFull: () => 'The workspace has run out of file storage. Delete some files or upgrade the Slack plan.',
  fileDeleted: () => 'The file was deleted in Slack before it could be shared.',
  noGroup: () => 'Slack has no user group with that ID. Correct slack:group:… in clusters.yaml.',
  paidPlan: () => 'User groups require a paid Slack plan. List individual users (slack:U…) in clusters.yaml instead.',
  homeTabOff: () => `The app's home page is disabled. Enable the Home Tab under "App Home".`,
  dialogExpired: () => "The dialog could not be opened within Slack's limit of 3 s.",
} as const;

function formatBugNotice(code: string): string {
  return `This is a bug in Lockstep (${code}). See the Lockstep log and check for a newer version.`;
}
