/** Tests the `doctor` checks for Slack, which report what is missing and how to fix it. */
import { afterEach, expect, test } from 'vitest';
import { SCOPES } from '../../../src/adapters/slack/registration.ts';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { freePort, startSlackFixture, type SlackFixtureOptions } from './support.ts';

const cleanup: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of cleanup.splice(0).toReversed()) await close();
});

async function runChecks(
  options: SlackFixtureOptions,
  prepare: (server: Awaited<ReturnType<typeof startSlackFixture>>['server']) => void = () => undefined,
) {
  const fixture = await startSlackFixture(cleanup, options);
  fixture.server.addGroup('S1', 'oncall', ['U1', 'U2']);
  prepare(fixture.server);
  const results = await fixture.chat.check();
  return results;
}

const PROD: ClusterConfig = {
  ...aCluster({ roles: { approvers: ['slack:group:S1'] } }),
  channels: { slack: 'C1', discord: null },
};

test('passes every check for a fully configured app', async () => {
  const results = await runChecks({ clusters: [PROD] });
  expect(results.filter(({ state }) => state !== 'ok')).toEqual([]);
  expect(results.map(({ id }) => id)).toContain('slack-socket');
  expect(results.map(({ id }) => id)).toContain('slack-channel');
});

test('explains how to add a missing scope, and only warns if the scope is optional', async () => {
  const results = await runChecks({
    clusters: [PROD],
    server: { scopes: ['commands', 'chat:write', 'channels:read'] },
  });
  const groups = results.find(({ id }) => id === 'slack-scope-usergroups:read');
  expect(groups).toMatchObject({ state: 'fail', next: expect.stringContaining('add usergroups:read') });
  expect(results.find(({ id }) => id === 'slack-scope-files:write')?.state).toBe('warn');
});

test('explains how to invite the bot to a channel that it is not in', async () => {
  const results = await runChecks({ clusters: [PROD] }, (server) => server.removeBot('C1'));
  expect(results.find(({ id }) => id === 'slack-channel')).toMatchObject({
    state: 'fail',
    next: expect.stringContaining('/invite @lockstep'),
  });
});

test('warns that a channel was not checked when the scopes to read channels are missing', async () => {
  const scopes = SCOPES.map(({ name }) => name).filter((name) => name !== 'channels:read' && name !== 'groups:read');
  const results = await runChecks({ clusters: [PROD], server: { scopes } });
  const failing = results.filter(({ state }) => state !== 'ok').map(({ id, state }) => `${id} ${state}`);
  expect(failing).toEqual(['slack-scope-channels:read warn', 'slack-scope-groups:read warn', 'slack-channel warn']);
});

test('passes every check with exactly the scopes of the manifest', async () => {
  const results = await runChecks({ clusters: [PROD], server: { scopes: SCOPES.map(({ name }) => name) } });
  expect(results.filter(({ state }) => state !== 'ok')).toEqual([]);
});

test('reports a revoked token first and names the variable to update', async () => {
  const results = await runChecks({ clusters: [PROD] }, (server) => server.revokeToken());
  expect(results[0]).toMatchObject({
    id: 'slack-token',
    state: 'fail',
    next: expect.stringContaining('SLACK_BOT_TOKEN'),
  });
});

test('looks up a user group that has a role and reports its member count', async () => {
  const results = await runChecks({ clusters: [PROD] });
  expect(results.find(({ id }) => id === 'slack-group')).toMatchObject({ state: 'ok', target: 'S1, 2 members' });
});

test.each([
  ['a misspelled id', (server) => server.world.groups.clear(), /no user group with that ID/],
  ['an empty group', (server) => server.addGroup('S1', 'oncall', []), /is empty/],
  [
    'a free workspace',
    (server) => server.fail('usergroups.users.list', { kind: 'error', error: 'plan_upgrade_required' }, 100),
    /paid Slack plan/,
  ],
])('fails the user group check for %s, because no one could approve', async (_, prepare, pattern) => {
  const results = await runChecks({ clusters: [PROD] }, prepare);
  expect(results.find(({ id }) => id === 'slack-group')).toMatchObject({
    state: 'fail',
    next: expect.stringMatching(pattern),
  });
});

test('fails for an empty group that only notify names, because an alert would mention no one', async () => {
  const clusters = [{ ...PROD, notify: ['slack:group:S2'] }];
  const results = await runChecks({ clusters }, (server) => server.addGroup('S2', 'night', []));
  expect(results.filter(({ state }) => state !== 'ok')).toMatchObject([{ id: 'slack-group', target: 'S2' }]);
});

test.each([
  ['socket', 0, 'ok'],
  ['socket', 6 * 60_000, 'warn'],
  ['socket', -20 * 60_000, 'warn'],
  ['http', 6 * 60_000, 'fail'],
  ['http', -20 * 60_000, 'warn'],
])('in %s mode, rates a clock that is %i ms ahead as %s', async (mode, ahead, state) => {
  const port = mode === 'http' ? await freePort() : 0;
  const results = await runChecks({ clusters: [PROD], mode, port, ahead });
  const clock = results.find(({ id }) => id === 'slack-clock');
  expect(clock?.state).toBe(state);
  if (state === 'fail') expect(clock?.next).toMatch(/6 min(?: \d s)? ahead of Slack's.*rejected.*timedatectl/);
});

test('asks to reinstall the app only once when several scopes are missing', async () => {
  const results = await runChecks({ clusters: [PROD], server: { scopes: ['commands'] } });
  const missing = results.filter(({ id, state }) => id.startsWith('slack-scope-') && state !== 'ok');
  expect(missing).toHaveLength(6);
  expect(missing.filter(({ next }) => next?.includes('Reinstall'))).toEqual(missing.slice(-1));
});
