/**
 * Lines as tired people type them, paste them and have their phones correct them: names with marks and capitals, dashes of every kind,
 * spans of time in their own words. Each does what it says, on the cluster that it names, or is refused.
 */
import { afterEach, describe, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { createInbound } from '../../src/app/inbound/inbound.ts';
import { requireClusterName, type IncidentId, type RunId } from '../../src/domain/common/ids.ts';
import type { ChatPort, RenderedMessage } from '../../src/ports/chat.ts';
import { aCluster, aPerson } from '../support/cluster.ts';
import { NOW } from '../support/observation.ts';
import { downgradedAll } from '../support/planning.ts';
import { createWorld, dataOf, only, type World } from './world.ts';

const MINUTE = 60_000;
const CHANNELS = { prod: 'C0PROD', lab: 'C0LAB' } as const;

let world: World;
afterEach(() => world.close());

function open(...names: readonly (keyof typeof CHANNELS)[]): void {
  const clusters = names.map((name) => ({
    ...aCluster({ roles: { operators: ['console:alice', 'slack:ADA'], approvers: ['console:bob'] } }),
    name: requireClusterName(name),
    channels: { slack: CHANNELS[name], discord: null },
  }));
  world = createWorld({ observation: downgradedAll(), clusters });
}

/** What Ada types in Slack, in the channel of that cluster; gives the answers. Incidents opened by it have `incidentId`. */
async function typeIn(
  place: keyof typeof CHANNELS,
  text: string,
  incidentId?: string,
): Promise<readonly RenderedMessage[]> {
  const told: RenderedMessage[] = [];
  const slack: ChatPort = {
    platform: 'slack',
    async post(_address, rendered) {
      told.push(rendered);
      return { kind: 'delivered', externalId: `${told.length}` };
    },
    edit: async (_address, externalId) => ({ kind: 'delivered', externalId }),
    linkTo: async () => null,
  };
  const ids = { ...world.deps.ids, ...(incidentId === undefined ? {} : { incidentId: () => incidentId }) };
  const chats = new Map([...world.deps.chats, ['slack', slack]] as const);
  // Whoever asked waits for the card's link.
  const timers = {
    async sleep() {
      for (const { id: card, revision } of await world.store.dueCards(Number.MAX_SAFE_INTEGER)) {
        await world.store.recordDelivery({ card, revision, externalId: `1.${revision}` });
      }
      return 'elapsed' as const;
    },
  };
  const deps = { ...world.deps, ids, timers, chats };
  await createInbound(
    deps,
    COMMANDS,
  )({
    deliveryId: `${place} ${text}`,
    person: aPerson('slack:ADA'),
    address: { platform: 'slack', channel: CHANNELS[place], user: null, thread: null },
    body: { kind: 'line', text },
    detached: new AbortController().signal,
  });
  return told;
}

async function notes(): Promise<readonly { readonly text: string; readonly incident: string | null }[]> {
  const entries = await world.store.listTimeline({});
  return entries.filter(({ kind }) => kind === 'note').map(({ text, incident }) => ({ text, incident }));
}

describe('typed in the channel of another cluster', () => {
  test.each([
    'resolve i0prod1: storage was full',
    'resolve #i0prod1, fixed',
    'resolve i0prod1 — fixed',
    'ack i0prod1.',
  ])('the incident that is named is meant: incident %s', async (words) => {
    open('prod', 'lab');
    await typeIn('prod', 'incident open prod storage', 'i0prod1');
    await typeIn('lab', 'incident open lab storage', 'i0lab11');
    await typeIn('lab', `incident ${words}`);
    const state = async (id: string) => (await world.store.findIncident(id as IncidentId))?.state;
    expect(await state('i0prod1')).toBe(words.startsWith('ack') ? 'acknowledged' : 'resolved');
    expect(await state('i0lab11')).toBe('open');
  });

  test.each([
    ['Prod no member answers', 'no member answers'],
    ['prod: no member answers', 'no member answers'],
    ['prod - no member answers', 'no member answers'],
    ['PROD – no member answers', 'no member answers'],
    ['"prod: no member answers"', 'no member answers'],
    ['on prod: no member answers', 'no member answers'],
    ['on cluster prod, no member answers', 'no member answers'],
    ['"prod is slow"', 'prod is slow'],
    ['ｐｒｏｄ： no member answers', 'no member answers'],
    ['on prod', 'Something is wrong with prod'],
  ])('an incident is opened on the cluster that is named: %s', async (words, title) => {
    open('prod', 'lab');
    await typeIn('lab', `incident open ${words}`);
    expect(await world.store.listIncidents({})).toMatchObject([{ cluster: 'prod', title }]);
  });

  test('a title that names none is about the cluster of the channel', async () => {
    open('prod', 'lab');
    await typeIn('lab', 'incident open On production nobody noticed');
    expect(await world.store.listIncidents({})).toMatchObject([
      { cluster: 'lab', title: 'On production nobody noticed' },
    ]);
  });

  test.each(['prod: moved the rack', 'prod — moved the rack'])(
    'a note is of the cluster it speaks to: %s',
    async (text) => {
      open('prod', 'lab');
      await typeIn('prod', 'incident open prod storage', 'i0prod1');
      await typeIn('lab', 'incident open lab storage', 'i0lab11');
      await typeIn('lab', `incident note ${text}`);
      expect(await notes()).toEqual([{ text, incident: 'i0prod1' }]);
    },
  );
});

test.each(['is fixed now', 'it works again', 'in the end it was the disk', 'if it comes back, call me', 'ip changed'])(
  'a word is no id, though an old incident of another cluster begins so: %s',
  async (text) => {
    open('prod', 'lab');
    const old = `${text.slice(0, 2)}abcde`;
    await typeIn('lab', 'incident open lab storage', old);
    await typeIn('lab', `incident resolve ${old}`);
    await typeIn('prod', 'incident open prod storage', 'i0prod1');
    await typeIn('prod', `incident note ${text}`);
    expect(await notes()).toEqual([{ text, incident: 'i0prod1' }]);
  },
);

describe('an option', () => {
  test.each([
    'no member answers -severity critical',
    'no member answers ‑‑severity critical',
    'no member answers −−severity critical',
    'no member answers ––severity critical',
    'no member answers —severity critical',
    'no member answers --severity: critical',
    'no member answers --severity:critical',
    'no member answers --severity=CRITICAL.',
    '-severity critical no member answers',
  ])('is one behind any dash, and no part of the title: %s', async (words) => {
    open('prod');
    const data = only(await world.type('alice', `incident open prod ${words}`), 'incident');
    expect(data).toMatchObject({ severity: 'critical', title: 'no member answers' });
  });

  test.each(['‑ago 20m', '−−ago 20m', '––ago 20m', '-ago 20 min', '--ago: 20m', '--ago 20m,'])(
    'dates a note: %s',
    async (option) => {
      open('prod');
      await world.type('alice', 'incident open prod storage', `incident note the rack was moved ${option}`);
      const [entry] = (await world.store.listTimeline({})).filter(({ kind }) => kind === 'note');
      expect(entry).toMatchObject({ text: 'the rack was moved', happenedAt: NOW - 20 * MINUTE });
    },
  );
});

test.each([
  'ran lxc exec c1 -- systemctl restart nginx',
  'lxc exec c1 -- sh -c "df -h" says 100%',
  'restart it with --',
  'a - b – c — d',
  'see --force-local: it helps',
])('a command that was typed on a member is kept whole: %s', async (text) => {
  open('prod');
  await world.type('alice', 'incident open prod storage', `incident note ${text}`);
  expect(await notes()).toMatchObject([{ text }]);
});

test.each([
  'ｒ００００００： だめ',
  'r000000、だめ',
  'r000000は違う',
  'r000000 - wrong cluster',
  "'r000000' wrong cluster",
])('an id in the letters of another keyboard names no other run: %s', async (words) => {
  open('prod');
  const { run } = only(await world.type('alice', 'recover prod'), 'plan');
  expect(only(await world.type('bob', `reject ${words}`), 'problem').text).toMatch(/^There is no run r000000\./);
  expect((await world.store.findRun(run as RunId))?.state).toBe('awaiting-approval');
});

test('the watch is silent for as long as people say, and tells how long that is', async () => {
  open('prod');
  const until = async (words: string): Promise<number> => {
    const [line] = await world.type('alice', `watch mute prod ${words}`);
    const [end = ''] = /(?<=until )[\d-]+ [\d:]+Z/.exec(line?.message.summary ?? '') ?? [];
    return Date.parse(end.replace(' ', 'T'));
  };
  const now = Math.floor(NOW / 1000) * 1000;
  for (const words of ['2h30m', '2h30', '2.5h', '150 min', 'for 2h 30m', '2 h 30 min.']) {
    expect(await until(words), words).toBe(now + 150 * MINUTE);
  }
  const evening = new Date(NOW).setUTCHours(18, 0, 0, 0);
  const next = evening > NOW ? evening : evening + 24 * 60 * MINUTE;
  for (const words of ['until 18:00', '18:00:00Z', '18:00 UTC', 'till 18:00.', new Date(next).toISOString()]) {
    expect(await until(words), words).toBe(next);
  }
  // Its end, as the answer itself prints it.
  const [line] = await world.type('alice', 'watch mute prod 3h');
  const [printed = ''] = /(?<=until )[\d-]+ [\d:]+Z/.exec(line?.message.summary ?? '') ?? [];
  expect(await until(printed)).toBe(now + 180 * MINUTE);
  const [problem] = dataOf(await world.type('alice', 'watch unmute prod'));
  expect(problem).toMatchObject({ kind: 'problem', text: expect.not.stringContaining('Did you mean mute') as string });
});

describe('an id or a cluster that stands behind other words', () => {
  test.each([
    'no r000000',
    'the run r000000 is wrong',
    'run: r000000 no',
    'run=r000000 no',
    '--run r000000 no',
    'id r000000 no',
    'r-000000 no',
    'R000000no',
    'о000000 no',
    'on lab: no',
    'the one on lab',
  ])('rejects no other run: %s', async (words) => {
    open('prod', 'lab');
    const { run } = only(await world.type('alice', 'recover prod'), 'plan');
    const lines = await world.type('bob', `reject ${words}`);
    expect((await world.store.findRun(run as RunId))?.state, JSON.stringify(lines.at(-1)?.message)).toBe(
      'awaiting-approval',
    );
    expect(['problem', 'refusal']).toContain(dataOf(lines).at(-1)?.kind);
  });

  test.each(['the i000000', 'id i000000', 'i-000000', 'by mistake: i000000', 'on lab: fixed', 'the one on lab'])(
    'ends no other incident: %s',
    async (words) => {
      open('prod', 'lab');
      await world.type('alice', 'incident open prod storage');
      for (const act of ['ack', 'mitigate', 'resolve']) await world.type('alice', `incident ${act} ${words}`);
      expect(await world.store.listIncidents({})).toMatchObject([{ state: 'open' }]);
    },
  );

  test('is what the line is about where it is the one that fits', async () => {
    open('prod', 'lab');
    const { run } = only(await world.type('alice', 'recover prod'), 'plan');
    await world.type('bob', `reject the one on prod, ${run}, is late`);
    expect((await world.store.findRun(run as RunId))?.state).toBe('rejected');
  });

  test('names nothing where it only looks like an id', async () => {
    open('prod');
    const { run } = only(await world.type('alice', 'recover prod'), 'plan');
    await world.type('bob', 'reject it is off, see rack123 and route66');
    expect((await world.store.findRun(run as RunId))?.state).toBe('rejected');
    await world.type('alice', 'incident resolve fixed by issue42');
    expect(await world.store.listIncidents({})).toMatchObject([{ state: 'resolved' }]);
  });

  test('stays in a note as it was typed', async () => {
    open('prod', 'lab');
    await world.type('alice', 'incident open prod storage');
    const said = ['see i000000, too', 'in lab the lights went out', 'the one on lab is fine'];
    for (const text of said) await world.type('alice', `incident note ${text}`);
    expect((await notes()).map(({ text }) => text)).toEqual(said);
  });
});
