/**
 * `doctor` checks for Slack: the token, scopes, connection, clock, channels and user groups. Each failed check explains
 * how to fix the problem. Never rejects.
 */
import type { DoctorCheck } from '../../app/context/deps.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import { checkChannels } from '../chat-common/check-channels.ts';
import type { SlackApi } from './api.ts';
import type { Connection } from './connect.ts';
import { getErrorCode, toDeliveryFailure } from './errors.ts';
import { getRecord, type Json } from './json.ts';
import { formatAddScopeHint, formatSlackClockSkewHint } from './messages.ts';
import { fetchGroupMembers } from './people.ts';
import { SCOPES } from './registration.ts';

export interface CheckOptions {
  readonly api: Pick<SlackApi, 'call' | 'clockOffsetMs'>;
  readonly clusters: readonly ClusterConfig[];
  readonly connection: Pick<Connection, 'openSocket' | 'isUp' | 'failureReason' | 'otherConnections'>;
  /** IDs of the user groups that the configured roles and `notify` refer to. */
  readonly groups: readonly string[];
}

const TARGET = 'slack';

export async function checkSlack(options: CheckOptions): Promise<readonly DoctorCheck[]> {
  const { api, clusters, groups } = options;
  const [token, inbound] = await Promise.all([checkToken(options), checkInbound(options)]);
  if (token.scopes === null) return [token.check, inbound];
  const [channels, members] = await Promise.all([
    checkChannels(listChannels(clusters), (channel) => checkChannel(api, channel)),
    Promise.all(groups.map((group) => checkGroup(api, group))),
  ]);
  const scopes = checkScopes(token.scopes, groups.length > 0);
  return [token.check, inbound, ...checkClock(options), ...scopes, ...channels, ...members];
}

/**
 * Clock offset at which the check fails in HTTP mode. The SDK rejects requests whose timestamp appears older than 5 min
 * (`verifySlackRequest`).
 */
const CLOCK_FAIL_MS = 4 * 60_000;
const CLOCK_WARN_MS = 30_000;

function checkClock({ api, connection }: CheckOptions): readonly DoctorCheck[] {
  const offsetMs = api.clockOffsetMs();
  if (offsetMs === null) return [];
  const acceptsRequests = connection.openSocket !== null || offsetMs < CLOCK_FAIL_MS;
  if (acceptsRequests && Math.abs(offsetMs) < CLOCK_WARN_MS)
    return [{ id: 'slack-clock', target: TARGET, state: 'ok', next: null }];
  const next = formatSlackClockSkewHint(offsetMs, acceptsRequests);
  return [{ id: 'slack-clock', target: TARGET, state: acceptsRequests ? 'warn' : 'fail', next }];
}

/**
 * Checks that a user group is readable and not empty. Otherwise, a Lockstep role granted to the group applies to no
 * one.
 */
async function checkGroup(api: Pick<SlackApi, 'call'>, group: string): Promise<DoctorCheck> {
  const id = 'slack-group';
  try {
    const { size } = await fetchGroupMembers(api, group);
    if (size > 0)
      return { id, target: `${group}, ${size} ${size === 1 ? 'member' : 'members'}`, state: 'ok', next: null };
    const next = 'The user group is empty, so its roles and mentions apply to no one. Add users to the group in Slack.';
    return { id, target: group, state: 'fail', next };
  } catch (error) {
    const failure = toDeliveryFailure(error);
    const next = `${failure.reason} Until this is fixed, the roles of this group apply to no one.`;
    return { id, target: group, state: failure.kind === 'retry' ? 'warn' : 'fail', next };
  }
}

interface TokenCheck {
  readonly check: DoctorCheck;
  /** Scopes granted to the token, or null if authentication failed. */
  readonly scopes: readonly string[] | null;
}

/**
 * Checks the bot token and reads its scopes. Slack sends them in the `x-oauth-scopes` header, which the SDK exposes as
 * response metadata.
 */
async function checkToken({ api }: CheckOptions): Promise<TokenCheck> {
  try {
    const response = await api.call('auth.test', {});
    return { check: { id: 'slack-token', target: TARGET, state: 'ok', next: null }, scopes: readScopes(response) };
  } catch (error) {
    const next = toDeliveryFailure(error).reason;
    return { check: { id: 'slack-token', target: TARGET, state: 'fail', next }, scopes: null };
  }
}

