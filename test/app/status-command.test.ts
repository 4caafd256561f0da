/** Tests `status` and `explain` through the console: the card, its thread, the progress message and role checks. */
import { afterEach, describe, expect, test } from 'vitest';
import { aCluster } from '../support/observation/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, listData, only, type World } from './world.ts';
import { assessHealth } from '../../src/domain/diagnosis/health.ts';
import { diagnose } from '../../src/advice/triage.ts';
import { assessDiagnosis } from '../../src/domain/watch/assessment.ts';

let world: World;
afterEach(() => world.close());

const healthy = buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) });

/** Three clusters, of which Dave may view prod and lab but not hidden. */
const PROD_HIDDEN_LAB = [
  aCluster(),
  { ...aCluster({ roles: { viewers: ['console:carol'] } }), name: 'hidden' as never },
  { ...aCluster(), name: 'lab' as never },
];

describe('status', () => {
  test('posts one card and no thread for a healthy cluster', async () => {
    world = createWorld({ observation: healthy });
    const lines = await world.type('viewer', 'status prod');
    expect(lines).toHaveLength(1);
    expect(only(lines, 'status').findings.map((finding) => finding.kind)).toEqual(['in-step']);
  });

  test('explains a version skew in the thread of the card', async () => {
    world = createWorld({ observation: downgradedAll() });
    const lines = await world.type('viewer', 'status prod');
    expect(listData(lines).map((data) => data.kind)).toEqual(['status', 'explanation']);
    expect(lines[1]?.thread).toBe(lines[0]?.id);
    expect(only(lines, 'status').members).toEqual(
      ['m1', 'm2', 'm3'].map((name) => ({
        name,
        reachable: true,
        version: expect.stringMatching(/^5\.21\.2-/) as string,
        revision: expect.stringMatching(/^\d+$/) as string,
        extensions: 387,
        schema: 73,
        row: { schema: 73, apiExtensions: 402 },
        daemon: 'crash-looping',
        instances: expect.any(Number) as number,
      })),
    );
  });

  test('posts one card per cluster that the user may view, in configuration order, if no cluster is named', async () => {
    world = createWorld({ observation: healthy, clusters: PROD_HIDDEN_LAB });
    const lines = await world.type('dave', 'status');
    expect(listData(lines).map((data) => (data.kind === 'status' ? data.cluster : data.kind))).toEqual(['prod', 'lab']);
    expect(only(await world.type('dave', 'status hidden'), 'problem').code).toBe('unknown-cluster');
  });

  test('lists the clusters of a member if given a member name, except those that the user may not view', async () => {
    world = createWorld({ observation: healthy, clusters: PROD_HIDDEN_LAB });
    expect(only(await world.type('dave', 'status m2'), 'problem')).toMatchObject({
      code: 'bad-argument',
      text: 'More than one cluster has m2: prod, lab. Name the cluster too.',
      next: 'status prod m2',
    });
    expect(only(await world.type('dave', 'status m9'), 'problem').text).not.toContain('hidden');
  });

  test('posts a progress message during a slow probe and replaces it with the result', async () => {
    world = createWorld({ observation: healthy });
    world.beforeProbe = async () => {
      world.wakeAll();
      await new Promise((resolve) => setImmediate(resolve));
    };
    const lines = await world.type('viewer', 'status prod');
    expect(lines.map((line) => [line.kind, line.data?.kind ?? null])).toEqual([
      ['post', null],
      ['edit', 'status'],
    ]);
    expect(lines[1]?.id).toBe(lines[0]?.id);
    expect(lines[0]?.message.summary).toContain('probing 3 members');
  });

  test.each(['explain', 'members'])('%s posts at most three progress messages for many slow clusters', async (line) => {
    const clusters = ['a', 'b', 'c', 'd', 'e'].map((name) => ({ ...aCluster(), name: name as never }));
    world = createWorld({ observation: healthy, clusters });
    world.beforeProbe = async () => {
      world.wakeAll();
      await new Promise((resolve) => setImmediate(resolve));
    };
    const lines = await world.type('viewer', line);
    expect(lines.filter(({ data }) => data === null)).toHaveLength(3);
    expect(listData(lines)).toMatchObject(clusters.map(({ name }) => ({ cluster: name })));
  });

  test('records each finding once when it appears and once when it clears', async () => {
    world = createWorld({ observation: downgradedAll() });
    await world.type('viewer', 'status prod', 'status prod');
    const appeared = world.store.listTimeline({});
    expect(new Set(appeared.map((entry) => entry.kind))).toEqual(new Set(['finding-appeared', 'member-state']));
    expect(new Set(appeared.map((entry) => entry.text)).size).toBe(appeared.length);
    world.observation = healthy;
    const lines = await world.type('viewer', 'status prod --since 1h');
    expect(only(lines, 'status').findings[0]?.kind).toBe('in-step');
    const since = world.store.listTimeline({}).slice(appeared.length);
    const found = appeared.filter(({ kind }) => kind === 'finding-appeared');
    const states = since.filter(({ kind }) => kind === 'member-state');
    const kinds = since.filter(({ kind }) => kind !== 'member-state').map((entry) => entry.kind);
    expect(kinds).toEqual([...found.map(() => 'finding-cleared'), 'finding-appeared']);
    expect(states.map(({ member, state }) => `${member ?? ''} ${state ?? ''}`)).toEqual([
      'm1 serving',
      'm2 serving',
      'm3 serving',
    ]);
  });
});

describe('explain', () => {
  test('posts one message with the cause, the evidence and the API extensions that the older LXD lacks', async () => {
    world = createWorld({ observation: downgradedAll() });
    const lines = await world.type('viewer', 'explain prod');
    expect(lines).toHaveLength(1);
    const stale = only(lines, 'explanation').findings.find((finding) => finding.kind === 'stale-counter');
    expect(stale?.extensionsMissing).toHaveLength(15);
    expect(stale?.next).toContain('recover prod');
  });
});

