/**
 * Tests Slack user groups as roles. Membership is cached for a minute, and a group that cannot be read grants no
 * access.
 */
import { webApi } from '@slack/bolt';
import { expect, test } from 'vitest';
import { createPeople, extractGroupIds } from '../../../src/adapters/slack/people.ts';
import { mayView } from '../../../src/domain/policy/policy.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { createFakeTime } from '../../support/system/fake-clock.ts';
import { createMemoryLog, type LoggedLine } from './support.ts';

const ADA = { id: 'U1', name: 'ada', team: 'T1' };

function setUp(respond: () => Promise<Readonly<Record<string, unknown>>>, groups: readonly string[] = ['S1']) {
  const time = createFakeTime();
  const lines: LoggedLine[] = [];
  const calls: string[] = [];
  const people = createPeople({
    api: {
      call: (method) => {
        calls.push(method);
        return respond();
      },
    },
    clock: time.clock,
    log: createMemoryLog(lines),
    groups,
    workspaceIds: () => ['T1', 'E1'],
  });
  return { time, lines, calls, people };
}

test('shares one group lookup between concurrent requests and caches it for a minute', async () => {
  const { time, calls, people } = setUp(() => Promise.resolve({ ok: true, users: ['U1'] }));
  const users = await Promise.all(Array.from({ length: 20 }, () => people.find(ADA)));
  expect(users.every(({ groups }) => groups.join() === 'slack:group:S1')).toBe(true);
  expect(calls).toEqual(['usergroups.users.list']);
  time.advance(59_000);
  await people.find(ADA);
  expect(calls).toHaveLength(1);
  time.advance(1_000);
  await people.find({ id: 'U2', name: 'ben', team: null });
  expect(calls).toHaveLength(2);
});

test('assigns no groups and logs the reason when the scope is missing', async () => {
  const { lines, people } = setUp(() =>
    Promise.reject(new webApi.WebAPIPlatformError({ ok: false, error: 'missing_scope' })),
  );
  expect((await people.find(ADA)).groups).toEqual([]);
  expect(lines[0]?.message).toContain('cannot read the members');
});

test('reuses a known display name for events that have none', async () => {
  const { people } = setUp(() => Promise.resolve({ users: [] }));
  expect((await people.find({ id: 'U1', name: null, team: null })).displayName).toBe('U1');
  await people.find(ADA);
  expect((await people.find({ id: 'U1', name: null, team: null })).displayName).toBe('ada');
});

test('looks up the name for a user ID once, and suspends lookups for an hour if the scope is missing', async () => {
  const withScope = setUp(() => Promise.resolve({ users: [], user: { id: 'U2', name: 'ben' } }));
  const ben = { id: 'U2', name: null, team: null };
  expect((await withScope.people.find(ben)).displayName).toBe('ben');
  expect(await withScope.people.resolveName('U2')).toBe('ben');
  expect(await withScope.people.resolveName('Alertmanager')).toBe('Alertmanager');
  expect(withScope.calls.filter((method) => method === 'users.info')).toHaveLength(1);
  const withoutScope = setUp(() =>
    Promise.reject(new webApi.WebAPIPlatformError({ ok: false, error: 'missing_scope' })),
  );
  expect([await withoutScope.people.resolveName('U2'), await withoutScope.people.resolveName('U3')]).toEqual([
    'U2',
    'U3',
  ]);
  expect(withoutScope.calls).toEqual(['users.info']);
  withoutScope.time.advance(60 * 60_000);
  await withoutScope.people.resolveName('U3');
  expect(withoutScope.calls).toHaveLength(2);
});

test('extracts only Slack user groups from the principals, without duplicates', () => {
  expect(extractGroupIds(['*', 'slack:U1', 'slack:group:S01', 'discord:role:4', 'slack:group:S01'])).toEqual(['S01']);
});

test('retries a failed group lookup and uses the stale membership for a limited time', async () => {
  let isRateLimited = false;
  const { time, calls, people } = setUp(() =>
    isRateLimited ? Promise.reject(new webApi.WebAPIRateLimitedError(30)) : Promise.resolve({ users: ['U1'] }),
  );
  expect((await people.find(ADA)).groups).toEqual(['slack:group:S1']);
  isRateLimited = true;
  time.advance(60_000);
  for (let expectedCalls = 2; expectedCalls <= 4; expectedCalls += 1) {
    expect((await people.find(ADA)).groups).toEqual(['slack:group:S1']);
    expect(calls).toHaveLength(expectedCalls);
  }
  time.advance(11 * 60_000);
  expect((await people.find(ADA)).groups).toEqual([]);
  isRateLimited = false;
  expect((await people.find(ADA)).groups).toEqual(['slack:group:S1']);
});

test('treats a user from another workspace as a guest, whom "*" does not match', async () => {
  const { people } = setUp(() => Promise.resolve({ users: [] }));
  const cluster = { ...aCluster({ roles: { viewers: ['*'] } }), channels: { slack: 'C1', discord: null } };
  const findInChannel = async (user) => ({ ...(await people.find(user)), channel: 'C1' });
  const guest = await findInChannel({ id: 'U9', name: 'mallory', team: 'T9' });
  expect(guest.isGuest).toBe(true);
  expect(mayView(guest, cluster)).toBe(false);
  expect(mayView(guest, aCluster({ roles: { viewers: ['*', 'slack:U9'] } }))).toBe(true);
  expect(mayView(guest, { ...cluster, guests: true })).toBe(true);
  for (const team of ['T1', 'E1', null]) {
    expect(mayView(await findInChannel({ id: 'U2', name: 'ben', team }), cluster)).toBe(true);
  }
});

test.each([
  ["the bot's organization", { enterprise_user: { enterprise_id: 'E1' } }, undefined],
  ['another organization', { enterprise_user: { enterprise_id: 'E9' } }, true],
  ['no organization', {}, true],
])('asks once whether a user from another workspace is a guest: %s', async (_name, user, isGuest) => {
  const { people, calls } = setUp(() => Promise.resolve({ user }), []);
  const visitor = { id: 'U9', name: 'cleo', team: 'T9' };
  expect((await people.find(visitor)).isGuest).toBe(isGuest);
  expect((await people.find(visitor)).isGuest).toBe(isGuest);
  expect(people.findCached(visitor).isGuest).toBe(isGuest);
  await people.find(ADA);
  expect(calls).toEqual(['users.info']);
});

test('treats a user from another workspace as a guest until the lookup succeeds', async () => {
  let isRateLimited = true;
  const user = { enterprise_user: { enterprise_id: 'E1' } };
  const { people } = setUp(
    () => (isRateLimited ? Promise.reject(new webApi.WebAPIRateLimitedError(30)) : Promise.resolve({ user })),
    [],
  );
  const colleague = { id: 'U9', name: 'cleo', team: 'T9' };
  expect((await people.find(colleague)).isGuest).toBe(true);
  isRateLimited = false;
  expect((await people.find(colleague)).isGuest).toBeUndefined();
});

test('looks up a group that was added by a configuration reload', async () => {
  const groups = ['S1'];
  const { people } = setUp(() => Promise.resolve({ users: ['U1'] }), groups);
  await people.find(ADA);
  groups.splice(0, 1, 'S2');
  expect((await people.find(ADA)).groups).toEqual(['slack:group:S2']);
});