function readScopes(response: Json): readonly string[] {
  const { scopes } = getRecord(response, 'response_metadata');
  return Array.isArray(scopes) ? scopes.filter((scope) => typeof scope === 'string') : [];
}

function checkScopes(granted: readonly string[], hasGroups: boolean): readonly DoctorCheck[] {
  if (granted.length === 0) {
    const next =
      'Slack did not report the scopes of the token. Compare "OAuth & Permissions" with deploy/slack-manifest.yaml.';
    return [{ id: 'slack-scopes', target: TARGET, state: 'warn', next }];
  }
  const isMissing = (name: string): boolean => !granted.includes(name) && (name !== 'usergroups:read' || hasGroups);
  const expected = SCOPES.filter(({ name, isOptional }) => isOptional !== true || granted.includes(name));
  const lastMissing = expected.findLast(({ name }) => isMissing(name))?.name;
  return expected.map(({ name, without }): DoctorCheck => {
    const id = `slack-scope-${name}`;
    if (!isMissing(name)) return { id, target: TARGET, state: 'ok', next: null };
    const next = formatAddScopeHint(name, without, name === lastMissing);
    return { id, target: TARGET, state: without === null || name === 'usergroups:read' ? 'fail' : 'warn', next };
  });
}

async function checkInbound({ connection }: CheckOptions): Promise<DoctorCheck> {
  const { openSocket } = connection;
  if (openSocket === null) {
    if (connection.isUp()) return { id: 'slack-http', target: TARGET, state: 'ok', next: null };
    const next =
      'Lockstep is not listening on SLACK_PORT. Start Lockstep, or check whether another program is using the port.';
    return { id: 'slack-http', target: TARGET, state: 'warn', next };
  }
  const failureReason = connection.failureReason();
  if (failureReason !== null) return { id: 'slack-socket', target: TARGET, state: 'fail', next: failureReason };
  try {
    await openSocket();
    if (connection.otherConnections() === 0) return { id: 'slack-socket', target: TARGET, state: 'ok', next: null };
    const next =
      'Another program is connected to this Slack app and receives some of its commands. Stop that program, or give each Lockstep installation its own app.';
    return { id: 'slack-socket', target: TARGET, state: 'warn', next };
  } catch (error) {
    const next = isAppTokenError(getErrorCode(error))
      ? 'Under "Basic Information" > "App-Level Tokens", create a token with the scope connections:write. Set it as SLACK_APP_TOKEN and enable "Socket Mode".'
      : toDeliveryFailure(error).reason;
    return { id: 'slack-socket', target: TARGET, state: 'fail', next };
  }
}

/** Whether the error code means that the app-level token is invalid. */
function isAppTokenError(code: string | null): boolean {
  return ['invalid_auth', 'not_allowed_token_type', 'missing_scope', 'not_authed', 'forbidden_team'].includes(
    code ?? '',
  );
}

interface ClusterChannel {
  readonly id: string;
  readonly cluster: string;
}

function listChannels(clusters: readonly ClusterConfig[]): readonly ClusterChannel[] {
  return clusters.flatMap(({ name, channels }) =>
    channels.slack === null ? [] : [{ id: channels.slack, cluster: name }],
  );
}

/**
 * Checks that the bot is a member of the channel. Requires `channels:read`, or `groups:read` for a private channel;
 * without the scope, the check explains how to verify this manually.
 */
async function checkChannel(api: Pick<SlackApi, 'call'>, { id, cluster }: ClusterChannel): Promise<DoctorCheck> {
  const buildCheck = (state: DoctorCheck['state'], next: string | null): DoctorCheck => ({
    id: 'slack-channel',
    target: `${cluster}/${id}`,
    clusters: [cluster],
    state,
    next,
  });
  try {
    const channel = getRecord(await api.call('conversations.info', { channel: id }), 'channel');
    if (channel['is_archived'] === true)
      return buildCheck('fail', 'The channel is archived. Unarchive it or configure another channel.');
    if (channel['is_member'] === true) return buildCheck('ok', null);
    return buildCheck('fail', 'The bot is not in the channel. Type this in the channel: /invite @lockstep');
  } catch (error) {
    if (getErrorCode(error) === 'missing_scope') {
      const next =
        'Not checked because the app lacks permission (channels:read, groups:read). Confirm in Slack that @lockstep is a member of the channel.';
      return buildCheck('warn', next);
    }
    return buildCheck('fail', toDeliveryFailure(error).reason);
  }
}