describe('the command dispatcher', () => {
  test('reports an exception as one internal error and remembers it for the exit code', async () => {
    world = createWorld({ observation: healthy });
    world.beforeProbe = () => Promise.reject(new Error('a bug'));
    const lines = await world.type('viewer', 'status prod');
    expect(only(lines, 'problem')).toMatchObject({ code: 'internal' });
    expect(JSON.stringify(lines)).not.toContain('a bug');
    expect(world.session.threw).toBe(true);
    expect(world.errors).toHaveLength(1);
  });

  test('generates help from the command definitions', async () => {
    world = createWorld({ observation: healthy });
    const lines = await world.type('viewer', 'help', 'help recover');
    const [all, single] = listData(lines);
    expect(all?.kind === 'help' && all.commands.map((command) => command.name)).toContain('status');
    expect(single?.kind === 'help' && single.commands[0]?.usage).toContain('--strategy sql-live|patch-in-place');
  });
});

describe('what to do next', () => {
  async function read(person: string, line: string): Promise<string> {
    printed = '';
    await world.type(person, line);
    return printed.replace(/\s+/g, ' ');
  }
  let printed = '';
  const text = (more: string): void => void (printed += `${more}\n`);

  test('is the waiting plan, until it expires', async () => {
    world = createWorld({ observation: downgradedAll(), text });
    await world.type('alice', 'recover prod');
    expect(await read('alice', 'status prod')).toMatch(/awaits approval from bob.*\[1\] Show run/);
    for (const line of ['status prod', 'explain prod', 'check prod --to 5.21.4']) {
      expect(await read('alice', line)).not.toMatch(/\/lxd (?:recover|upgrade)|Plan recovery/);
    }
    world.clock.now += 3_600_000;
    expect(await read('alice', 'status prod')).toContain('/lxd recover prod');
  });

  test('after check is the recovery if the cluster is down, and otherwise the upgrade', async () => {
    world = createWorld({ observation: downgradedAll(), text });
    const down = await read('alice', 'check prod --to 5.21.4');
    expect(down).toMatch(/not healthy.*LXD is down on all 3 members.*Now: .*\/lxd recover prod/);
    expect(down).not.toContain('safe');
    world.observation = healthy;
    expect(await read('alice', 'check prod --to 5.21.4')).toMatch(/is safe.*Next: \/lxd upgrade prod --to 5.21.4 $/);
  });

  test('after check is no upgrade if every member already has the version or revision', async () => {
    world = createWorld({ observation: healthy, text });
    for (const to of ['5.21.2', '30131']) {
      expect(await read('alice', `check prod --to ${to}`)).toMatch(
        new RegExp(`prod: already on ${to} .*Next: /lxd status prod $`),
      );
    }
  });

  test('is nothing, and not a failure, if the cluster is already as requested', async () => {
    world = createWorld({ observation: healthy, text });
    expect(await read('alice', 'hold prod')).toMatch(/^ ● Refreshes of LXD are already held on all members Next/);
  });

  test('after explain is the paused run, and the cluster is not called healthy', async () => {
    world = createWorld({ observation: downgradedAll(), text });
    await world.type('alice', 'recover prod');
    const [{ id: run }] = world.store.listRuns({});
    await world.type('bob', 'approve');
    for (const [from, to] of [
      ['approved', 'running'],
      ['running', 'paused'],
    ] as const) {
      await world.store.changeState({ run, from: [from], to, at: world.clock.now, explanation: null, entries: [] });
    }
    world.observation = healthy;
    const card = await read('alice', 'explain prod');
    expect(card).toMatch(new RegExp(`prod: online, but a run is paused .*/lxd runs ${run}.*Show run`));
    expect(card).not.toMatch(/healthy/i);
  });

  test.each([
    ['a healthy cluster', healthy, /^ ● prod: lockstep-member is outdated/, 'warning'],
    ['an outage', downgradedAll(), /LXD is down.*Then plan the recovery/, 'critical'],
  ])('is to update an outdated lockstep-member in %s', async (_, { members, ...rest }, card, health) => {
    const program = { uid: 0, code: 'old', isCurrent: false, isForced: true, groups: ['database'] };
    const observation = { ...rest, members: members.map((one) => ({ ...one, facts: { ...one.facts, program } })) };
    world = createWorld({ observation, text, clusters: [aCluster({ access: 'restricted' })] });
    const [status] = (await read('alice', 'status prod')).split('┊');
    expect(status).toMatch(card);
    expect(status).toMatch(/Now: Update lockstep-member.* lockstep update-program/);
    const diagnosis = diagnose(observation, world.deps.releases);
    expect(assessHealth(diagnosis)).toBe(health);
    expect(assessDiagnosis(diagnosis, 0).warnings).toMatchObject([{ kind: 'program-outdated', severity: 'warning' }]);
  });

  test('is the button that the console printed last, whatever a later edit of another card offers', async () => {
    world = createWorld({ observation: healthy, text });
    await world.type('alice', 'incident open prod slow', 'status prod');
    expect(await read('alice', 'incident ack')).not.toContain('[1]');
    await world.type('alice', '1');
    expect(world.store.listIncidents({})).toMatchObject([{ state: 'acknowledged' }]);
  });

  test('can be pasted with the prefix that Discord shows', async () => {
    world = createWorld({ observation: healthy });
    expect(only(await world.type('alice', '/lxd-ops restart --help'), 'help').commands).toMatchObject([
      { name: 'restart' },
    ]);
  });
});
