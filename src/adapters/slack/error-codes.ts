/**
 * Maps Slack's error codes to a delivery outcome, an explanation and an optional fallback. The codes come from the
 * "Errors" tables of the methods that Lockstep calls, https://docs.slack.dev/reference/methods (August 2026). An
 * unlisted code is retried.
 */
import { buildErrorTable, type ErrorRule, type ErrorRow } from '../chat-common/error-table.ts';

const PERMISSIONS = '"OAuth & Permissions" in the app settings';

export const REINSTALL_HINT =
  'Reinstall the app under "Install App" in its settings, set SLACK_BOT_TOKEN to the new bot token, and restart Lockstep.';

/**
 * Fallback for a rejected message. `answer`: the bot cannot post in the channel, so reply to the user's command.
 * `channel`: only the thread is unusable, so post in its channel. `smaller`: the blocks were rejected, so retry with
 * less content.
 */
export type FallbackKind = 'answer' | 'channel' | 'smaller';

const ERROR_ROWS: readonly ErrorRow<string, FallbackKind, string>[] = [
  {
    kind: 'retry',
    formatReason: (code: string) => `Rate limited by Slack (${code}). Lockstep will retry.`,
    codes: ['ratelimited', 'rate_limited', 'message_limit_exceeded'],
  },
  {
    kind: 'retry',
    formatReason: (code: string) => `Slack returned a temporary error (${code}). Lockstep will retry.`,
    codes: [
      'internal_error',
      'fatal_error',
      'service_unavailable',
      'request_timeout',
      'update_failed',
      'streaming_state_conflict',
      'file_update_failed',
      'unable_to_share_files',
      'hash_conflict',
    ],
  },
  {
    kind: 'retry',
    formatReason: () =>
      'Slack is migrating the workspace or channel. Lockstep will retry until the migration is complete.',
    codes: ['team_added_to_org', 'org_login_required', 'external_channel_migrating'],
  },

  {
    kind: 'blocked',
    formatReason: () =>
      `Slack rejected the bot token. Copy the current token from ${PERMISSIONS} to SLACK_BOT_TOKEN and restart Lockstep.`,
    codes: ['invalid_auth', 'not_authed', 'token_expired'],
  },
  {
    kind: 'blocked',
    formatReason: () => `The app was removed from the workspace, or its token was revoked. ${REINSTALL_HINT}`,
    codes: ['token_revoked', 'account_inactive'],
  },
  {
    kind: 'blocked',
    formatReason: () =>
      `Wrong token type. SLACK_BOT_TOKEN must be the token that starts with xoxb-, from ${PERMISSIONS}.`,
    codes: ['not_allowed_token_type', 'is_bot', 'metadata_must_be_sent_from_app'],
  },
  {
    kind: 'blocked',
    formatReason: () =>
      `The app is missing a scope. Compare ${PERMISSIONS} with deploy/slack-manifest.yaml and reinstall the app.`,
    codes: ['missing_scope', 'no_permission', 'access_denied'],
  },
  {
    kind: 'blocked',
    formatReason: () =>
      "The workspace blocks requests from this host's IP address. Ask an admin to add the address to the allowlist.",
    codes: ['accesslimited'],
  },
  {
    kind: 'blocked',
    formatReason: () => 'The organization has not approved the app. Ask an admin to approve it for this workspace.',
    codes: [
      'enterprise_is_restricted',
      'team_access_not_granted',
      'team_not_found',
      'forbidden_team',
      'app_access_restricted',
    ],
  },
  {
    kind: 'blocked',
    formatReason: () =>
      'The workspace requires two-factor authentication for the user who installed the app. Set it up and reinstall the app.',
    codes: ['two_factor_setup_required'],
  },

  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: () => 'Slack could not find the channel. Check the channel ID and invite the bot: /invite @lockstep',
    codes: ['channel_not_found', 'invalid_channel', 'channel_is_limited_access'],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: () => 'The bot is not in the channel. Invite it: /invite @lockstep',
    codes: ['not_in_channel'],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: () => 'The channel is archived. Unarchive it, or configure another channel in clusters.yaml.',
    codes: ['is_archived', 'is_inactive'],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: () =>
      'The workspace settings do not allow the bot to post in the channel. Ask an admin to change them.',
    codes: ['restricted_action', 'ekm_access_denied'],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: () =>
      `Posting in the channel is restricted. Ask an admin to allow the app in the channel's "Posting permissions", or configure another channel in clusters.yaml.`,
    codes: ['restricted_action_read_only_channel'],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: () =>
      'The channel allows only thread replies. Ask an admin to change its "Posting permissions", or configure another channel in clusters.yaml.',
    codes: ['restricted_action_thread_only_channel'],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: () => 'The user is not in that channel.',
    codes: ['user_not_in_channel'],
  },
  {
    kind: 'blocked',
    formatReason: () => 'Direct messages are disabled for the app. Enable the Messages Tab under "App Home".',
    codes: ['messages_tab_disabled'],
  },
  {
    kind: 'blocked',
    formatReason: () => 'Cannot message that user: the account is deactivated or not visible to the app.',
    codes: ['user_not_found', 'user_disabled', 'user_not_visible', 'invalid_user_combination'],
  },
  {
    kind: 'blocked',
    fallback: 'channel',
    formatReason: () => 'The channel does not allow thread replies.',
    codes: ['restricted_action_non_threadable_channel'],
  },
  {
    kind: 'blocked',
    fallback: 'channel',
    formatReason: () => 'The thread is locked. Ask an admin to unlock it.',
    codes: ['restricted_action_thread_locked'],
  },
  {
    kind: 'gone',
    fallback: 'channel',
    formatReason: () => 'The parent message of the thread was deleted.',
    codes: ['thread_not_found', 'invalid_thread_ts'],
  },
  {
    kind: 'gone',
    fallback: 'channel',
    formatReason: () => 'This message does not allow replies.',
    codes: ['cannot_reply_to_message'],
  },

  { kind: 'gone', fallback: 'channel', formatReason: () => 'The message was deleted.', codes: ['message_not_found'] },
  {
    kind: 'gone',
    formatReason: () => 'The message was posted by another user or can no longer be edited.',
    codes: ['cant_update_message', 'block_mismatch'],
  },
  {
    kind: 'gone',
    formatReason: () => "The workspace's time limit for editing this message has passed.",
    codes: ['edit_window_closed'],
  },

  {
    kind: 'blocked',
    fallback: 'smaller',
    formatReason: (code: string) => `Slack rejected the format of the card. ${formatBugNotice(code)}`,
    codes: ['invalid_blocks', 'invalid_blocks_format', 'invalid_attachments', 'no_text'],
  },
  {
    kind: 'blocked',
    fallback: 'smaller',
    formatReason: (code: string) => `The card exceeds Slack's size limit. ${formatBugNotice(code)}`,
    codes: ['msg_blocks_too_long', 'msg_too_long', 'attachment_payload_limit_exceeded', 'view_too_large'],
  },
  {
    kind: 'blocked',
    formatReason: (code: string) => `Slack rejected the request as invalid. ${formatBugNotice(code)}`,
    codes: [
      'as_user_not_supported',
      'deprecated_endpoint',
      'duplicate_external_id',
      'insecure_request',
      'invalid_arg_name',
      'invalid_arguments',
      'invalid_array_arg',
      'invalid_charset',
      'invalid_cursor',
      'invalid_form_data',
      'invalid_metadata_format',
      'invalid_metadata_schema',
      'invalid_post_type',
      'markdown_text_conflict',
      'metadata_too_large',
      'method_deprecated',
      'method_not_supported_for_channel_type',
      'missing_args',
      'missing_argument',
      'missing_post_type',
      'not_implemented',
      'too_many_attachments',
      'unknown_method',
    ],
  },

  {
    kind: 'blocked',
    formatReason: () => 'The workspace does not allow this file upload. Ask an admin about the upload policy.',
    codes: [
      'blocked_file_type',
      'file_type_not_allowed',
      'file_uploads_disabled',
      'file_uploads_except_images_disabled',
      'posting_to_channel_denied',
      'slack_connect_blocked_file_type',
      'slack_connect_canvas_sharing_blocked',
      'slack_connect_clip_sharing_blocked',
      'slack_connect_file_link_sharing_blocked',
      'slack_connect_file_upload_sharing_blocked',
      'slack_connect_lists_sharing_blocked',
    ],
  },
  {
    kind: 'blocked',
    formatReason: () => "The file exceeds the workspace's size limit.",
    codes: [
      'file_upload_size_restricted',
      'snippet_too_large',
      'file_share_limit_reached',
      'max_file_sharing_exceeded',
    ],
  },
  {
    kind: 'blocked',
    formatReason: () => 'The workspace has run out of file storage. Delete some files or upgrade the Slack plan.',
    codes: ['storage_limit_reached'],
  },
  {
    kind: 'blocked',
    formatReason: () => 'The workspace does not let the bot delete this file. Ask an admin to delete it.',
    codes: ['cant_delete_file', 'delete_not_allowed', 'file_deleting_disabled'],
  },
  {
    kind: 'gone',
    formatReason: () => 'The file was deleted in Slack before it could be shared.',
    codes: ['file_not_found', 'file_deleted', 'file_is_deleted', 'missing_file_data'],
  },

  {
    kind: 'blocked',
    formatReason: () => 'Slack has no user group with that ID. Correct slack:group:… in clusters.yaml.',
    codes: ['no_such_subteam'],
  },
  {
    kind: 'blocked',
    formatReason: () =>
      'User groups require a paid Slack plan. List individual users (slack:U…) in clusters.yaml instead.',
    codes: ['plan_upgrade_required'],
  },
  {
    kind: 'blocked',
    formatReason: () => `The app's home page is disabled. Enable the Home Tab under "App Home".`,
    codes: ['not_enabled'],
  },
  {
    kind: 'gone',
    formatReason: () => "The dialog could not be opened within Slack's limit of 3 s.",
    codes: ['expired_trigger_id', 'exchanged_trigger_id', 'invalid_trigger_id'],
  },
];

export const ERROR_RULES: ReadonlyMap<string, ErrorRule<FallbackKind, string>> = buildErrorTable(ERROR_ROWS);

function formatBugNotice(code: string): string {
  return `This is a bug in Lockstep (${code}). See the Lockstep log and check for a newer version.`;
}
