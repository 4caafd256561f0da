/** `doctor` for Slack: what is missing, and what to click. */
import { afterEach, expect, test } from 'vitest';
import { SCOPES } from '../../../src/adapters/slack/registration.ts';
import type { ClusterConfig } from '../../../src/domain/observation/cluster.ts';
import { aCluster } from '../../support/cluster.ts';
import { freePort, startTalk, type TalkOptions } from './support.ts';

const cleanup: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of cleanup.splice(0).toReversed()) await close();
});

async function checks(
  options: TalkOptions,
  before: (server: Awaited<ReturnType<typeof startTalk>>['server']) => void = () => undefined,
) {
  const talk = await startTalk(cleanup, options);
  talk.server.addGroup('S1', 'oncall', ['U1', 'U2']);
  before(talk.server);
  const all = await talk.chat.check();
  return all;
}

const PROD: ClusterConfig = {
  ...aCluster({ roles: { approvers: ['slack:group:S1'] } }),
  channels: { slack: 'C1', discord: null },
};

test('a complete app is in order', async () => {
  const all = await checks({ clusters: [PROD] });
  expect(all.filter(({ state }) => state !== 'ok')).toEqual([]);
  expect(all.map(({ id }) => id)).toContain('slack-socket');
  expect(all.map(({ id }) => id)).toContain('slack-channel');
});

test('a missing scope is named with what to click and what it costs', async () => {
  const all = await checks({ clusters: [PROD], server: { scopes: ['commands', 'chat:write', 'channels:read'] } });
  const groups = all.find(({ id }) => id === 'slack-scope-usergroups:read');
  expect(groups).toMatchObject({ state: 'fail', next: expect.stringContaining('add usergroups:read') });
  expect(all.find(({ id }) => id === 'slack-scope-files:write')?.state).toBe('warn');
});

test('a channel without the bot says how to invite it', async () => {
  const all = await checks({ clusters: [PROD] }, (server) => server.removeBot('C1'));
  expect(all.find(({ id }) => id === 'slack-channel')).toMatchObject({
    state: 'fail',
    next: expect.stringContaining('/invite @lockstep'),
  });
});

test('without the scopes that look at channels, it is said what was not looked at', async () => {
  const scopes = SCOPES.map(({ name }) => name).filter((name) => name !== 'channels:read' && name !== 'groups:read');
  const all = await checks({ clusters: [PROD], server: { scopes } });
  const wrong = all.filter(({ state }) => state !== 'ok').map(({ id, state }) => `${id} ${state}`);
  expect(wrong).toEqual(['slack-scope-channels:read warn', 'slack-scope-groups:read warn', 'slack-channel warn']);
});

test('with exactly the scopes of the manifest everything is looked at', async () => {
  const all = await checks({ clusters: [PROD], server: { scopes: SCOPES.map(({ name }) => name) } });
  expect(all.filter(({ state }) => state !== 'ok')).toEqual([]);
});

test('a revoked token fails first and names the place of a new one', async () => {
  const all = await checks({ clusters: [PROD] }, (server) => server.revokeToken());
  expect(all[0]).toMatchObject({ id: 'slack-token', state: 'fail', next: expect.stringContaining('SLACK_BOT_TOKEN') });
});

test('a group that has rights is asked for, and says how many people have them', async () => {
  const all = await checks({ clusters: [PROD] });
  expect(all.find(({ id }) => id === 'slack-group')).toMatchObject({ state: 'ok', target: 'S1, 2 members' });
});

test.each([
  ['a misspelled id', (server) => server.world.groups.clear(), /no user group with that id/],
  ['an empty group', (server) => server.addGroup('S1', 'oncall', []), /has no members/],
  [
    'a free workspace',
    (server) => server.fail('usergroups.users.list', { kind: 'error', error: 'plan_upgrade_required' }, 100),
    /paid plan/,
  ],
])('%s in a role is a failure: nobody could approve', async (_, before, words) => {
  const all = await checks({ clusters: [PROD] }, before);
  expect(all.find(({ id }) => id === 'slack-group')).toMatchObject({
    state: 'fail',
    next: expect.stringMatching(words),
  });
});

test.each([
  ['socket', 0, 'ok'],
  ['socket', 6 * 60_000, 'warn'],
  ['socket', -20 * 60_000, 'warn'],
  ['http', 6 * 60_000, 'fail'],
  ['http', -20 * 60_000, 'warn'],
])('by %s, with a clock that is %i ms ahead, the clock is: %s', async (mode, ahead, state) => {
  const port = mode === 'http' ? await freePort() : 0;
  const all = await checks({ clusters: [PROD], mode, port, ahead });
  const clock = all.find(({ id }) => id === 'slack-clock');
  expect(clock?.state).toBe(state);
  if (state === 'fail') expect(clock?.next).toMatch(/36\d s ahead of Slack’s.*refused.*timedatectl/);
});

test('however many scopes are missing, the app is installed anew once', async () => {
  const all = await checks({ clusters: [PROD], server: { scopes: ['commands'] } });
  const missing = all.filter(({ id, state }) => id.startsWith('slack-scope-') && state !== 'ok');
  expect(missing).toHaveLength(6);
  expect(missing.filter(({ next }) => next?.includes('Reinstall'))).toEqual(missing.slice(-1));
});
