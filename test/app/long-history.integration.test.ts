/** Tests that commands read what they show and not the whole history, and that a long export is streamed unchanged. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { loadReportSubject, MAX_FILE_ENTRIES } from '../../src/app/incident/timeline-export.ts';
import { requireIncidentId, requireRunId } from '../../src/domain/common/ids.ts';
import { DAY_MS } from '../../src/domain/time/units.ts';
import type { Store } from '../../src/ports/store.ts';
import { renderReport, TEXT_FORMATS } from '../../src/report/formats.ts';
import { createChatUser } from '../support/chat/chat-user.ts';
import { aDraft, anEntry, aRun, PROD } from '../support/contract/store-fixtures.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { NOW } from '../support/observation/observation.ts';
import { sampleSubject } from '../support/records/incident-sample.ts';
import { createWorld, type World } from './world.ts';

const worlds: World[] = [];
afterEach(() => Promise.all(worlds.splice(0).map((world) => world.close())));

/** `reads` gets the number of entries, runs or incidents that each read of the store returns. */
function createCountingWorld(reads: number[]): World {
  const count = <Found>(found: Found): Found => {
    reads.push(Array.isArray(found) ? found.length : Number(found !== null));
    return found;
  };
  const world = createWorld({
    observation: downgradedAll(),
    store: (store): Store => ({
      ...store,
      listTimeline: (query) => count(store.listTimeline(query)),
      listRuns: (query) => count(store.listRuns(query)),
      findRun: (id) => count(store.findRun(id)),
      listIncidents: (query) => count(store.listIncidents(query)),
    }),
  });
  worlds.push(world);
  return world;
}

/** Records one resolved incident per day, with a run and the states of all members. The newest has the number 1. */
async function addHistory({ store }: World, days: number): Promise<void> {
  for (let day = days; day > 0; day -= 1) {
    const at = NOW - day * DAY_MS;
    const [run, id] = [
      requireRunId(`r${String(day).padStart(6, '0')}`),
      requireIncidentId(`i${String(day).padStart(6, '0')}`),
    ];
    const place = { platform: 'console', channel: 'here', thread: null } as const;
    const attribution = { at, by: 'alice' };
    const incident = {
      id,
      cluster: PROD,
      title: 'Down',
      severity: 'major',
      origin: 'person',
      place,
      opened: attribution,
    } as const;
    await store.openIncident({ incident, graceMs: null, card: null });
    const entries = (['stopped', 'serving'] as const).flatMap((state) =>
      aCluster().members.map(({ name: member }) =>
        anEntry(state, { kind: 'member-state', member, state, happenedAt: at }),
      ),
    );
    await store.draftRun(
      aDraft(aRun({ id: run, state: 'succeeded', createdAt: at, endedAt: at }), { entries, cards: [], actions: [] }),
    );
    await store.changeIncident({ incident: id, change: { kind: 'resolve', summary: null }, attribution });
  }
}

test('a command about the present or a period reads as many records from a longer history', async () => {
  const lines = [
    'status prod --since 3d',
    'timeline --since 3d',
    'timeline prod --since 3d --format md',
    'timeline incident --format html',
    'runs',
    'runs last',
    'runs r00000',
    'runs r999999',
    'approve',
    'reject not now',
    'wait',
    'incident list',
    'incident report i000001',
    'incident note it is back',
  ];
  const countReads = async (days: number): Promise<object> => {
    const reads: number[] = [];
    const world = createCountingWorld(reads);
    await addHistory(world, days);
    const counts: Record<string, number> = {};
    for (const line of lines) {
      // A new chat user is not held back by the rate limit, but repeats the ID of the delivery.
      const store = { ...world.deps.store, claimDelivery: () => Promise.resolve(true) };
      expect(await createChatUser({ ...world.deps, store })(line)).not.toEqual([]);
      counts[line] = reads.splice(0).reduce((sum, each) => sum + each, 0);
    }
    expect(world.errors).toEqual([]);
    expect(counts['runs']).toBe(50);
    return counts;
  };
  expect(await countReads(120)).toEqual(await countReads(60));
});

describe('an export that is longer than a chat allows', () => {
  test('says how much it has read', async () => {
    const world = createCountingWorld([]);
    await world.store.appendTimeline(Array(5_200).fill(anEntry('A note.', { happenedAt: NOW })), NOW);
    const lines = await world.type('alice', 'timeline prod --format csv');
    expect(lines[0]?.message.summary).toBe('Reading the timeline: 5000 of 5200 entries');
  });

  test('is written in batches, with the content of one that is rendered from the whole entries', async () => {
    const reads: number[] = [];
    const world = createCountingWorld(reads);
    const sample = sampleSubject(110);
    for (const run of sample.runs) await world.store.draftRun(aDraft(run, { entries: [], cards: [], actions: [] }));
    const recorded = sample.entries.map(({ entry }) => ({ ...entry, cluster: PROD }));
    await world.store.appendTimeline(
      [...recorded, anEntry('The rack  in the\nBüro. '.repeat(50), { happenedAt: NOW, actor: 'alice' })],
      NOW,
    );
    const entries = world.store.listTimeline({ cluster: PROD });
    expect(entries.length).toBeGreaterThan(MAX_FILE_ENTRIES);
    const subject = loadReportSubject(world.deps, {
      kind: 'cluster',
      name: PROD,
      cluster: PROD,
      incident: null,
      entries,
    });
    for (const format of TEXT_FORMATS) {
      await world.type('alice', `timeline prod --format ${format}`);
      const name = readdirSync(world.exports).find((each) => each.endsWith(format)) ?? '';
      expect(readFileSync(join(world.exports, name), 'utf8')).toBe(renderReport(subject, format));
    }
    expect(Math.max(...reads)).toBeLessThanOrEqual(MAX_FILE_ENTRIES);
  });
});
