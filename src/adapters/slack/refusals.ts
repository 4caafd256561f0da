/**
 * What Slack refuses, by its own words → what becomes of the message, what to do, and which other way there is. Data alone. The codes
 * are those of the "Errors" tables of the methods that Lockstep calls, https://docs.slack.dev/reference/methods (August 2026). A code
 * that does not stand here is never final.
 */
import { tableOf, type Refusal, type Row } from '../chat-common/refusals.ts';
import { SLACK_REFUSALS } from '../../messages/slack/refusals.ts';

/**
 * `answer`: the bot may not write there, the command itself can still be answered. `channel`: only the thread takes nothing.
 * `smaller`: the form of the card is refused.
 */
export type WayRound = 'answer' | 'channel' | 'smaller';

const ROWS: readonly Row<string, WayRound, string>[] = [
  {
    kind: 'retry',
    says: SLACK_REFUSALS.pause,
    codes: ['ratelimited', 'rate_limited', 'message_limit_exceeded'],
  },
  {
    kind: 'retry',
    says: SLACK_REFUSALS.notThisTime,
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
    says: SLACK_REFUSALS.moving,
    codes: ['team_added_to_org', 'org_login_required', 'external_channel_migrating'],
  },

  {
    kind: 'blocked',
    says: SLACK_REFUSALS.badToken,
    codes: ['invalid_auth', 'not_authed', 'token_expired'],
  },
  {
    kind: 'blocked',
    says: SLACK_REFUSALS.revoked,
    codes: ['token_revoked', 'account_inactive'],
  },
  {
    kind: 'blocked',
    says: SLACK_REFUSALS.otherToken,
    codes: ['not_allowed_token_type', 'is_bot', 'metadata_must_be_sent_from_app'],
  },
  {
    kind: 'blocked',
    says: SLACK_REFUSALS.noScope,
    codes: ['missing_scope', 'no_permission', 'access_denied'],
  },
  {
    kind: 'blocked',
    says: SLACK_REFUSALS.addressRefused,
    codes: ['accesslimited'],
  },
  {
    kind: 'blocked',
    says: SLACK_REFUSALS.notApproved,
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
    says: SLACK_REFUSALS.twoFactor,
    codes: ['two_factor_setup_required'],
  },

  {
    kind: 'blocked',
    round: 'answer',
    says: SLACK_REFUSALS.noChannel,
    codes: ['channel_not_found', 'invalid_channel', 'channel_is_limited_access'],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: SLACK_REFUSALS.notInChannel,
    codes: ['not_in_channel'],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: SLACK_REFUSALS.archived,
    codes: ['is_archived', 'is_inactive'],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: SLACK_REFUSALS.restricted,
    codes: ['restricted_action', 'ekm_access_denied'],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: SLACK_REFUSALS.readOnly,
    codes: ['restricted_action_read_only_channel'],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: SLACK_REFUSALS.repliesOnly,
    codes: ['restricted_action_thread_only_channel'],
  },
  {
    kind: 'blocked',
    round: 'answer',
    says: SLACK_REFUSALS.personAbsent,
    codes: ['user_not_in_channel'],
  },
  {
    kind: 'blocked',
    says: SLACK_REFUSALS.messagesTabOff,
    codes: ['messages_tab_disabled'],
  },
  {
    kind: 'blocked',
    says: SLACK_REFUSALS.personHidden,
    codes: ['user_not_found', 'user_disabled', 'user_not_visible', 'invalid_user_combination'],
  },
  {
    kind: 'blocked',
    round: 'channel',
    says: SLACK_REFUSALS.noThreads,
    codes: ['restricted_action_non_threadable_channel'],
  },
  {
    kind: 'blocked',
    round: 'channel',
    says: SLACK_REFUSALS.threadLocked,
    codes: ['restricted_action_thread_locked'],
  },
  {
    kind: 'gone',
    round: 'channel',
    says: SLACK_REFUSALS.rootDeleted,
    codes: ['thread_not_found', 'invalid_thread_ts'],
  },
  { kind: 'gone', round: 'channel', says: SLACK_REFUSALS.noReplies, codes: ['cannot_reply_to_message'] },

  { kind: 'gone', round: 'channel', says: SLACK_REFUSALS.deleted, codes: ['message_not_found'] },
  {
    kind: 'gone',
    says: SLACK_REFUSALS.notOurs,
    codes: ['cant_update_message', 'block_mismatch'],
  },
  {
    kind: 'gone',
    says: SLACK_REFUSALS.tooOldToEdit,
    codes: ['edit_window_closed'],
  },

  {
    kind: 'blocked',
    round: 'smaller',
    says: SLACK_REFUSALS.badForm,
    codes: ['invalid_blocks', 'invalid_blocks_format', 'invalid_attachments', 'no_text'],
  },
  {
    kind: 'blocked',
    round: 'smaller',
    says: SLACK_REFUSALS.tooLong,
    codes: ['msg_blocks_too_long', 'msg_too_long', 'attachment_payload_limit_exceeded', 'view_too_large'],
  },
  {
    kind: 'blocked',
    says: SLACK_REFUSALS.notUnderstood,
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
    says: SLACK_REFUSALS.filesRefused,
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
    says: SLACK_REFUSALS.fileTooLarge,
    codes: [
      'file_upload_size_restricted',
      'snippet_too_large',
      'file_share_limit_reached',
      'max_file_sharing_exceeded',
    ],
  },
  {
    kind: 'blocked',
    says: SLACK_REFUSALS.noRoom,
    codes: ['storage_limit_reached'],
  },
  {
    kind: 'gone',
    says: SLACK_REFUSALS.fileDeleted,
    codes: ['file_not_found', 'file_deleted', 'file_is_deleted', 'missing_file_data'],
  },

  {
    kind: 'blocked',
    says: SLACK_REFUSALS.noGroup,
    codes: ['no_such_subteam'],
  },
  {
    kind: 'blocked',
    says: SLACK_REFUSALS.paidPlan,
    codes: ['plan_upgrade_required'],
  },
  { kind: 'blocked', says: SLACK_REFUSALS.homeTabOff, codes: ['not_enabled'] },
  {
    kind: 'gone',
    says: SLACK_REFUSALS.formTooLate,
    codes: ['expired_trigger_id', 'exchanged_trigger_id', 'invalid_trigger_id'],
  },
];

export const REFUSALS: ReadonlyMap<string, Refusal<WayRound, string>> = tableOf(ROWS);
