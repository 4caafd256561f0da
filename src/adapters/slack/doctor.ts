/**
 * `doctor` for Slack: token, scopes, socket, channels; each failure with what to click. Never rejects.
 */
import type { DoctorCheck } from '../../app/context/deps.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import type { SlackApi } from './api.ts';
import type { Connection } from './connect.ts';
import { codeOf, failureOf } from './errors.ts';
import { recordOf, type Json } from './json.ts';
import { readGroup } from './people.ts';
import { SCOPES } from './registration.ts';
import { slackClockWords, addScopeWords, SLACK_DOCTOR } from '../../messages/slack/doctor.ts';

export interface CheckOptions {
  readonly api: Pick<SlackApi, 'call' | 'clockOffsetMs'>;
  readonly clusters: readonly ClusterConfig[];
  readonly connection: Pick<Connection, 'openSocket' | 'isUp' | 'trouble' | 'others'>;
  /** User groups that are named in roles. */
  readonly groups: readonly string[];
}

const TARGET = 'slack';

export async function checkSlack(options: CheckOptions): Promise<readonly DoctorCheck[]> {
  const { api, clusters, groups } = options;
  const [token, inbound] = await Promise.all([checkToken(options), checkInbound(options)]);
  if (token.scopes === null) return [...token.checks, inbound];
  const [channels, members] = await Promise.all([
    Promise.all(channelsOf(clusters).map((channel) => checkChannel(api, channel))),
    Promise.all(groups.map((group) => checkGroup(api, group))),
  ]);
  const scopes = checkScopes(token.scopes, groups.length > 0);
  return [...token.checks, inbound, ...checkClock(options), ...scopes, ...channels, ...members];
}

/** Slack's requests carry its time, and the SDK refuses those that look older than 5 min (`verifySlackRequest`). */
const CLOCK_FAIL_MS = 4 * 60_000;
const CLOCK_WARN_MS = 30_000;

function checkClock({ api, connection }: CheckOptions): readonly DoctorCheck[] {
  const ahead = api.clockOffsetMs();
  if (ahead === null) return [];
  const isHeard = connection.openSocket !== null || ahead < CLOCK_FAIL_MS;
  if (isHeard && Math.abs(ahead) < CLOCK_WARN_MS)
    return [{ id: 'slack-clock', target: TARGET, state: 'ok', next: null }];
  const next = slackClockWords(ahead, isHeard);
  return [{ id: 'slack-clock', target: TARGET, state: isHeard ? 'warn' : 'fail', next }];
}

/** A right that is given to a group which is empty, or can't be read, is given to nobody. */
async function checkGroup(api: Pick<SlackApi, 'call'>, group: string): Promise<DoctorCheck> {
  const id = 'slack-group';
  try {
    const { size } = await readGroup(api, group);
    if (size > 0)
      return { id, target: `${group}, ${size} ${size === 1 ? 'member' : 'members'}`, state: 'ok', next: null };
    const next = SLACK_DOCTOR.emptyGroup();
    return { id, target: group, state: 'fail', next };
  } catch (error) {
    const failure = failureOf(error);
    const next = SLACK_DOCTOR.unreadGroup(failure.reason);
    return { id, target: group, state: failure.kind === 'retry' ? 'warn' : 'fail', next };
  }
}

interface TokenCheck {
  readonly checks: readonly DoctorCheck[];
  /** Null when the token did not work. */
  readonly scopes: readonly string[] | null;
}

/** The scopes of a token stand in the header `x-oauth-scopes` of every answer; the client hands them over with the metadata. */
async function checkToken({ api }: CheckOptions): Promise<TokenCheck> {
  try {
    const answer = await api.call('auth.test', {});
    return { checks: [{ id: 'slack-token', target: TARGET, state: 'ok', next: null }], scopes: scopesOf(answer) };
  } catch (error) {
    const next = failureOf(error).reason;
    return { checks: [{ id: 'slack-token', target: TARGET, state: 'fail', next }], scopes: null };
  }
}

