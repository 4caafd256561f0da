/** `incident report`, the draft state and the reminder, through the console with a real database. */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { createCardRenderer } from '../../src/app/run/render-card.ts';
import { saveLeadAccount } from '../../src/app/incident/handover.ts';
import { remindOfDraftReports } from '../../src/app/watch/report-reminder.ts';
import { requireIncidentId, type IncidentId } from '../../src/domain/common/ids.ts';
import type { Incident } from '../../src/domain/incident/incident.ts';
import { DAY_MS } from '../../src/domain/time/units.ts';
import type { TimelineEntry } from '../../src/domain/timeline/timeline.ts';
import { META_KEYS } from '../../src/ports/meta-keys.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { createWorld, only, type World } from './world.ts';

const cluster = aCluster({ roles: { operators: ['console:alice', 'console:carol'], approvers: ['console:bob'] } });
let world: World;
let id: IncidentId;

beforeEach(async () => {
  world = createWorld({ observation: downgradedAll(), clusters: [cluster] });
  id = requireIncidentId(
    only(await world.type('alice', 'incident open prod "no member answers"'), 'incident').incident,
  );
});
afterEach(() => world.close());

async function load(): Promise<Incident> {
  return world.store.findIncident(id)!;
}

async function listEntries(code: string): Promise<readonly TimelineEntry[]> {
  return world.store.listTimeline({ incident: id }).filter(({ says }) => says?.[0]?.code === code);
}

async function typeForText(person: string, line: string): Promise<string> {
  return JSON.stringify((await world.type(person, line)).map(({ message }) => message));
}

describe('incident report', () => {
  test('saves every field, and puts the whole text on the timeline', async () => {
    await world.type('alice', 'incident resolve');
    const line = 'incident report --title "Power loss" --summary "Why? A\nB" --cause a strip tripped';
    const lines = await world.type('alice', `${line} --follow-up "@Ada: label it" --follow-up "test the UPS"`);
    const followUps = [
      { text: 'label it', owner: 'Ada' },
      { text: 'test the UPS', owner: null },
    ];
    const fields = { title: 'Power loss', summary: 'Why? A\nB', cause: 'a strip tripped', followUps };
    expect(only(lines, 'incident')).toMatchObject({ ...fields, reportSavedBy: expect.stringContaining('alice') });
    const [entry] = await listEntries('incident-report');
    expect(entry?.says).toMatchObject([fields]);
    expect(entry?.text).toContain('label it (@Ada)');
    expect(JSON.stringify(lines)).not.toContain('not saved');
  });

  test('without a field shows the text and saves nothing, and --save saves once', async () => {
    expect(await typeForText('alice', 'incident report')).toMatch(/\(draft\).*no member answers.*Edit report/);
    expect(await typeForText('bob', 'incident report')).not.toContain('Edit report');
    expect((await load()).writeUp).toBeUndefined();
    await world.type('alice', 'incident report --save', 'incident report --save');
    expect(await listEntries('incident-report')).toHaveLength(1);
  });

  test('keeps an omitted field, empties one with "none", and says whose text it replaced', async () => {
    await world.type('alice', 'incident report --summary first --cause strip --follow-up x');
    const [first] = await listEntries('incident-report');
    const reply = await typeForText('carol', 'incident report --summary second --follow-up none');
    expect(reply).toContain(`summary that alice wrote, which is kept in entry ${first?.sequence} `);
    expect(await load()).toMatchObject({ summary: 'second', writeUp: { cause: 'strip', followUps: [] } });
  });

  test('adds follow-ups, also at the same time, and replaces them after "none"', async () => {
    const listTexts = async () => (await load()).writeUp?.followUps.map(({ text }) => text).toSorted();
    await world.type('alice', 'incident report --follow-up a');
    await Promise.all([
      world.type('alice', 'incident report --follow-up b --follow-up "a (@Ada)"'),
      world.type('carol', 'incident report --follow-up c'),
    ]);
    expect(await listTexts()).toEqual(['a', 'b', 'c']);
    expect((await load()).writeUp).toMatchObject({ cause: null, followUps: [{ owner: 'Ada' }, {}, {}] });
    await world.type('alice', 'incident report --follow-up none --follow-up d');
    expect(await listTexts()).toEqual(['d']);
  });

  test('refuses a follow-up with which the list would be too long', async () => {
    await world.type('alice', `incident report --follow-up ${'a'.repeat(2_000)}`);
    expect(await typeForText('alice', `incident report --follow-up ${'b'.repeat(600)}`)).toContain('the limit is 2500');
    expect((await load()).writeUp?.followUps).toHaveLength(1);
  });

  test('asks for the ID while there are several recent incidents', async () => {
    await world.type('alice', 'incident resolve');
    world.clock.now += DAY_MS;
    await world.type('alice', 'incident open prod "a newer one"');
    const lines = await world.type('alice', 'incident report --cause mine');
    expect(only(lines, 'refusal').reasons).toMatchObject([{ code: 'ambiguous-incident' }]);
    expect(JSON.stringify(lines.at(-1)?.message)).toContain('--cause mine');
    world.clock.now += 7 * DAY_MS;
    expect(only(await world.type('alice', 'incident report --cause mine'), 'incident').title).toBe('a newer one');
  });

  test('redacts a credential', async () => {
    await world.type('alice', 'incident report --cause "set password=hunter22" --follow-up "drop token=abc123"');
    expect(JSON.stringify([await load(), await listEntries('incident-report')])).not.toMatch(/hunter22|abc123/);
  });

  test.each([
    ['a text that is too long', 'alice', `incident report --cause "${'x'.repeat(2_501)} mine"`],
    ['a line that is too long', 'alice', `incident report --cause "${'x'.repeat(9_000)} mine"`],
    ['a missing role', 'bob', 'incident report --cause mine'],
    ['an unknown incident', 'alice', 'incident report i999999 --cause mine'],
    ['an unclosed quote', 'alice', 'incident report --cause "mine'],
    ['a repeated option', 'alice', 'incident report --cause a --cause mine'],
  ])('returns the text after %s', async (_, person, line) => {
    const lines = await world.type(person, line);
    expect(lines.at(-1)?.message.blocks.at(-1)).toMatchObject({ kind: 'code', text: line });
    expect(lines.at(-1)?.to.user).toBe(person);
    expect((await load()).writeUp).toBeUndefined();
  });

  test("its options stay text in the other actions' lines", async () => {
    await world.type('alice', 'incident note ran sync --file a --cause b', 'incident resolve --summary "a cable"');
    const notes = world.store.listTimeline({ incident: id, kind: 'note' });
    expect(notes.map(({ text }) => text)).toContain('ran sync --file a --cause b');
    expect((await load()).summary).toBe('a cable');
  });

  test('incident title and incident resolve change a saved report', async () => {
    await world.type('alice', 'incident resolve', 'incident report --title a --summary b');
    await world.type('alice', `incident title ${id} newer title`, `incident resolve ${id} newer summary`);
    expect(await load()).toMatchObject({ title: 'newer title', summary: 'newer summary' });
    expect((await load()).writeUp?.saved).not.toBeNull();
  });

  test('incident resolve says whose summary it replaced', async () => {
    await world.type('alice', 'incident report --summary careful');
    expect(await typeForText('carol', 'incident resolve done')).toContain('replaced the summary that alice wrote');
  });

  test('a long summary is shortened on the card', async () => {
    await world.type('alice', 'incident resolve', `incident report --summary "${'a line\n'.repeat(350)}"`);
    const card = await createCardRenderer(world.deps).render({ kind: 'incident', incident: id }, 'slack');
    expect(JSON.stringify(card?.message.blocks).length).toBeLessThan(1_000);
  });
});

