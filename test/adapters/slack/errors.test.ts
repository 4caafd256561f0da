/** Tests how errors from Slack are mapped to delivery outcomes. */
import { webApi } from '@slack/bolt';
import { expect, test } from 'vitest';
import { toDeliveryFailure } from '../../../src/adapters/slack/errors.ts';
import { SLACK_CODES } from '../../support/slack/codes.ts';

const platformError = (error: string, extra: object = {}): unknown =>
  new webApi.WebAPIPlatformError({ ok: false, error, ...extra });

test.each([
  ['blocked', 'channel_not_found', /invite/],
  ['blocked', 'not_in_channel', /\/invite/],
  ['blocked', 'is_archived', /Unarchive/],
  ['blocked', 'is_inactive', /Unarchive/],
  ['blocked', 'restricted_action', /admin/],
  ['blocked', 'restricted_action_read_only_channel', /Posting permissions/],
  ['blocked', 'restricted_action_thread_only_channel', /only thread replies/],
  ['blocked', 'restricted_action_non_threadable_channel', /not allow thread replies/],
  ['blocked', 'restricted_action_thread_locked', /locked/],
  ['blocked', 'invalid_auth', /SLACK_BOT_TOKEN/],
  ['gone', 'message_not_found', /deleted/],
  ['retry', 'update_failed', /will retry/],
  ['retry', 'external_channel_migrating', /migrating/],
  ['retry', 'internal_error', /will retry/],
  ['retry', 'ratelimited', /will retry/],
  ['retry', 'some_new_code', /some_new_code.*will retry/],
])('returns %s for %s, with a reason', (kind, code, reason) => {
  expect(toDeliveryFailure(platformError(code))).toMatchObject({ kind, reason: expect.stringMatching(reason) });
});

test('treats only deleted, expired or unchangeable targets as permanent failures, and has a message for every documented error code', () => {
  const codes = [...new Set(Object.values(SLACK_CODES).flat())];
  const failures = codes.map((code) => [code, toDeliveryFailure(platformError(code))] as const);
  const permanent = failures.filter(([, { kind }]) => kind === 'gone').map(([code]) => code);
  expect(permanent.toSorted()).toEqual([
    'block_mismatch',
    'cannot_reply_to_message',
    'cant_update_message',
    'edit_window_closed',
    'exchanged_trigger_id',
    'expired_trigger_id',
    'file_deleted',
    'file_is_deleted',
    'file_not_found',
    'invalid_trigger_id',
    'message_not_found',
    'missing_file_data',
  ]);
  for (const [code, { reason }] of failures) expect(reason, code).toMatch(/^[A-Z][^{}]{15,}/);
});

test('names a missing scope and where to add it', () => {
  const { kind, reason } = toDeliveryFailure(
    platformError('missing_scope', { needed: 'files:write', provided: 'commands' }),
  );
  expect(kind).toBe('blocked');
  expect(reason).toMatch(/the scope files:write\..*"OAuth & Permissions"/);
});

test('waits as long as a rate limit specifies, but at least one second', () => {
  expect(toDeliveryFailure(new webApi.WebAPIRateLimitedError(30))).toMatchObject({ kind: 'retry', afterMs: 30_000 });
  expect(toDeliveryFailure(new webApi.WebAPIRateLimitedError(0))).toMatchObject({ kind: 'retry', afterMs: 1_000 });
});

test.each([503, 403, 404, 407, 408])('retries after HTTP status %i', (status) => {
  const { kind, reason } = toDeliveryFailure(new webApi.WebAPIHTTPError(status, 'no', {}));
  expect(kind).toBe('retry');
  expect(reason).toContain(status < 500 ? 'A proxy' : '503');
});

test('retries and suggests a proxy as the cause when the response is an HTML page', () => {
  const failure = toDeliveryFailure(platformError('<!doctype html><title>Sign in</title>'));
  expect(failure).toMatchObject({ kind: 'retry', reason: expect.stringMatching(/not come from Slack.*proxy/) });
});

test('reports the innermost cause when Slack is unreachable', () => {
  const cause = Object.assign(new Error('connect'), { code: 'ECONNREFUSED' });
  const error = new webApi.WebAPIRequestError(new Error('fetch failed', { cause }));
  expect(toDeliveryFailure(error)).toMatchObject({ kind: 'retry', reason: 'Cannot reach Slack: ECONNREFUSED.' });
});

test('escapes control characters in an error from Slack', () => {
  expect(toDeliveryFailure(platformError('\u001b[31m\u202e')).reason).toMatch(/Response: ␛\[31m<U\+202E>$/);
});
