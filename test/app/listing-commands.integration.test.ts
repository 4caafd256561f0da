/** `members`, `instances`, `warnings`, `operations` and `logs` in a chat, and the log lines of a new incident. */
import { describe, expect, test } from 'vitest';
import { renderPayload } from '../../src/adapters/discord/render.ts';
import { renderMessage } from '../../src/adapters/slack/render.ts';
import type { JsonOutput } from '../../src/json/data.ts';
import type { ClusterObservation } from '../../src/domain/observation/observation.ts';
import { DATA_SCHEMA } from '../../src/json/data.ts';
import { isByLockstep } from '../../src/domain/timeline/timeline.ts';
import { createStage, type SentMessage } from '../tools/gallery/stage.ts';
import {
  anInstance,
  anOperation,
  aWarning,
  buildCrashLoopLog,
  createFakeReader,
  DUMPED_AT,
  type FakeRecords,
} from '../support/engine/fake-reader.ts';
import type { MemberSpec } from '../support/observation/observation-spec.ts';
import { buildObservation, NOW, threeMemberSpecs, UNREACHABLE } from '../support/observation/observation.ts';

const healthy = (overrides: Record<string, Omit<MemberSpec, 'name'>> = {}) =>
  buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }, overrides) });
const down = (overrides: Record<string, Omit<MemberSpec, 'name'>> = {}) =>
  buildObservation({ members: threeMemberSpecs({ build: '5.21.2', daemon: 'crash-looping' }, overrides), rows: 402 });
const runs = (...names: readonly string[]) => ({
  facts: { instances: { running: names.map((name, pid) => ({ name, pid })) } },
});

function setUp(observation: ClusterObservation, records: FakeRecords = {}) {
  const reader = createFakeReader(records);
  const members = observation.members.map(({ member }) => member);
  return { reader, stage: createStage({ platform: 'slack', observation, members, reader }) };
}

async function ask<K extends JsonOutput['kind']>(
  kind: K,
  args: string,
  observation: ClusterObservation,
  records: FakeRecords = {},
) {
  const { stage, reader } = setUp(observation, records);
  const sent = (await stage.say('ada', `${kind} ${args}`)).find(({ rendered }) => rendered.data?.kind === kind);
  if (sent === undefined) throw new Error(`no ${kind} card`);
  DATA_SCHEMA.parse(sent.rendered.data);
  return { sent, requests: reader.requests, data: sent.rendered.data as Extract<JsonOutput, { kind: K }> };
}

function listRows({ rendered }: SentMessage): readonly (readonly string[])[] {
  return rendered.message.blocks.flatMap((block) => (block.kind === 'table' ? block.rows : []));
}

function readFile({ rendered }: SentMessage): string {
  return new TextDecoder().decode(rendered.files?.[0]?.bytes);
}

describe('members', () => {
  test('shows both what was seen on a member and what the cluster has recorded', async () => {
    const observation = buildObservation({
      members: threeMemberSpecs({ build: '5.21.2' }, { m3: { reach: UNREACHABLE } }),
      row: { m2: { state: 'evacuated' }, m3: { heartbeatMs: NOW - 300_000 } },
    });
    const { data, sent, requests } = await ask('members', 'prod', observation);
    expect(data.members).toMatchObject([
      { name: 'm1', daemon: 'serving', address: '10.0.0.1:8443' },
      { name: 'm2', daemon: 'serving', status: 'evacuated' },
      { name: 'm3', reachable: false, heartbeatAgeSeconds: 300, version: null, instances: null },
    ]);
    expect(listRows(sent)[0]?.[0]).toBe('m3');
    expect(requests).toEqual([]);
  });

  test('claims no leader and no heartbeat from a database dump', async () => {
    const { data } = await ask('members', 'prod', down());
    expect(data.source?.kind).toBe('disk');
    for (const member of data.members) {
      expect(member).toMatchObject({ daemon: 'crash-looping', role: 'voter', status: null, heartbeatAgeSeconds: null });
    }
  });

  test('includes a member that is not configured', async () => {
    const all = healthy();
    const observation = { ...all, members: all.members.slice(0, 2), configured: all.configured.slice(0, 2) };
    expect((await ask('members', 'prod', observation)).data.members[2]).toMatchObject({
      name: 'm3',
      configured: false,
    });
  });
});

