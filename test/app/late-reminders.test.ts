/** What is left of a message that mentions people if it waits in the outbox, as during a chat outage. */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { createCardRenderer } from '../../src/app/run/render-card.ts';
import { remindOfPausedRun } from '../../src/app/watch/reminders.ts';
import { remindOfDraftReports } from '../../src/app/watch/report-reminder.ts';
import type { RunState } from '../../src/domain/run/run.ts';
import { DAY_MS, HOUR_MS } from '../../src/domain/time/units.ts';
import type { NewTimelineEntry, TimelineEntry } from '../../src/domain/timeline/timeline.ts';
import { aDraft, anApproval, anEntry, aRun, RUN_A } from '../support/contract/store-fixtures.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { createWorld, only, type World } from './world.ts';

const cluster = aCluster({ roles: { operators: ['console:alice', 'slack:U1'], approvers: ['console:bob'] } });
let world: World;

beforeEach(() => {
  world = createWorld({ observation: downgradedAll(), clusters: [cluster] });
});
afterEach(() => world.close());

async function append(changes: Partial<NewTimelineEntry>): Promise<TimelineEntry> {
  const entry = anEntry('It happened.', { actor: 'lockstep', run: null, ...changes });
  return (await world.store.appendTimeline([entry], world.clock.now))[0];
}

/** Says for each entry whether its message is dropped, posted, or posted with a mention. */
function listFates(...entries: readonly TimelineEntry[]): Promise<readonly string[]> {
  const presenter = createCardRenderer(world.deps);
  return Promise.all(
    entries.map(async ({ sequence }) => {
      const rendered = await presenter.render({ kind: 'timeline-entry', sequence }, 'slack');
      if (rendered === null) return 'dropped';
      return rendered.calls?.length ? 'mentions' : 'posted';
    }),
  );
}

describe('an incident', () => {
  let incident: TimelineEntry['incident'];
  const say = (payload: object) => append({ kind: 'watch-said', incident, says: [payload] });
  beforeEach(async () => {
    ({ incident } = only(await world.type('alice', 'incident open prod "no member answers"'), 'incident'));
  });

  test.each(['ack', 'mitigate', 'resolve'])('gets only its newest reminder, and none after %s', async (action) => {
    const reminders = [await say({ code: 'reminder' }), await say({ code: 'reminder' })];
    expect(await listFates(...reminders)).toEqual(['dropped', 'mentions']);
    await world.type('alice', `incident ${action}`);
    expect(await listFates(...reminders)).toEqual(['dropped', 'dropped']);
  });

  test('gets a new alert instead of the reminder of an earlier one', async () => {
    const entries = [await say({ code: 'reminder' }), await say({ code: 'trouble', mentions: true })];
    expect(await listFates(...entries)).toEqual(['dropped', 'mentions']);
  });

  test('keeps its alerts in the thread once it is resolved, but calls nobody', async () => {
    const entries = [await say({ code: 'trouble', mentions: true }), await say({ code: 'relapse', mentions: true })];
    expect(await listFates(...entries)).toEqual(['mentions', 'mentions']);
    await world.type('alice', 'incident resolve');
    expect(await listFates(...entries)).toEqual(['posted', 'dropped']);
  });

  test.each(['report --save', 'reopen'])('gets no reminder of its draft report after %s', async (action) => {
    await world.type('alice', 'incident resolve');
    world.clock.now += DAY_MS;
    await remindOfDraftReports(world.deps, cluster);
    const [reminder] = world.store.listTimeline({ limit: 1 });
    expect(await listFates(reminder)).toEqual(['posted']);
    await world.type('alice', `incident ${action}`);
    expect(await listFates(reminder)).toEqual(['dropped']);
  });
});

describe('a run', () => {
  async function moveTo(to: RunState): Promise<void> {
    const from = [world.store.findRun(RUN_A).state];
    await world.store.changeState({ run: RUN_A, from, to, at: world.clock.now, explanation: null, entries: [] });
  }
  async function pause(): Promise<TimelineEntry> {
    await moveTo('running');
    await moveTo('paused');
    return append({ kind: 'run-paused', run: RUN_A });
  }
  async function remindLater(): Promise<TimelineEntry> {
    world.clock.now += HOUR_MS;
    await remindOfPausedRun(world.deps, cluster);
    return world.store.listTimeline({ limit: 1 })[0];
  }
  const say = (payload: object) => append({ kind: 'note', run: RUN_A, says: [payload] });
  beforeEach(async () => {
    await world.store.draftRun(aDraft(aRun()));
    await world.store.decide({ run: RUN_A, record: anApproval('bob'), required: 1, entries: [], tokenHash: null });
  });

  test('gets only the newest reminder of its current pause', async () => {
    const entries = [await pause(), await remindLater(), await remindLater()];
    expect(await listFates(...entries)).toEqual(['mentions', 'dropped', 'mentions']);
    await moveTo('running');
    expect(await listFates(...entries)).toEqual(['posted', 'dropped', 'dropped']);
    await moveTo('paused');
    await append({ kind: 'run-paused', run: RUN_A });
    expect(await listFates(...entries.slice(1))).toEqual(['dropped', 'dropped']);
  });

  test.each(['running', 'aborted'] as const)(
    'gets only the newest forecast of its start, until it is %s',
    async (to) => {
      const at = world.clock.now + HOUR_MS;
      const soon = await say({ code: 'starts-soon', run: RUN_A, at });
      expect(await listFates(soon)).toEqual(['posted']);
      const blocked = await say({ code: 'start-blocked', at, isLasting: false, notifies: true });
      expect(await listFates(soon, blocked)).toEqual(['dropped', 'mentions']);
      await moveTo(to);
      expect(await listFates(soon, blocked)).toEqual(['dropped', 'dropped']);
    },
  );
});
