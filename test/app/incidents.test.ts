/** Incidents, notes and the timeline, tested through the console and the inbound handler with a real database. */
import { afterEach, describe, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { createInbound, type Inbound } from '../../src/app/inbound/inbound.ts';
import { recordRestart } from '../../src/app/run/record-restart.ts';
import { createCardRenderer } from '../../src/app/run/render-card.ts';
import type { IncidentId } from '../../src/domain/common/ids.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { buildObservation, threeMemberSpecs } from '../support/observation/observation.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { consoleVisible } from '../support/e2e/visible-text.ts';
import { createWorld, listData, only, type World } from './world.ts';

let world: World;
afterEach(() => world.close());

function setUp(): void {
  world = createWorld({ observation: downgradedAll(), clusters: [aCluster()] });
}

async function openIncident(line = 'incident open prod "no member answers" --severity critical'): Promise<string> {
  return only(await world.type('alice', line), 'incident').incident;
}

describe('an incident', () => {
  test('that is resolved takes no note unless it is named', async () => {
    setUp();
    const id = await openIncident();
    await world.type('alice', 'incident resolve');
    const { reasons } = only(await world.type('alice', 'incident note the rack was moved'), 'refusal');
    expect(reasons[0].text).toBe(`No unresolved incident. The latest incident, ${id} on prod, is resolved.`);
  });

  test.each([
    ['incident lead', 100],
    ['incident resolve', 2_500],
    ['incident note', 8_000 - 'incident note '.length],
    ['incident ack', 8_000 - 'incident ack '.length],
  ])('takes a text for "%s" up to its limit, and refuses a longer one', async (command, limit) => {
    setUp();
    await openIncident();
    const words = (length: number): string => 'word '.repeat(length).slice(0, length - 1) + 's';
    const head = world.store.timelineHead();
    expect(only(await world.type('alice', `${command} ${words(limit + 1)}`), 'problem').text).toMatch(/limit is \d+/);
    expect(world.store.timelineHead()).toEqual(head);
    await world.type('alice', `${command} ${words(limit)}`);
    expect(JSON.stringify(world.store.listTimeline({ after: head.sequence }))).toContain(words(limit));
  });

  test('refuses a text after the number of a button if no command could hold it', async () => {
    setUp();
    await world.type('alice', 'recover prod');
    expect(only(await world.type('bob', `2 ${'word '.repeat(2_000)}`), 'problem').code).toBe('line-too-long');
  });

  test('gets a public card and a private reply when a user opens it', async () => {
    setUp();
    const lines = await world.type('alice', 'incident open prod "no member answers" --severity critical');
    const data = only(lines, 'incident');
    expect(data).toMatchObject({ state: 'open', severity: 'critical', origin: 'person', title: 'no member answers' });
    const card = lines.find((line) => line.data === null);
    expect(card?.to.user).toBeNull();
    expect(card?.message.actions.map(({ label }) => label)).toEqual(['Acknowledge', 'Plan recovery']);
    expect(lines.find((line) => line.data?.kind === 'incident')?.to.user).toBe('alice');
  });

  test('changes state through commands, and each change edits the same card', async () => {
    setUp();
    const id = await openIncident();
    for (const [line, state] of [
      ['incident ack', 'acknowledged'],
      [`incident mitigate ${id.slice(0, 6)}`, 'mitigated'],
      [`incident reopen ${id.slice(0, 4)} "came back"`, 'open'],
      ['incident resolve a loose cable', 'resolved'],
      ['incident reopen', 'open'],
    ] as const) {
      const lines = await world.type('alice', line);
      expect(only(lines, 'incident'), line).toMatchObject({ incident: id, state });
      expect(
        lines.filter((output) => output.data === null).map((output) => output.kind),
        line,
      ).toEqual(['edit']);
    }
    expect(world.store.findIncident(id as IncidentId)?.summary).toBe('a loose cable');
    expect(only(await world.type('alice', 'incident lead carol'), 'incident').lead).toBe('carol');
    expect(
      only(await world.type('alice', 'incident list'), 'incidents').incidents.map(({ incident }) => incident),
    ).toEqual([id]);
  });

  test('is reused if the cluster already has an open incident', async () => {
    setUp();
    const id = await openIncident();
    expect(await openIncident('incident open something else')).toBe(id);
    expect(world.store.listTimeline({ kind: 'note', limit: 1 })).toMatchObject([{ text: 'something else' }]);
  });

  test('can be acknowledged and can start a recovery through its buttons', async () => {
    setUp();
    await world.type('alice', 'status prod');
    const id = await openIncident();
    expect(only(await world.type('alice', '1'), 'incident')).toMatchObject({ incident: id, state: 'acknowledged' });
    const lines = await world.type('alice', '1');
    expect(only(lines, 'plan').run).not.toBeNull();
  });

  test('that does not exist or is in the wrong state causes a private refusal', async () => {
    setUp();
    expect(only(await world.type('alice', 'incident ack'), 'refusal').next).toContain('incident open');
    await openIncident();
    await world.type('alice', 'incident ack');
    const [line] = await world.type('alice', 'incident ack');
    expect(line).toMatchObject({ to: { user: 'alice' }, data: { kind: 'refusal', next: '/lxd incident list' } });
  });
});

describe('a recovery', () => {
  test("opens an incident for its cluster and posts its card in the incident's thread", async () => {
    setUp();
    const lines = await world.type('alice', 'recover prod');
    const [card, plan] = lines;
    expect(lines.map((line) => [line.kind, line.data?.kind ?? null])).toEqual([
      ['post', null],
      ['post', 'plan'],
    ]);
    expect(plan?.thread).toBe(card?.id);
    const incident = world.store.findOpenIncident(aCluster().name);
    expect(incident).toMatchObject({ origin: 'recover', severity: 'critical', runs: [only(lines, 'plan').run] });
    const later = await world.type('bob', 'approve');
    expect(
      later.find((line) => line.message.summary.includes('bob approved the plan to recover the cluster'))?.thread,
    ).toBe(card?.id);
  });

  test('that has brought LXD back removes the outage from the incident card, until a later probe finds it again', async () => {
    setUp();
    const { run: id } = only(await world.type('alice', 'recover prod'), 'plan');
    await world.type('bob', 'approve');
    const { store, clock, deps } = world;
    const run = store.findRun(id);
    const readCard = async () =>
      consoleVisible(
        (await createCardRenderer(deps).render({ kind: 'incident', incident: run.incident }, 'slack')).message,
      );
    await store.changeState({
      run: id,
      from: ['approved'],
      to: 'running',
      at: clock.now,
      explanation: null,
      entries: [],
    });
    expect(await readCard()).toMatch(/LXD is down on all 3 members/);

    clock.now += 5_000;
    for (const { id: step, member } of run.steps) {
      const sent = { run: id, step, member, at: clock.now, entries: [] };
      await store.recordIntent(sent);
      await store.recordOutcome({ ...sent, state: 'done', note: null, output: null, exitCode: 0 });
    }
    expect(await readCard()).toContain('LXD is back');
    expect(await readCard()).not.toMatch(/is down|cannot be managed/);

    await store.changeState({
      run: id,
      from: ['running'],
      to: 'paused',
      at: clock.now,
      explanation: null,
      entries: [],
    });
    expect(await readCard()).not.toMatch(/is down|cannot be managed/);
    clock.now += 20_000;
    world.observation = { ...downgradedAll(), startedAt: clock.now, endedAt: clock.now };
    await world.type('alice', 'status prod');
    expect(await readCard()).toMatch(/LXD is down on all 3 members/);
  });

  test('joins the open incident', async () => {
    setUp();
    const id = await openIncident();
    await world.type('alice', 'recover prod');
    expect(world.store.findIncident(id as IncidentId)?.runs).toHaveLength(1);
  });

  test('opens no incident for a dry run or a refusal', async () => {
    setUp();
    await world.type('alice', 'recover prod --dry-run', 'recover prod --strategy sql-live');
    expect(world.store.listIncidents({})).toEqual([]);
  });
});

describe('the timeline of an incident', () => {
  test('lists entries in chronological order, including backdated notes and corrections', async () => {
    setUp();
    const id = await openIncident();
    world.clock.now += 3_600_000;
    await world.type('alice', 'incident note "the rack was moved" --ago 30m', 'status prod');
    const first = only(await world.type('eve', `timeline ${id}`), 'timeline').entries;
    // An entry dated by a log line comes before the opening of the incident, because the event happened earlier.
    expect(first.map(({ happenedAt }) => happenedAt)).toEqual(first.map(({ happenedAt }) => happenedAt).toSorted());
    const incidentKinds = first
      .map(({ kind }) => kind)
      .filter((kind) => kind.startsWith('incident') || kind === 'note');
    expect(incidentKinds).toEqual(['incident-opened', 'note']);
    expect(new Set(first.map(({ incident }) => incident))).toEqual(new Set([id]));
    const note = first.find(({ kind }) => kind === 'note');
    await world.type('alice', `incident note "it was the other rack" --corrects ${note?.sequence ?? 0}`);
    const second = only(await world.type('eve', `timeline ${id}`), 'timeline').entries;
    const correction = second.find(({ corrects }) => corrects === note?.sequence);
    expect(second.find(({ sequence }) => sequence === note?.sequence)).toMatchObject({
      text: '[taken back]',
      correctedBy: [correction?.sequence],
    });
    expect(correction?.happenedAt).toBe(note?.happenedAt);
    expect(only(await world.type('alice', 'incident note x --corrects 9999'), 'problem').code).toBe('bad-argument');
  });

  test('dates a change of member state between the previous probe and the current one', async () => {
    setUp();
    await world.type('alice', 'status prod');
    const { startedAt, endedAt: before } = world.observation;
    world.observation = {
      ...buildObservation({ members: threeMemberSpecs({ build: '5.21.2' }) }),
      endedAt: before + 60_000,
    };
    await world.type('alice', 'status prod');
    const entries = world.store.listTimeline({});
    const onlineEntries = entries.filter(({ state }) => state === 'serving');
    expect(onlineEntries.map(({ member, since, happenedAt }) => [member, since, happenedAt])).toEqual(
      ['m1', 'm2', 'm3'].map((member) => [member, startedAt, before + 60_000]),
    );
    const cleared = entries.find(({ kind }) => kind === 'finding-cleared');
    expect(cleared).toMatchObject({ finding: 'stale-counter', since: before, members: ['m1', 'm2', 'm3'] });
  });

  test('records a restart of Lockstep only while the incident is open', async () => {
    setUp();
    await recordRestart(world.deps);
    expect(world.store.listTimeline({})).toEqual([]);
    const id = await openIncident();
    await recordRestart(world.deps);
    expect(world.store.listTimeline({ incident: id as IncidentId }).map(({ kind }) => kind)).toContain(
      'lockstep-started',
    );
  });
});

describe('a chat message added to the timeline', () => {
  test('is attached to the run or incident of its thread, with its author and permalink', async () => {
    setUp();
    const lines = await world.type('alice', 'recover prod');
    const incident = world.store.findOpenIncident(aCluster().name);
    for (const thread of [lines[0]?.id ?? '', lines[1]?.id ?? '']) {
      const note: Inbound['body'] = {
        kind: 'note',
        note: {
          text: 'I see it too',
          author: 'dora',
          permalink: 'https://chat.example/1',
          writtenAt: world.clock.now - 5,
        },
      };
      const address = { platform: 'console', channel: 'console', user: null, thread } as const;
      const person = { platform: 'console', id: 'alice', displayName: 'alice', groups: [], osUser: null } as const;
      const detached = new AbortController().signal;
      await createInbound(world.deps, COMMANDS)({ deliveryId: `d-${thread}`, person, address, body: note, detached });
    }
    const notes = world.store.listTimeline({}).filter(({ kind }) => kind === 'note');
    expect(notes.map((entry) => [entry.incident, entry.run !== null, entry.author, entry.link])).toEqual([
      [incident?.id, false, 'dora', 'https://chat.example/1'],
      [incident?.id, true, 'dora', 'https://chat.example/1'],
    ]);
  });
});

test('an empty chat message is not stored, and a very long one is truncated with the number of omitted characters', async () => {
  setUp();
  const add = async (text: string) => {
    const note = { text, author: 'alertmanager', permalink: null, writtenAt: world.clock.now };
    const person = { platform: 'console', id: 'alice', displayName: 'alice', groups: [], osUser: null } as const;
    const address = { platform: 'console', channel: 'console', user: null, thread: null } as const;
    const detached = new AbortController().signal;
    const body = { kind: 'note', note } as const;
    await createInbound(world.deps, COMMANDS)({ deliveryId: `d-${text.length}`, person, address, body, detached });
    return world.store.listTimeline({}).at(-1)?.evidence ?? null;
  };
  expect(await add(' \n')).toBeNull();
  expect(await add('line\n'.repeat(1600))).toBe('line\n'.repeat(1600));
  expect(await add('x'.repeat(9000))).toMatch(/^x{8000}… \(1000 more characters\)$/);
});

test('personal errors are sent privately, and refusals about the cluster are posted publicly', async () => {
  setUp();
  const recipients = async (person: string, line: string) => (await world.type(person, line)).map(({ to }) => to.user);
  expect(await recipients('eve', 'recover prod')).toEqual(['eve']);
  expect(await recipients('alice', 'statsu')).toEqual(['alice']);
  expect(await recipients('alice', 'recover prod --strategy sql-live')).toEqual([null]);
  await world.type('alice', 'recover prod');
  expect(await recipients('alice', 'approve')).toEqual(['alice']);
  expect(listData(await world.type('alice', 'runs r0')).map(({ kind }) => kind)).toEqual(['run']);
});