describe('instances', () => {
  const instances = [
    anInstance('m1', 'web1'),
    anInstance('m1', 'web1', { project: 'my_shop', lastRecorded: 'stopped' }),
    anInstance('m1', 'moved'),
    anInstance('m2', 'crashed'),
    anInstance('m3', 'web3'),
  ];
  const processes = { m1: runs('my_shop_web1', 'web1'), m2: runs('moved', 'new'), m3: { reach: UNREACHABLE } };

  test('takes the states from the process tables while LXD is down, and lists affected instances first', async () => {
    const { data, requests } = await ask('instances', 'prod', down(processes), { instances });
    expect(requests).toEqual(['instances m1 disk']);
    expect(data).toMatchObject({ source: { at: new Date(DUMPED_AT).toISOString() }, unknownMembers: ['m3'] });
    expect(data.instances.map((one) => `${one.member} ${one.project}/${one.name} ${one.state} ${one.type}`)).toEqual([
      'm2 default/crashed stopped container',
      'm3 default/web3 unknown container',
      'm1 default/web1 running container',
      'm1 my_shop/web1 running container',
      'm2 default/moved running container',
      'm2 default/new running null',
    ]);
  });

  test.each([
    ['m2', ['crashed', 'moved', 'new']],
    ['prod --project my_shop', ['web1']],
    ['--name EB3', ['web3']],
    ['--state stopped', ['crashed']],
  ])('%s selects %j', async (args, names) => {
    const { data } = await ask('instances', args, healthy(processes), { instances });
    expect(data.instances.map(({ name }) => name)).toEqual(names);
  });

  test('asks a second member, and still lists the running instances if that fails too', async () => {
    const m1 = { kind: 'program-outdated', member: 'm1' } as const;
    const second = await ask('instances', 'prod', healthy(processes), { instances, failures: { m1 } });
    expect(second.data).toMatchObject({ error: null, source: { member: 'm2' } });
    const { data } = await ask('instances', 'prod', healthy(processes), {
      failures: { m1, m2: { ...m1, member: 'm2' } },
    });
    expect(data.error).toMatchObject({
      code: 'program-outdated',
      next: expect.stringContaining('lockstep update-program'),
    });
    expect(data.instances.map(({ state }) => state)).toEqual(['running', 'running', 'running', 'running']);
  });
});

describe('a large cluster', () => {
  const names = Array.from({ length: 64 }, (_, index) => `lxd-rack-${index + 1}`);
  const members = names.map((name): MemberSpec => ({ name, daemon: name === 'lxd-rack-60' ? 'stopped' : 'serving' }));
  const records = {
    instances: Array.from({ length: 6400 }, (_, index) =>
      anInstance(names[index % 64] ?? '', `${'w'.repeat(55)}${index}`),
    ),
    warnings: names.map((name) => aWarning(name, 'Network unavailable', { message: name.repeat(40) })),
    operations: names.map((name) => anOperation(name, 'Migrating instance', { id: name })),
  };

  test.each([
    ['members', 64],
    ['instances', 6400],
    ['warnings', 64],
    ['operations', 64],
  ] as const)('%s fits in one message, with all %i rows in a file', async (kind, count) => {
    const { sent } = await ask(kind, 'prod', buildObservation({ members }), records);
    const rows = listRows(sent);
    expect(rows.length).toBeGreaterThan(5);
    expect(readFile(sent).trimEnd().split('\n')).toHaveLength(count + 1);
    const { message, data } = sent.rendered;
    for (const payload of [renderMessage(message, data).blocks, renderPayload(sent.rendered).embeds]) {
      expect(JSON.stringify(payload)).toContain(`Showing ${rows.length} of ${count} rows`);
      expect(JSON.stringify(payload)).toContain(rows.at(-1)?.[kind === 'members' ? 0 : 1]);
    }
  });
});

describe('warnings', () => {
  const warnings = [
    aWarning('m1', "Couldn't find the CGroup blkio.weight"),
    aWarning('m2', 'Could not find the CGroup hugetlb controller'),
    aWarning('m2', 'Missing virtiofsd', { status: 'acknowledged' }),
    aWarning('m2', 'Failed autostarting instance'),
    aWarning('m1', 'Offline cluster member', { entity: '/1.0/cluster/members/m3' }),
  ];

  test.each([
    ['prod', ['Offline cluster member: m3', 'Failed autostarting instance', 'Missing cgroup features (2 warnings)']],
    ['m3', ['Offline cluster member: m3']],
    ['m2 --all', ['Failed autostarting instance', 'Missing virtiofsd (acknowledged)', warnings[1]?.type]],
  ])('%s shows %j', async (args, expected) => {
    const { sent } = await ask('warnings', args, healthy(), { warnings });
    expect(listRows(sent).map(([subject]) => subject)).toEqual(expected);
  });
});