describe('a saved report is a draft again, and keeps its text,', () => {
  const draft = { summary: 'mine', writeUp: { cause: 'strip', saved: null } };

  test('when monitoring resolves the incident', async () => {
    await world.type('alice', 'incident report --summary mine --cause strip');
    const attribution = { at: world.clock.now, by: 'lockstep' };
    await world.store.changeIncident({
      incident: id,
      change: { kind: 'resolve', summary: 'It is over.' },
      attribution,
    });
    expect(await load()).toMatchObject(draft);
  });

  test('when the incident is reopened', async () => {
    await world.type('alice', 'incident resolve', 'incident report --summary mine --cause strip', 'incident reopen');
    expect(await load()).toMatchObject(draft);
  });
});

describe('the reminder', () => {
  async function remindAfter(ms: number): Promise<readonly TimelineEntry[]> {
    world.clock.now += ms;
    await remindOfDraftReports(world.deps, cluster);
    return listEntries('incident-report-reminder');
  }

  function render({ sequence }: TimelineEntry) {
    return createCardRenderer(world.deps).render({ kind: 'timeline-entry', sequence }, 'slack');
  }

  test('comes once, a day after the resolution, and mentions only the lead', async () => {
    await world.type('alice', 'incident ack', 'incident resolve');
    await world.store.transaction((tx) => saveLeadAccount(tx, world.store.findIncident(id), 'slack:U01ADA'));
    expect(await remindAfter(DAY_MS - 1)).toEqual([]);
    const [reminder] = await remindAfter(1);
    expect(await render(reminder!)).toMatchObject({
      calls: ['slack:U01ADA'],
      message: { actions: [{ opensForm: true }] },
    });
    expect(await remindAfter(DAY_MS)).toHaveLength(1);
  });

  test('mentions nobody without a lead', async () => {
    await world.type('alice', 'incident resolve');
    const [reminder] = await remindAfter(DAY_MS);
    expect((await render(reminder!))?.calls).toEqual([]);
  });

  test.each(['incident report --save', 'incident reopen', 'incident severity ID minor'])(
    'does not come after "%s"',
    async (line) => {
      await world.type('alice', 'incident resolve', line.replace('ID', id));
      expect(await remindAfter(DAY_MS)).toEqual([]);
    },
  );

  test('does not come for an incident that was resolved before the migration', async () => {
    await world.type('alice', 'incident resolve');
    await world.store.setMeta(META_KEYS.reportRemindersAfter, String((await load()).resolved?.at));
    expect(await remindAfter(DAY_MS)).toEqual([]);
  });
});
