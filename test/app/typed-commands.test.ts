/** The effects of commands that take a cluster, member or alias in place of an ID, and of severity changes. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { requireClusterName, requireMemberName } from '../../src/domain/common/ids.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, listData, only, type World } from './world.ts';

const HOUR = 3_600_000;
let world: World;
afterEach(() => world.close());

function setUp(observation: ClusterObservation = downgradedAll()): void {
  const lab = { ...aCluster({ members: ['m1', 'n2'] }), name: requireClusterName('lab') };
  const heads = [{ channel: '5.21/stable', version: '5.21.3-c5ae129', revision: '32455' }];
  const offers = { read: async () => ({ kind: 'up-to-date' }) as const, channels: async () => heads };
  world = createWorld({ observation, clusters: [aCluster(), lab], staging: { offers } });
}

async function listKinds(): Promise<readonly string[]> {
  const kinds = world.store.listTimeline({}).map(({ kind }) => kind);
  return kinds.filter((kind) => kind !== 'finding-appeared' && kind !== 'member-state');
}

describe('a pending run', () => {
  test.each(['<@U0BOT> approve?', 'approve prod?', 'lgtm', 'yes', 'can you approve', 'approve lab', 'prod approve'])(
    'is not approved by %j',
    async (line) => {
      setUp();
      await world.type('alice', 'recover prod');
      expect(['problem', 'refusal']).toContain(listData(await world.type('bob', line)).at(-1)?.kind);
      expect(world.store.listRuns({})).toMatchObject([{ state: 'awaiting-approval' }]);
    },
  );

  test('is approved by the name of its cluster', async () => {
    setUp();
    const { run } = only(await world.type('alice', 'recover prod'), 'plan');
    await world.type('bob', 'approve prod &');
    expect(world.started).toEqual([run]);
  });

  test('is listed by its cluster and shown as the last run', async () => {
    setUp();
    const { run } = only(await world.type('alice', 'recover prod --reason API is down'), 'plan');
    expect(world.store.listRuns({})).toMatchObject([{ reason: 'API is down' }]);
    expect(only(await world.type('bob', 'runs prod'), 'runs').runs).toHaveLength(1);
    expect(only(await world.type('bob', 'runs lab'), 'runs').runs).toEqual([]);
    expect(only(await world.type('bob', 'runs last'), 'run').run).toBe(run);
  });
});

describe('the severity of an incident', () => {
  test('is raised and lowered, and shows on the card, in the timeline and in the report', async () => {
    setUp();
    const { incident } = listData(await world.type('alice', 'incident open prod slow')).find(
      (data) => data.kind === 'incident',
    );
    const raised = await world.type('alice', '<@U0BOT> incident severity critical instances are affected');
    expect(JSON.stringify(raised.filter(({ kind }) => kind === 'edit'))).toContain('severity critical');
    await world.type('alice', 'incident severity minor');
    expect(await listKinds()).toEqual(['incident-opened', 'incident-worsened', 'incident-deescalated']);
    const [file] = JSON.stringify(await world.type('alice', 'postmortem')).match(/[\w.-]+\.md/) ?? [];
    const report = readFileSync(join(world.exports, file ?? ''), 'utf8');
    expect(report).toMatch(/Severity\W+minor/);
    expect(report).toContain(`${incident} was escalated to severity critical: instances are affected`);
  });

  test.each([
    ['bob', 'incident ack --severity critical', 'refusal'],
    ['alice', 'incident severity major', 'refusal'],
    ['alice', 'incident severity lab critical', 'refusal'],
    ['bob', 'incident severity critical', 'refusal'],
  ] as const)('and the rest of it stay unchanged if %s types %j', async (person, line, kind) => {
    setUp();
    await world.type('alice', 'incident open prod slow');
    expect(listData(await world.type(person, line))).toMatchObject([{ kind }]);
    expect(await listKinds()).toEqual(['incident-opened']);
  });

  test.each([
    ['incident ack --severity critical', { state: 'acknowledged' }],
    ['incident note "it got worse" --severity critical', { state: 'open' }],
    ['incident resolve fixed? --severity critical', { state: 'resolved', summary: 'fixed?' }],
  ])('is also set by %j, and filters the list', async (line, expected) => {
    setUp();
    await world.type('alice', 'incident open prod slow', line);
    const list = async (severity: string) =>
      only(await world.type('alice', `incident list --severity ${severity}`), 'incidents');
    expect((await list('critical')).incidents).toMatchObject([expected]);
    expect((await list('major')).incidents).toEqual([]);
  });

  test('is raised but not lowered by opening the incident again', async () => {
    setUp();
    await world.type('alice', 'incident open prod slow', 'incident open prod down --severity critical');
    const [reply] = await world.type('alice', 'incident open prod fine --severity minor');
    expect(reply?.message.summary).toContain('stays critical');
    expect(world.store.listIncidents({})).toMatchObject([{ severity: 'critical' }]);
  });

  test('can be corrected after it was resolved, while another incident is open', async () => {
    setUp();
    await world.type('alice', 'incident open prod first', 'incident close');
    const [first] = world.store.listIncidents({});
    world.clock.now += HOUR;
    await world.type('alice', 'incident open prod second', `incident severity ${first?.id} minor`);
    expect(world.store.listIncidents({})).toMatchObject([
      { state: 'open', severity: 'major' },
      { state: 'resolved', severity: 'minor' },
    ]);
  });
});

test('an incident opens on the cluster of the member in its title, and "me" leads it', async () => {
  setUp();
  expect(only(await world.type('alice', 'incident'), 'incidents').incidents).toEqual([]);
  await world.type('alice', 'incident new n2 is down', 'incident lead me');
  expect(only(await world.type('bob', 'incident status'), 'incident')).toMatchObject({
    cluster: 'lab',
    title: 'n2 is down',
    lead: 'console:alice (OS user root)',
  });
});

test('unmute ends a mute and leaves monitoring as it was', async () => {
  setUp();
  await world.type('alice', 'watch on prod');
  const before = only(await world.type('alice', 'watch prod'), 'watch');
  expect(only(await world.type('alice', 'watch mute prod 1h'), 'watch')).not.toEqual(before);
  expect(only(await world.type('alice', 'watch unmute prod'), 'watch')).toEqual(before);
  await world.type('alice', 'watch off prod');
  const off = only(await world.type('alice', 'watch prod'), 'watch');
  expect(only(await world.type('alice', 'watch unmute prod'), 'watch')).toEqual(off);
});

test('the timeline is limited by member and by time', async () => {
  setUp();
  const { now } = world.clock;
  const entry = {
    kind: 'note',
    cluster: requireClusterName('prod'),
    run: null,
    incident: null,
    actor: 'ada',
    evidence: null,
  } as const;
  const [m1, m2, m22] = ['m1', 'm2', 'm22'].map(requireMemberName);
  await world.store.appendTimeline(
    [
      { ...entry, text: 'old', member: m2, happenedAt: now - 2 * HOUR },
      { ...entry, text: 'both', member: null, members: [m1, m2], happenedAt: now - 1000 },
      { ...entry, text: 'other', member: null, members: [m22], happenedAt: now },
    ],
    now,
  );
  const show = async (line: string) => only(await world.type('bob', line), 'timeline').entries.map(({ text }) => text);
  expect(await show('timeline m2')).toEqual(['old', 'both']);
  expect(await show('timeline prod last hour')).toEqual(['both', 'other']);
  expect(await show('timeline prod/m1 --since 3h')).toEqual(['both']);
  expect(only(await world.type('bob', 'timeline m1'), 'problem').next).toBe('timeline prod/m1');
});

describe('a target', () => {
  const healthy = () => buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) });

  test.each(['--to 5.21/stable', '--to stable', 'v5.21.3'])('is checked like its version: %s', async (target) => {
    setUp(healthy());
    const { verdict, count } = only(await world.type('bob', 'check prod --to 5.21.3'), 'check');
    expect(count).not.toBeNull();
    expect(only(await world.type('bob', `check prod ${target}`), 'check')).toMatchObject({ verdict, count });
  });

  test('has an unknown verdict if the channel does not exist', async () => {
    setUp(healthy());
    expect(only(await world.type('bob', 'check prod --to 9/stable'), 'check').verdict).toBe('unknown');
  });

  test('of a dry run is repeated with the start time and reason', async () => {
    setUp(healthy());
    const lines = await world.type(
      'alice',
      'upgrade prod v5.21.3 --at next tue 2am CET --reason monthly update --dry-run',
    );
    expect(JSON.stringify(lines)).toContain(
      String.raw`upgrade prod --to 32455 --at \"Tue 24 Nov 01:00 UTC\" --reason \"monthly update\"`,
    );
  });
});

test('a member name alone shows the status and the member table from one probe', async () => {
  setUp(buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) }));
  let probes = 0;
  world.beforeProbe = async () => void (probes += 1);
  await world.type('bob', 'prod');
  const forStatus = probes;
  const kinds = listData(await world.type('bob', 'm2')).map(({ kind }) => kind);
  expect([kinds[0], kinds.at(-1), probes]).toEqual(['status', 'members', 2 * forStatus]);
});

test('whoami lists the roles of the user, and version that of Lockstep', async () => {
  setUp();
  expect(only(await world.type('bob', 'who am I?'), 'whoami')).toMatchObject({
    principal: 'console:bob',
    clusters: ['prod', 'lab'].map((cluster) => ({ cluster, roles: ['viewer', 'approver'] })),
  });
  expect(JSON.stringify(await world.type('bob', 'whoami'))).toContain('abort runs, and acknowledge incidents');
  expect(only(await world.type('bob', 'version'), 'version').version).toBe('0.0.0');
});