describe('operations', () => {
  test('lists work in progress first, counts tokens, and names the members that LXD left out', async () => {
    const operations = [
      anOperation('m1', 'ended', { status: 'failure', createdAt: NOW - 9_000_000 }),
      anOperation('m1', 'Cluster join token', { class: 'token' }),
      anOperation('m1', 'recent'),
      anOperation('m2', 'old', { createdAt: NOW - 7_200_000 }),
    ];
    const { data } = await ask('operations', 'prod', healthy({ m3: { daemon: 'stopped' } }), { operations });
    expect(data.operations.map(({ description }) => description)).toEqual(['old', 'recent', 'ended']);
    expect(data).toMatchObject({ tokens: 1, unknownMembers: ['m3'] });
  });

  test('are unknown while LXD is down, and no member is asked', async () => {
    const { data, requests } = await ask('operations', 'prod', down());
    expect([data.error?.code, requests]).toEqual(['no-source', []]);
  });
});

describe('logs', () => {
  const log = buildCrashLoopLog(300);

  test('are a file that only the operator gets, with the line from before the crash loop', async () => {
    const { sent, requests } = await ask('logs', 'm2', down(), { log });
    expect(requests).toEqual(['log m2']);
    expect(sent).toMatchObject({ address: { user: expect.any(String) } });
    expect(JSON.stringify(sent.rendered.message)).not.toContain('behind');
    expect(readFile(sent)).toMatch(
      /^\S+ lxd.daemon: => Stop reason.*\n-- The next 5 lines occurred 300 times.*\n(.*\n){5}$/,
    );
  });

  test('say when --lines cut them', async () => {
    const { data } = await ask('logs', 'm2 --lines 2', down(), { log });
    expect(data).toMatchObject({
      truncated: 'lines',
      lines: [{ text: '=> LXD failed to start' }, { program: 'systemd' }],
    });
  });

  test('have no control characters', async () => {
    const { sent } = await ask('logs', 'm2', down(), { log: [{ at: NOW, program: 'x', text: '\u001b[2J' }] });
    expect(readFile(sent)).toContain('␛[2J');
  });
});

describe('a new incident', () => {
  const listExcerpts = async ({ store }: ReturnType<typeof setUp>['stage']) =>
    store
      .listTimeline({ kind: 'note' })
      .filter(isByLockstep)
      .map(({ member, evidence }) => ({ member, evidence }));

  test("gets the failing member's last lines in its thread, once and without informational lines", async () => {
    const { stage } = setUp(healthy({ m2: { daemon: 'crash-looping' } }), { log: buildCrashLoopLog(30) });
    const sent = await stage.say('ada', 'incident open prod m2 is down');
    await stage.say('ada', 'incident open prod m2 is still down');
    const excerpts = await listExcerpts(stage);
    expect(excerpts).toEqual([{ member: 'm2', evidence: expect.stringContaining('version is behind') }]);
    expect(excerpts[0]?.evidence).not.toContain('level=info');
    const card = sent.find(({ rendered }) => rendered.message.blocks.some(({ kind }) => kind === 'code'));
    expect(card?.address).toMatchObject({ thread: expect.any(String), user: null });
  });

  test.each([
    ['recover prod', 1],
    ['recover prod --dry-run', 0],
  ])('gets them from %j %i times', async (line, count) => {
    const stage = createStage({ platform: 'slack', reader: createFakeReader({ log: buildCrashLoopLog(3) }) });
    await stage.say('ada', line);
    expect(await listExcerpts(stage)).toHaveLength(count);
  });

  test('gets at most 2,000 characters, which end with the last line', async () => {
    const log = Array.from({ length: 50 }, (_, at) => ({ at, program: 'x', text: `line ${at} ${'y'.repeat(1900)}` }));
    const { stage } = setUp(down(), { log });
    await stage.say('ada', 'incident open prod down');
    const [{ evidence }] = await listExcerpts(stage);
    expect(evidence).toContain('line 49 ');
    expect(evidence?.length).toBeLessThanOrEqual(2000);
  });

  test.each([
    ['no member is failing', healthy(), {}],
    ['the log cannot be read', down(), { m1: { kind: 'program-outdated', member: 'm1' } }],
  ] as const)('is opened without lines if %s', async (_, observation, failures) => {
    const { stage } = setUp(observation, { log: buildCrashLoopLog(3), failures });
    await stage.say('ada', 'incident open prod slow');
    expect(stage.store.listIncidents({})).toHaveLength(1);
    expect(await listExcerpts(stage)).toEqual([]);
  });
});