function scopesOf(answer: Json): readonly string[] {
  const { scopes } = recordOf(answer, 'response_metadata');
  return Array.isArray(scopes) ? scopes.filter((scope) => typeof scope === 'string') : [];
}

function checkScopes(granted: readonly string[], hasGroups: boolean): readonly DoctorCheck[] {
  if (granted.length === 0) {
    const next = SLACK_DOCTOR.scopesUnknown();
    return [{ id: 'slack-scopes', target: TARGET, state: 'warn', next }];
  }
  const isMissing = (name: string): boolean => !granted.includes(name) && (name !== 'usergroups:read' || hasGroups);
  const wanted = SCOPES.filter(({ name, isExtra }) => isExtra !== true || granted.includes(name));
  const last = wanted.findLast(({ name }) => isMissing(name))?.name;
  return wanted.map(({ name, without }): DoctorCheck => {
    const id = `slack-scope-${name}`;
    if (!isMissing(name)) return { id, target: TARGET, state: 'ok', next: null };
    const next = addScopeWords(name, without, name === last);
    return { id, target: TARGET, state: without === null || (isGroups(name) && hasGroups) ? 'fail' : 'warn', next };
  });
}

function isGroups(name: string): boolean {
  return name === 'usergroups:read';
}

async function checkInbound({ connection }: CheckOptions): Promise<DoctorCheck> {
  const { openSocket } = connection;
  if (openSocket === null) {
    if (connection.isUp()) return { id: 'slack-http', target: TARGET, state: 'ok', next: null };
    const next = SLACK_DOCTOR.notListening();
    return { id: 'slack-http', target: TARGET, state: 'warn', next };
  }
  const trouble = connection.trouble();
  if (trouble !== null) return { id: 'slack-socket', target: TARGET, state: 'fail', next: trouble };
  try {
    await openSocket();
    if (connection.others() === 0) return { id: 'slack-socket', target: TARGET, state: 'ok', next: null };
    const next = SLACK_DOCTOR.sharedApp();
    return { id: 'slack-socket', target: TARGET, state: 'warn', next };
  } catch (error) {
    const next = isAppToken(codeOf(error)) ? SLACK_DOCTOR.badAppToken() : failureOf(error).reason;
    return { id: 'slack-socket', target: TARGET, state: 'fail', next };
  }
}

/** What Slack says of an app-level token that will not do. */
function isAppToken(code: string | null): boolean {
  return ['invalid_auth', 'not_allowed_token_type', 'missing_scope', 'not_authed', 'forbidden_team'].includes(
    code ?? '',
  );
}

interface Channel {
  readonly id: string;
  readonly cluster: string;
}

function channelsOf(clusters: readonly ClusterConfig[]): readonly Channel[] {
  return clusters.flatMap(({ name, channels }) =>
    channels.slack === null ? [] : [{ id: channels.slack, cluster: name }],
  );
}

/** Takes `channels:read` or, for a private channel, `groups:read`; without it the check says how to look by hand. */
async function checkChannel(api: Pick<SlackApi, 'call'>, { id, cluster }: Channel): Promise<DoctorCheck> {
  const check = (state: DoctorCheck['state'], next: string | null): DoctorCheck => ({
    id: 'slack-channel',
    target: `${cluster}/${id}`,
    state,
    next,
  });
  try {
    const channel = recordOf(await api.call('conversations.info', { channel: id }), 'channel');
    if (channel['is_archived'] === true) return check('fail', SLACK_DOCTOR.archived());
    if (channel['is_member'] === true) return check('ok', null);
    return check('fail', SLACK_DOCTOR.notInChannel());
  } catch (error) {
    if (codeOf(error) === 'missing_scope') {
      const next = SLACK_DOCTOR.channelUnread();
      return check('warn', next);
    }
    return check('fail', failureOf(error).reason);
  }
}
