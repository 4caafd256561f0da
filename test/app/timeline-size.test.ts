/**
 * Large timelines: a card loads only the entries it shows, an export to chat is truncated and says so, and the console
 * exports every entry.
 */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { TIMELINE_CARD } from '../../src/messages/cards/timeline.ts';
import { requireClusterName } from '../../src/domain/common/ids.ts';
import type { TimelineQuery } from '../../src/ports/store.ts';
import { anEntry } from '../support/contract/store-fixtures.ts';
import { createChatUser } from '../support/chat/chat-user.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, only, type World } from './world.ts';

const ENTRIES = 2_500;
const queries: TimelineQuery[] = [];
let world: World;
let rows = 0;

beforeAll(async () => {
  world = createWorld({
    observation: downgradedAll(),
    store: (store) => ({
      ...store,
      listTimeline(query) {
        const found = store.listTimeline(query);
        queries.push(query);
        rows += found.length;
        return found;
      },
    }),
  });
  const entries = Array.from({ length: ENTRIES }, (_, at) => anEntry(`entry of number ${at + 1}`));
  await world.store.appendTimeline(entries, world.clock.now);
  await world.store.appendTimeline([anEntry('of nobody', { cluster: null })], world.clock.now);
  const removedCluster = requireClusterName('removed');
  await world.store.appendTimeline(
    [anEntry('entry of a removed cluster', { cluster: removedCluster })],
    world.clock.now,
  );
});
afterAll(() => world.close());

test.each(['timeline prod', 'timeline'])(
  '"%s" loads only the entries that its card shows, and says that there are more',
  async (line) => {
    queries.length = 0;
    rows = 0;
    const lines = await world.type('alice', line);
    expect(only(lines, 'timeline').entries).toHaveLength(100);
    expect(JSON.stringify(lines)).toContain(TIMELINE_CARD.more(true));
    expect(JSON.stringify(lines)).not.toContain('entry of a removed cluster');
    expect(rows).toBeLessThanOrEqual(1001);
  },
);

test('an export to chat contains the newest entries and says how to get all of them', async () => {
  const [answer] = await createChatUser(world.deps)('timeline prod --format csv');
  const [file] = answer?.files ?? [];
  const lines = new TextDecoder().decode(file?.bytes).trimEnd().split('\r\n');
  expect(lines).toHaveLength(1 + 2_000);
  expect(lines.at(-1)).toContain(`entry of number ${ENTRIES}`);
  expect(JSON.stringify(answer?.message)).toContain(`the newest 2000 of ${ENTRIES} entries`);
  expect(JSON.stringify(answer?.message)).toContain('lockstep timeline');
});

test('the console exports every entry', async () => {
  const lines = await world.type('alice', 'timeline prod --format csv');
  expect(JSON.stringify(lines)).toContain(`${ENTRIES} entries`);
  expect(JSON.stringify(lines)).not.toContain('the newest');
});
