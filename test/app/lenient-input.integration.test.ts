/**
 * Commands as users really type or paste them: names with punctuation and capitals, autocorrected dashes and informal
 * durations. Each command must either act on the cluster it names or be refused.
 */
import { afterEach, describe, expect, test } from 'vitest';
import { COMMANDS } from '../../commands/index.ts';
import { createInbound } from '../../src/app/inbound/inbound.ts';
import { requireClusterName, type IncidentId, type RunId } from '../../src/domain/common/ids.ts';
import type { ChatPort, RenderedMessage } from '../../src/ports/chat.ts';
import { aCluster, aPerson } from '../support/observation/cluster.ts';
import { NOW } from '../support/observation/observation.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, listData, only, type World } from './world.ts';

const MINUTE = 60_000;
const CHANNELS = { prod: 'C0PROD', lab: 'C0LAB' } as const;

let world: World;
afterEach(() => world.close());

function setUp(...names: readonly (keyof typeof CHANNELS)[]): void {
  const clusters = names.map((name) => ({
    ...aCluster({ roles: { operators: ['console:alice', 'slack:ADA'], approvers: ['console:bob'] } }),
    name: requireClusterName(name),
    channels: { slack: CHANNELS[name], discord: null },
  }));
  world = createWorld({ observation: downgradedAll(), clusters });
}

/**
 * Sends a command as Ada in the Slack channel of `channelCluster` and returns the replies. If the command opens an
 * incident, the incident gets the id `incidentId`.
 */
