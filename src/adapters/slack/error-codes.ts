/**
 * Maps Slack's error codes to a delivery outcome, an explanation and an optional fallback. The codes come from the
 * "Errors" tables of the methods that Lockstep calls, https://docs.slack.dev/reference/methods (August 2026). An
 * unlisted code is retried.
 */
import { buildErrorTable, type ErrorRule, type ErrorRow } from '../chat-common/error-table.ts';
import { SLACK_API_ERRORS } from '../../messages/slack/api-errors.ts';

/**
 * Fallback for a rejected message. `answer`: the bot cannot post in the channel, so reply to the user's command.
 * `channel`: only the thread is unusable, so post in its channel. `smaller`: the blocks were rejected, so retry with
 * less content.
 */
export type FallbackKind = 'answer' | 'channel' | 'smaller';

const ERROR_ROWS: readonly ErrorRow<string, FallbackKind, string>[] = [
  {
    kind: 'retry',
    formatReason: SLACK_API_ERRORS.rateLimited,
    codes: ['ratelimited', 'rate_limited', 'message_limit_exceeded'],
  },
  {
    kind: 'retry',
    formatReason: SLACK_API_ERRORS.temporaryError,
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
    formatReason: SLACK_API_ERRORS.migrating,
    codes: ['team_added_to_org', 'org_login_required', 'external_channel_migrating'],
  },

  {
    kind: 'blocked',
    formatReason: SLACK_API_ERRORS.badToken,
    codes: ['invalid_auth', 'not_authed', 'token_expired'],
  },
  {
    kind: 'blocked',
    formatReason: SLACK_API_ERRORS.revoked,
    codes: ['token_revoked', 'account_inactive'],
  },
  {
    kind: 'blocked',
    formatReason: SLACK_API_ERRORS.wrongTokenType,
    codes: ['not_allowed_token_type', 'is_bot', 'metadata_must_be_sent_from_app'],
  },
  {
    kind: 'blocked',
    formatReason: SLACK_API_ERRORS.noScope,
    codes: ['missing_scope', 'no_permission', 'access_denied'],
  },
  {
    kind: 'blocked',
    formatReason: SLACK_API_ERRORS.addressRefused,
    codes: ['accesslimited'],
  },
  {
    kind: 'blocked',
    formatReason: SLACK_API_ERRORS.notApproved,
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
    formatReason: SLACK_API_ERRORS.twoFactor,
    codes: ['two_factor_setup_required'],
  },

  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: SLACK_API_ERRORS.noChannel,
    codes: ['channel_not_found', 'invalid_channel', 'channel_is_limited_access'],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: SLACK_API_ERRORS.notInChannel,
    codes: ['not_in_channel'],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: SLACK_API_ERRORS.archived,
    codes: ['is_archived', 'is_inactive'],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: SLACK_API_ERRORS.restricted,
    codes: ['restricted_action', 'ekm_access_denied'],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: SLACK_API_ERRORS.readOnly,
    codes: ['restricted_action_read_only_channel'],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: SLACK_API_ERRORS.repliesOnly,
    codes: ['restricted_action_thread_only_channel'],
  },
  {
    kind: 'blocked',
    fallback: 'answer',
    formatReason: SLACK_API_ERRORS.userNotInChannel,
    codes: ['user_not_in_channel'],
  },
  {
    kind: 'blocked',
    formatReason: SLACK_API_ERRORS.messagesTabOff,
    codes: ['messages_tab_disabled'],
  },
  {
    kind: 'blocked',
    formatReason: SLACK_API_ERRORS.userUnavailable,
    codes: ['user_not_found', 'user_disabled', 'user_not_visible', 'invalid_user_combination'],
  },
  {
    kind: 'blocked',
    fallback: 'channel',
    formatReason: SLACK_API_ERRORS.noThreads,
    codes: ['restricted_action_non_threadable_channel'],
  },
  {
    kind: 'blocked',
    fallback: 'channel',
    formatReason: SLACK_API_ERRORS.threadLocked,
    codes: ['restricted_action_thread_locked'],
  },
  {
    kind: 'gone',
    fallback: 'channel',
    formatReason: SLACK_API_ERRORS.parentDeleted,
    codes: ['thread_not_found', 'invalid_thread_ts'],
  },
  { kind: 'gone', fallback: 'channel', formatReason: SLACK_API_ERRORS.noReplies, codes: ['cannot_reply_to_message'] },

  { kind: 'gone', fallback: 'channel', formatReason: SLACK_API_ERRORS.deleted, codes: ['message_not_found'] },
  {
    kind: 'gone',
    formatReason: SLACK_API_ERRORS.notEditable,
    codes: ['cant_update_message', 'block_mismatch'],
  },
  {
    kind: 'gone',
    formatReason: SLACK_API_ERRORS.tooOldToEdit,
    codes: ['edit_window_closed'],
  },

  {
    kind: 'blocked',
    fallback: 'smaller',
    formatReason: SLACK_API_ERRORS.invalidFormat,
    codes: ['invalid_blocks', 'invalid_blocks_format', 'invalid_attachments', 'no_text'],
  },
  {
    kind: 'blocked',
    fallback: 'smaller',
    formatReason: SLACK_API_ERRORS.tooLong,
    codes: ['msg_blocks_too_long', 'msg_too_long', 'attachment_payload_limit_exceeded', 'view_too_large'],
  },
  {
    kind: 'blocked',
    formatReason: SLACK_API_ERRORS.invalidRequest,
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
    formatReason: SLACK_API_ERRORS.filesRefused,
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
    formatReason: SLACK_API_ERRORS.fileTooLarge,
    codes: [
      'file_upload_size_restricted',
      'snippet_too_large',
      'file_share_limit_reached',
      'max_file_sharing_exceeded',
    ],
  },
  {
    kind: 'blocked',
    formatReason: SLACK_API_ERRORS.storageFull,
    codes: ['storage_limit_reached'],
  },
  {
    kind: 'gone',
    formatReason: SLACK_API_ERRORS.fileDeleted,
    codes: ['file_not_found', 'file_deleted', 'file_is_deleted', 'missing_file_data'],
  },

  {
    kind: 'blocked',
    formatReason: SLACK_API_ERRORS.noGroup,
    codes: ['no_such_subteam'],
  },
  {
    kind: 'blocked',
    formatReason: SLACK_API_ERRORS.paidPlan,
    codes: ['plan_upgrade_required'],
  },
  { kind: 'blocked', formatReason: SLACK_API_ERRORS.homeTabOff, codes: ['not_enabled'] },
  {
    kind: 'gone',
    formatReason: SLACK_API_ERRORS.dialogExpired,
    codes: ['expired_trigger_id', 'exchanged_trigger_id', 'invalid_trigger_id'],
  },
];

export const ERROR_RULES: ReadonlyMap<string, ErrorRule<FallbackKind, string>> = buildErrorTable(ERROR_ROWS);
