/** User groups as roles: asked for once in a minute, closed when they can't be read. */
import { webApi } from '@slack/bolt';
import { expect, test } from 'vitest';
import { createPeople, extractGroupIds } from '../../../src/adapters/slack/people.ts';
import { mayView } from '../../../src/domain/policy/policy.ts';
import { aCluster } from '../../support/cluster.ts';
import { createFakeTime } from '../../support/fake-clock.ts';
import { createMemoryLog, type Logged } from './support.ts';

const ADA = { id: 'U1', name: 'ada', team: 'T1' };

function setUp(answer: () => Promise<Readonly<Record<string, unknown>>>, groups: readonly string[] = ['S1']) {
  const time = createFakeTime();
  const lines: Logged[] = [];
  const calls: string[] = [];
  const people = createPeople({
    api: {
      call: (method) => {
        calls.push(method);
        return answer();
      },
    },
    clock: time.clock,
    log: createMemoryLog(lines),
    groups,
    workspaceIds: () => ['T1', 'E1'],
  });
  return { time, lines, calls, people };
}

test('a member has the group; many at once ask once, and a minute later again', async () => {
  const { time, calls, people } = setUp(() => Promise.resolve({ ok: true, users: ['U1'] }));
  const found = await Promise.all(Array.from({ length: 20 }, () => people.find(ADA)));
  expect(found.every(({ groups }) => groups.join() === 'slack:group:S1')).toBe(true);
  expect(calls).toEqual(['usergroups.users.list']);
  time.advance(59_000);
  await people.find(ADA);
  expect(calls).toHaveLength(1);
  time.advance(1_000);
  await people.find({ id: 'U2', name: 'ben', team: null });
  expect(calls).toHaveLength(2);
});

test('without the scope nobody is in a group, and the log says why', async () => {
  const { lines, people } = setUp(() =>
    Promise.reject(new webApi.WebAPIPlatformError({ ok: false, error: 'missing_scope' })),
  );
  expect((await people.find(ADA)).groups).toEqual([]);
  expect(lines[0]?.message).toBe('the members of a Slack user group can not be read');
});

test('a name that was seen once is known for events that carry none', async () => {
  const { people } = setUp(() => Promise.resolve({ users: [] }));
  expect((await people.find({ id: 'U1', name: null, team: null })).displayName).toBe('U1');
  await people.find(ADA);
  expect((await people.find({ id: 'U1', name: null, team: null })).displayName).toBe('ada');
});

test('who comes with an id alone is asked for once; without the scope nobody is, for an hour', async () => {
  const known = setUp(() => Promise.resolve({ users: [], user: { id: 'U2', name: 'ben' } }));
  const ben = { id: 'U2', name: null, team: null };
  expect((await known.people.find(ben)).displayName).toBe('ben');
  expect(await known.people.resolveName('U2')).toBe('ben');
  expect(await known.people.resolveName('Alertmanager')).toBe('Alertmanager');
  expect(known.calls.filter((method) => method === 'users.info')).toHaveLength(1);
  const refused = setUp(() => Promise.reject(new webApi.WebAPIPlatformError({ ok: false, error: 'missing_scope' })));
  expect([await refused.people.resolveName('U2'), await refused.people.resolveName('U3')]).toEqual(['U2', 'U3']);
  expect(refused.calls).toEqual(['users.info']);
  refused.time.advance(60 * 60_000);
  await refused.people.resolveName('U3');
  expect(refused.calls).toHaveLength(2);
});

test('only user groups of Slack are asked for, each once', () => {
  expect(extractGroupIds(['*', 'slack:U1', 'slack:group:S01', 'discord:role:4', 'slack:group:S01'])).toEqual(['S01']);
});

test('what Slack would not say is asked again, and members count on meanwhile, but not for ever', async () => {
  let refuses = false;
  const { time, calls, people } = setUp(() =>
    refuses ? Promise.reject(new webApi.WebAPIRateLimitedError(30)) : Promise.resolve({ users: ['U1'] }),
  );
  expect((await people.find(ADA)).groups).toEqual(['slack:group:S1']);
  refuses = true;
  time.advance(60_000);
  for (let asked = 2; asked <= 4; asked += 1) {
    expect((await people.find(ADA)).groups).toEqual(['slack:group:S1']);
    expect(calls).toHaveLength(asked);
  }
  time.advance(11 * 60_000);
  expect((await people.find(ADA)).groups).toEqual([]);
  refuses = false;
  expect((await people.find(ADA)).groups).toEqual(['slack:group:S1']);
});

test('who comes from another workspace through a shared channel is a guest, whom "*" does not mean', async () => {
  const { people } = setUp(() => Promise.resolve({ users: [] }));
  const cluster = aCluster({ roles: { viewers: ['*'] } });
  const guest = await people.find({ id: 'U9', name: 'mallory', team: 'T9' });
  expect(guest.isGuest).toBe(true);
  expect(mayView(guest, cluster)).toBe(false);
  expect(mayView(guest, aCluster({ roles: { viewers: ['*', 'slack:U9'] } }))).toBe(true);
  expect(mayView(guest, { ...cluster, guests: true })).toBe(true);
  for (const team of ['T1', 'E1', null]) {
    expect(mayView(await people.find({ id: 'U2', name: 'ben', team }), cluster)).toBe(true);
  }
});

test('a group that roles name only since a reload counts', async () => {
  const groups = ['S1'];
  const { people } = setUp(() => Promise.resolve({ users: ['U1'] }), groups);
  await people.find(ADA);
  groups.splice(0, 1, 'S2');
  expect((await people.find(ADA)).groups).toEqual(['slack:group:S2']);
});