async function typeInChannel(
  channelCluster: keyof typeof CHANNELS,
  text: string,
  incidentId?: string,
): Promise<readonly RenderedMessage[]> {
  const replies: RenderedMessage[] = [];
  const slack: ChatPort = {
    platform: 'slack',
    async post(_address, rendered) {
      replies.push(rendered);
      return { kind: 'delivered', externalId: `${replies.length}` };
    },
    edit: async (_address, externalId) => ({ kind: 'delivered', externalId }),
    linkTo: async () => null,
  };
  const ids = { ...world.deps.ids, ...(incidentId === undefined ? {} : { incidentId: () => incidentId }) };
  const chats = new Map([...world.deps.chats, ['slack', slack]] as const);
  // The command waits for the link to its card, so deliver all pending cards whenever it sleeps.
  const timers = {
    async sleep() {
      for (const { id: card, revision } of world.store.dueCards(Number.MAX_SAFE_INTEGER)) {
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
    deliveryId: `${channelCluster} ${text}`,
    person: aPerson('slack:ADA'),
    address: { platform: 'slack', channel: CHANNELS[channelCluster], user: null, thread: null },
    body: { kind: 'line', text },
    detached: new AbortController().signal,
  });
  return replies;
}

async function notes(): Promise<readonly { readonly text: string; readonly incident: string | null }[]> {
  const entries = world.store.listTimeline({});
  return entries.filter(({ kind }) => kind === 'note').map(({ text, incident }) => ({ text, incident }));
}

describe('a command typed in the channel of another cluster', () => {
  test.each([
    'resolve i0prod1: storage was full',
    'resolve #i0prod1, fixed',
    'resolve i0prod1 — fixed',
    'ack i0prod1.',
  ])('acts on the incident it names: incident %s', async (input) => {
    setUp('prod', 'lab');
    await typeInChannel('prod', 'incident open prod storage', 'i0prod1');
    await typeInChannel('lab', 'incident open lab storage', 'i0lab11');
    await typeInChannel('lab', `incident ${input}`);
    const state = async (id: string) => world.store.findIncident(id as IncidentId)?.state;
    expect(await state('i0prod1')).toBe(input.startsWith('ack') ? 'acknowledged' : 'resolved');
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
    ['on prod', 'Unspecified problem on prod'],
  ])('opens an incident on the cluster it names: %s', async (input, title) => {
    setUp('prod', 'lab');
    await typeInChannel('lab', `incident open ${input}`);
    expect(world.store.listIncidents({})).toMatchObject([{ cluster: 'prod', title }]);
  });

  test('uses the cluster of the channel if the incident title names no cluster', async () => {
    setUp('prod', 'lab');
    await typeInChannel('lab', 'incident open On production nobody noticed');
    expect(world.store.listIncidents({})).toMatchObject([{ cluster: 'lab', title: 'On production nobody noticed' }]);
  });

  test.each(['prod: moved the rack', 'prod — moved the rack'])(
    'adds a note to the incident of the cluster it addresses: %s',
    async (text) => {
      setUp('prod', 'lab');
      await typeInChannel('prod', 'incident open prod storage', 'i0prod1');
      await typeInChannel('lab', 'incident open lab storage', 'i0lab11');
      await typeInChannel('lab', `incident note ${text}`);
      expect(await notes()).toEqual([{ text, incident: 'i0prod1' }]);
    },
  );
});

test.each(['is fixed now', 'it works again', 'in the end it was the disk', 'if it comes back, call me', 'ip changed'])(
  'does not read a word as an incident id, even if the id of an old incident starts with it: %s',
  async (text) => {
    setUp('prod', 'lab');
    const old = `${text.slice(0, 2)}abcde`;
    await typeInChannel('lab', 'incident open lab storage', old);
    await typeInChannel('lab', `incident resolve ${old}`);
    await typeInChannel('prod', 'incident open prod storage', 'i0prod1');
    await typeInChannel('prod', `incident note ${text}`);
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
  ])('is recognized after any kind of dash and left out of the title: %s', async (input) => {
    setUp('prod');
    const data = only(await world.type('alice', `incident open prod ${input}`), 'incident');
    expect(data).toMatchObject({ severity: 'critical', title: 'no member answers' });
  });

  test.each(['‑ago 20m', '−−ago 20m', '––ago 20m', '-ago 20 min', '--ago: 20m', '--ago 20m,'])(
    'backdates a note: %s',
    async (option) => {
      setUp('prod');
      await world.type('alice', 'incident open prod storage', `incident note the rack was moved ${option}`);
      const [entry] = world.store.listTimeline({}).filter(({ kind }) => kind === 'note');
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
])('a shell command quoted in a note is stored unchanged: %s', async (text) => {
  setUp('prod');
  await world.type('alice', 'incident open prod storage', `incident note ${text}`);
  expect(await notes()).toMatchObject([{ text }]);
});

test.each([
  'ｒ００００００： だめ',
  'r000000、だめ',
  'r000000は違う',
  'r000000 - wrong cluster',
  "'r000000' wrong cluster",
])('reject does not fall back to another run when the id has unusual characters in or around it: %s', async (input) => {
  setUp('prod');
  const { run } = only(await world.type('alice', 'recover prod'), 'plan');
  expect(only(await world.type('bob', `reject ${input}`), 'problem').text).toMatch(/^Run r000000 was not found/);
  expect(world.store.findRun(run as RunId)?.state).toBe('awaiting-approval');
});

test('watch mute accepts informal durations and times, and reports when the mute ends', async () => {
  setUp('prod');
  const until = async (input: string): Promise<number> => {
    const [line] = await world.type('alice', `watch mute prod ${input}`);
    const [end = ''] = /(?<=until \w+ )\d+ \w+ [\d:]+ UTC/.exec(line?.message.summary ?? '') ?? [];
    return Date.parse(end.replace(/ (?=\d\d:)/, ' 2026 '));
  };
  const now = Math.floor(NOW / 1000) * 1000;
  for (const input of ['2h30m', '2h30', '2.5h', '150 min', 'for 2h 30m', '2 h 30 min.']) {
    expect(await until(input), input).toBe(now + 150 * MINUTE);
  }
  const evening = new Date(NOW).setUTCHours(18, 0, 0, 0);
  const next = evening > NOW ? evening : evening + 24 * 60 * MINUTE;
  for (const input of ['until 18:00', '18:00:00Z', '18:00 UTC', 'till 18:00.', new Date(next).toISOString()]) {
    expect(await until(input), input).toBe(next);
  }
  // The end time is also accepted in the format that the reply prints.
  const [line] = await world.type('alice', 'watch mute prod 3h');
  const [printed = ''] = /(?<=until \w+ )\d+ \w+ [\d:]+ UTC/.exec(line?.message.summary ?? '') ?? [];
  expect(await until(printed)).toBe(now + 180 * MINUTE);
});

describe('an id or cluster name that follows other words', () => {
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
  ])('does not reject a different run: %s', async (input) => {
    setUp('prod', 'lab');
    const { run } = only(await world.type('alice', 'recover prod'), 'plan');
    const lines = await world.type('bob', `reject ${input}`);
    expect(world.store.findRun(run as RunId)?.state, JSON.stringify(lines.at(-1)?.message)).toBe('awaiting-approval');
    expect(['problem', 'refusal']).toContain(listData(lines).at(-1)?.kind);
  });

  test.each(['the i000000', 'id i000000', 'i-000000', 'by mistake: i000000', 'on lab: fixed', 'the one on lab'])(
    'does not change a different incident: %s',
    async (input) => {
      setUp('prod', 'lab');
      await world.type('alice', 'incident open prod storage');
      for (const action of ['ack', 'mitigate', 'resolve']) await world.type('alice', `incident ${action} ${input}`);
      expect(world.store.listIncidents({})).toMatchObject([{ state: 'open' }]);
    },
  );

  test('selects the run if it matches the pending run', async () => {
    setUp('prod', 'lab');
    const { run } = only(await world.type('alice', 'recover prod'), 'plan');
    await world.type('bob', `reject the one on prod, ${run}, is late`);
    expect(world.store.findRun(run as RunId)?.state).toBe('rejected');
  });

  test('is ignored if it only resembles an id', async () => {
    setUp('prod');
    const { run } = only(await world.type('alice', 'recover prod'), 'plan');
    await world.type('bob', 'reject it is off, see rack123 and route66');
    expect(world.store.findRun(run as RunId)?.state).toBe('rejected');
    await world.type('alice', 'incident resolve fixed by issue42');
    expect(world.store.listIncidents({})).toMatchObject([{ state: 'resolved' }]);
  });

  test('is stored unchanged in a note', async () => {
    setUp('prod', 'lab');
    await world.type('alice', 'incident open prod storage');
    const texts = ['see i000000, too', 'in lab the lights went out', 'the one on lab is fine'];
    for (const text of texts) await world.type('alice', `incident note ${text}`);
    expect((await notes()).map(({ text }) => text)).toEqual(texts);
  });
});
