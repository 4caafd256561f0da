/**
 * What Slack refuses, by its own words → what becomes of the message, what to do, and which other way there is. Data alone. The codes
 * are those of the "Errors" tables of the methods that Lockstep calls, https://docs.slack.dev/reference/methods (August 2026). A code
 * that does not stand here is never final.
 */
import { tableOf, type Refusal, type Row } from '../kit/refusals.ts';

/**
 * `answer`: the bot may not write there, the command itself can still be answered. `channel`: only the thread takes nothing.
 * `smaller`: the form of the card is refused.
 */
export type WayRound = 'answer' | 'channel' | 'smaller';

const PERMISSIONS = '"OAuth & Permissions" of the app';
export const REINSTALL =
  '"Install App" in the app’s settings, install it again, put the new bot token into SLACK_BOT_TOKEN, and restart Lockstep.';
const UPDATE = 'This is an error of Lockstep ({code}): look for a newer version, and see its log.';

const ROWS: readonly Row<string, WayRound>[] = [
  {
    kind: 'retry',
    says: 'Slack asks for a pause ({code}); it is tried again.',
    codes: ['ratelimited', 'rate_limited', 'message_limit_exceeded'],
  },
  {
    kind: 'retry',
    says: 'Slack could not do it this time ({code}); it is tried again.',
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
    says: 'Slack is moving the workspace or the channel; it is tried again until that is done.',
    codes: ['team_added_to_org', 'org_login_required', 'external_channel_migrating'],
  },

  {
    kind: 'blocked',
    says: `Slack refuses the bot token: copy a fresh one from ${PERMISSIONS} into SLACK_BOT_TOKEN, and restart Lockstep.`,
    codes: ['invalid_auth', 'not_authed', 'token_expired'],
  },
  {
    kind: 'blocked',
    says: `The app was taken out of the workspace, or its token revoked: ${REINSTALL}`,
    codes: ['token_revoked', 'account_inactive'],
  },
  {
    kind: 'blocked',
    says: `That is another kind of token: SLACK_BOT_TOKEN takes the one that begins with xoxb-, from ${PERMISSIONS}.`,
    codes: ['not_allowed_token_type', 'is_bot', 'metadata_must_be_sent_from_app'],
  },
  {
    kind: 'blocked',
    says: `The app lacks a scope: compare ${PERMISSIONS} with deploy/slack-manifest.yaml, and reinstall the app.`,
    codes: ['missing_scope', 'no_permission', 'access_denied'],
  },
  {
    kind: 'blocked',
    says: 'The workspace takes no calls from this host’s address: ask an admin to add it to the allowed ones.',
    codes: ['accesslimited'],
  },
  {
    kind: 'blocked',
    says: 'The organisation does not let the app in: ask an admin to approve it for this workspace.',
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
    says: 'The workspace wants two-factor authentication of whoever installed the app: set it up, and reinstall the app.',
    codes: ['two_factor_setup_required'],
  },

  {
    kind: 'blocked',
    round: 'answer',
    says: 'Slack knows no such channel for this app: check the id, and invite the bot: /invite @lockstep',
    codes: ['channel_not_found', 'invalid_channel', 'channel_is_limited_access'],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: 'The bot is not in the channel. Invite it there: /invite @lockstep',
    codes: ['not_in_channel'],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: 'The channel is archived: unarchive it, or name another one in clusters.yaml.',
    codes: ['is_archived', 'is_inactive'],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: 'The workspace’s settings do not let the bot write there: ask an admin.',
    codes: ['restricted_action', 'ekm_access_denied'],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: 'Only some people may post in the channel: ask an admin to let the app post there ("Posting permissions" of the channel), or name another one in clusters.yaml.',
    codes: ['restricted_action_read_only_channel'],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: 'The channel takes replies alone, no new messages: ask an admin to change its "Posting permissions", or name another one in clusters.yaml.',
    codes: ['restricted_action_thread_only_channel'],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: 'The person is not in that channel.',
    codes: ['user_not_in_channel'],
  },
  {
    kind: 'blocked',
    says: 'Direct messages to the app are off: "App Home", turn on the Messages Tab.',
    codes: ['messages_tab_disabled'],
  },
  {
    kind: 'blocked',
    says: 'That person can’t be written to: the account is disabled, or not visible to the app.',
    codes: ['user_not_found', 'user_disabled', 'user_not_visible', 'invalid_user_combination'],
  },
  {
    kind: 'blocked',
    round: 'channel',
    says: 'The channel takes no replies in threads.',
    codes: ['restricted_action_non_threadable_channel'],
  },
  {
    kind: 'blocked',
    round: 'channel',
    says: 'The thread is locked: an admin can unlock it.',
    codes: ['restricted_action_thread_locked'],
  },
  {
    kind: 'gone',
    round: 'channel',
    says: 'The message that the thread belongs to was deleted.',
    codes: ['thread_not_found', 'invalid_thread_ts'],
  },
  { kind: 'gone', round: 'channel', says: 'This message takes no replies.', codes: ['cannot_reply_to_message'] },

  { kind: 'gone', round: 'channel', says: 'The message was deleted.', codes: ['message_not_found'] },
  {
    kind: 'gone',
    says: 'The message belongs to somebody else, or can no longer be changed.',
    codes: ['cant_update_message', 'block_mismatch'],
  },
  {
    kind: 'gone',
    says: 'The workspace does not allow messages to be changed any more after that time.',
    codes: ['edit_window_closed'],
  },

  {
    kind: 'blocked',
    round: 'smaller',
    says: `Slack refuses the card’s form. ${UPDATE}`,
    codes: ['invalid_blocks', 'invalid_blocks_format', 'invalid_attachments', 'no_text'],
  },
  {
    kind: 'blocked',
    round: 'smaller',
    says: `Slack finds the card too long. ${UPDATE}`,
    codes: ['msg_blocks_too_long', 'msg_too_long', 'attachment_payload_limit_exceeded', 'view_too_large'],
  },
  {
    kind: 'blocked',
    says: `Slack does not understand what Lockstep asks for. ${UPDATE}`,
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
    says: 'The workspace takes no such files: ask an admin about its rules for uploads.',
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
    says: 'The file is larger than the workspace allows.',
    codes: [
      'file_upload_size_restricted',
      'snippet_too_large',
      'file_share_limit_reached',
      'max_file_sharing_exceeded',
    ],
  },
  {
    kind: 'blocked',
    says: 'The workspace has no room for files any more: delete some, or take a larger plan.',
    codes: ['storage_limit_reached'],
  },
  {
    kind: 'gone',
    says: 'The file was deleted in Slack before it was shown.',
    codes: ['file_not_found', 'file_deleted', 'file_is_deleted', 'missing_file_data'],
  },

  {
    kind: 'blocked',
    says: 'Slack has no user group with that id: correct slack:group:… in clusters.yaml.',
    codes: ['no_such_subteam'],
  },
  {
    kind: 'blocked',
    says: 'User groups need a paid plan of Slack: name people (slack:U…) in clusters.yaml.',
    codes: ['plan_upgrade_required'],
  },
  { kind: 'blocked', says: 'The page of the app is off: "App Home", turn on the Home Tab.', codes: ['not_enabled'] },
  {
    kind: 'gone',
    says: 'The form came too late: Slack opens it only within 3 s.',
    codes: ['expired_trigger_id', 'exchanged_trigger_id', 'invalid_trigger_id'],
  },
];

export const REFUSALS: ReadonlyMap<string, Refusal<WayRound>> = tableOf(ROWS);
