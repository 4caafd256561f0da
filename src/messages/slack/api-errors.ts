/** What each refusal of Slack means, and what mends it. `code`: Slack’s own word. */

const PERMISSIONS = '"OAuth & Permissions" of the app';

export const REINSTALL_HINT =
  '"Install App" in the app’s settings, install it again, put the new bot token into SLACK_BOT_TOKEN, and restart Lockstep.';

export const SLACK_API_ERRORS = {
  rateLimited: (code: string) => `Slack asks for a pause (${code}); it is tried again.`,
  temporaryError: (code: string) => `Slack could not do it this time (${code}); it is tried again.`,
  migrating: () => 'Slack is moving the workspace or the channel; it is tried again until that is done.',
  badToken: () =>
    `Slack refuses the bot token: copy a fresh one from ${PERMISSIONS} into SLACK_BOT_TOKEN, and restart Lockstep.`,
  revoked: () => `The app was taken out of the workspace, or its token revoked: ${REINSTALL_HINT}`,
  wrongTokenType: () =>
    `That is another kind of token: SLACK_BOT_TOKEN takes the one that begins with xoxb-, from ${PERMISSIONS}.`,
  noScope: () =>
    `The app lacks a scope: compare ${PERMISSIONS} with deploy/slack-manifest.yaml, and reinstall the app.`,
  addressRefused: () =>
    'The workspace takes no calls from this host’s address: ask an admin to add it to the allowed ones.',
  notApproved: () => 'The organisation does not let the app in: ask an admin to approve it for this workspace.',
  twoFactor: () =>
    'The workspace wants two-factor authentication of whoever installed the app: set it up, and reinstall the app.',
  noChannel: () => 'Slack knows no such channel for this app: check the id, and invite the bot: /invite @lockstep',
  notInChannel: () => 'The bot is not in the channel. Invite it there: /invite @lockstep',
  archived: () => 'The channel is archived: unarchive it, or name another one in clusters.yaml.',
  restricted: () => 'The workspace’s settings do not let the bot write there: ask an admin.',
  readOnly: () =>
    'Only some people may post in the channel: ask an admin to let the app post there ("Posting permissions" of the channel), or name another one in clusters.yaml.',
  repliesOnly: () =>
    'The channel takes replies alone, no new messages: ask an admin to change its "Posting permissions", or name another one in clusters.yaml.',
  userNotInChannel: () => 'The person is not in that channel.',
  messagesTabOff: () => 'Direct messages to the app are off: "App Home", turn on the Messages Tab.',
  userUnavailable: () => 'That person can’t be written to: the account is disabled, or not visible to the app.',
  noThreads: () => 'The channel takes no replies in threads.',
  threadLocked: () => 'The thread is locked: an admin can unlock it.',
  parentDeleted: () => 'The message that the thread belongs to was deleted.',
  noReplies: () => 'This message takes no replies.',
  deleted: () => 'The message was deleted.',
  notEditable: () => 'The message belongs to somebody else, or can no longer be changed.',
  tooOldToEdit: () => 'The workspace does not allow messages to be changed any more after that time.',
  invalidFormat: (code: string) => `Slack refuses the card’s form. ${formatBugNotice(code)}`,
  tooLong: (code: string) => `Slack finds the card too long. ${formatBugNotice(code)}`,
  invalidRequest: (code: string) => `Slack does not understand what Lockstep asks for. ${formatBugNotice(code)}`,
  filesRefused: () => 'The workspace takes no such files: ask an admin about its rules for uploads.',
  fileTooLarge: () => 'The file is larger than the workspace allows.',
  storageFull: () => 'The workspace has no room for files any more: delete some, or take a larger plan.',
  fileDeleted: () => 'The file was deleted in Slack before it was shown.',
  noGroup: () => 'Slack has no user group with that id: correct slack:group:… in clusters.yaml.',
  paidPlan: () => 'User groups need a paid plan of Slack: name people (slack:U…) in clusters.yaml.',
  homeTabOff: () => 'The page of the app is off: "App Home", turn on the Home Tab.',
  dialogExpired: () => 'The form came too late: Slack opens it only within 3 s.',
} as const;

function formatBugNotice(code: string): string {
  return `This is an error of Lockstep (${code}): look for a newer version, and see its log.`;
}
