/**
 * Commands that take an id or name followed by free text, tested through the console with a real database. A command
 * either acts on the target it names or is refused, and the free text is stored as typed.
 */
import fc from 'fast-check';
import { afterEach, describe, expect, test } from 'vitest';
import type { ClusterConfig } from '../../src/domain/observation/cluster-config.ts';
import { requireClusterName, type IncidentId, type RunId } from '../../src/domain/common/ids.ts';
import { aCluster } from '../support/observation/cluster.ts';
import { downgradedAll } from '../support/decisions/planning.ts';
import { createWorld, listData, only, type World } from './world.ts';
import { propertyRuns } from '../support/runner/sampling.ts';

let world: World;
afterEach(() => world.close());

function clusterNamed(name: string): ClusterConfig {
  return { ...aCluster(), name: requireClusterName(name) };
}

function setUp(...names: readonly string[]): void {
  world = createWorld({ observation: downgradedAll(), clusters: names.map(clusterNamed) });
}

async function createPendingRun(cluster: string): Promise<RunId> {
  const { run } = only(await world.type('alice', `recover ${cluster}`), 'plan');
  return run as RunId;
}

async function openIncident(cluster: string): Promise<IncidentId> {
  const { incident } = only(await world.type('alice', `incident open ${cluster} "storage is full"`), 'incident');
  return incident as IncidentId;
}

async function lastNote(): Promise<{ readonly text: string; readonly incident: string | null } | undefined> {
  const entries = world.store.listTimeline({});
  const note = entries.findLast(({ kind }) => kind === 'note');
  return note === undefined ? undefined : { text: note.text, incident: note.incident };
}

describe('reject', () => {
  test.each([
    'r000000: wrong cluster',
    'r000000, wrong cluster',
    'r000000. wrong cluster',
    'r000000; wrong cluster',
    '#r000000 wrong cluster',
    '(r000000) wrong cluster',
    '`r000000` wrong cluster',
    '*r000000* wrong cluster',
    '"r000000" wrong cluster',
    'r000000:wrong cluster',
    'r000000\u2014wrong cluster',
    'R000000: wrong cluster',
    'run r000000: wrong cluster',
    '\u200br000000\u200b wrong cluster',
    'r000000',
    'r9',
    'r9 wrong cluster',
  ])('leaves the pending run alone if the named run does not exist: %s', async (input) => {
    setUp('prod');
    const run = await createPendingRun('prod');
    const problem = only(await world.type('bob', `reject ${input}`), 'problem');
    expect(problem.code).toBe('unknown-run');
    expect(problem.text).toMatch(/^Run r(?:000000|9) was not found/);
    expect(world.store.findRun(run)?.state).toBe('awaiting-approval');
  });

  test.each(['rack is off', 'release is wrong', 'Not tonight', 'it is "too late"', '"prod is busy"', 'prod is busy'])(
    'uses the free text as the reason, exactly as typed: %s',
    async (reason) => {
      setUp('prod');
      const run = await createPendingRun('prod');
      await world.type('bob', `reject ${reason}`);
      expect(world.store.findRun(run)?.state).toBe('rejected');
      const entries = world.store.listTimeline({ run });
      expect(entries.find(({ kind }) => kind === 'rejected')?.text).toContain(reason.replace(/^"(.*)"$/, '$1'));
    },
  );

  test('leaves the pending run alone if another cluster or incident is named', async () => {
    setUp('prod', 'lab');
    const run = await createPendingRun('prod');
    const incident = await openIncident('lab');
    for (const input of ['lab is busy', 'Lab: busy', `${incident} is busy`, 'i000000 is busy']) {
      const refusal = only(await world.type('bob', `reject ${input}`), 'refusal');
      expect(refusal, input).toMatchObject({ reasons: [{ code: 'ambiguous-run' }], next: `reject ${run}` });
    }
    expect(world.store.findRun(run)?.state).toBe('awaiting-approval');
  });

  test('suggests the correct id if the typed id has an extra character', async () => {
    setUp('prod');
    const run = await createPendingRun('prod');
    const problem = only(await world.type('bob', `reject ${run}x wrong cluster`), 'problem');
    expect(problem).toMatchObject({ code: 'unknown-run', next: `reject ${run}` });
  });
});

describe('an incident named in a command', () => {
  test.each([
    'i000000: fixed',
    'i000000, fixed',
    '"i000000" fixed',
    '#i000000',
    'incident i000000 fixed',
    'I000000 fixed',
  ])('is not replaced by another incident if it does not exist: %s', async (input) => {
    setUp('prod');
    const incident = await openIncident('prod');
    for (const action of ['ack', 'mitigate', 'resolve', 'note', 'lead']) {
      const problem = only(await world.type('alice', `incident ${action} ${input}`), 'problem');
      expect(problem, action).toMatchObject({
        code: 'unknown-incident',
        text: expect.stringMatching(/^Incident i000000 was not found/) as string,
      });
    }
    expect(world.store.findIncident(incident)?.state).toBe('open');
    expect(await lastNote()).toBeUndefined();
  });

  test('can be selected by its cluster or its run, with no fallback to another incident', async () => {
    setUp('prod', 'lab');
    const prod = await openIncident('prod');
    const lab = await openIncident('lab');
    const run = await createPendingRun('lab');
    expect(only(await world.type('alice', 'incident ack Prod'), 'incident').incident).toBe(prod);
    expect(only(await world.type('alice', `incident mitigate ${run} worked`), 'incident').incident).toBe(lab);
    expect(only(await world.type('alice', 'incident resolve prod: a loose cable'), 'incident').incident).toBe(prod);
    expect(only(await world.type('alice', 'incident resolve prod, again'), 'refusal').reasons[0]?.text).toContain(prod);
    expect(only(await world.type('alice', 'incident resolve r000000 worked'), 'refusal').reasons[0]?.text).toBe(
      'No incidents have been recorded for r000000 yet.',
    );
    expect(world.store.findIncident(lab)?.state).toBe('mitigated');
  });
});

describe('incident open', () => {
  test.each(['Lab no member answers', 'LAB: no member answers', '#lab no member answers', 'lab:no member answers'])(
    'opens the incident on the named cluster: %s',
    async (input) => {
      setUp('prod', 'lab');
      const data = only(await world.type('alice', `incident open ${input}`), 'incident');
      expect(data).toMatchObject({ cluster: 'lab', title: 'no member answers' });
    },
  );
});

test('incident list filters by the named cluster and refuses an unknown cluster', async () => {
  setUp('prod', 'lab');
  await openIncident('prod');
  expect(only(await world.type('alice', 'incident list Lab.'), 'incidents').incidents).toEqual([]);
  expect(only(await world.type('alice', 'incident list prdo'), 'problem').text).toContain('"prdo"');
});

describe('a note', () => {
  test.each([
    'I moved the rack',
    'IP changed on m2',
    'is fixed now',
    'it  hangs\tagain',
    'he said "stop" twice',
    '"stop" is what he said',
    'it\u2019s m1\u2019s disk',
    'the 19" rack is full',
    '"never closed',
    'line one\n    line two\n\nline four',
    'moved the cable 🤷‍♂️',
    'دیسک پر می‌شود',
    'הדיסק מלא',
    'डिस्क भर गई है',
    'ดิสก์เต็ม',
    '02:10 —el de abajo— no responde',
    'use --force next time',
    'lxc list | grep -v RUNNING; echo $?',
    'prod is slow',
    'soft\u00adhyphen',
    '- a dash first',
    '\ud83c\udff4\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f} flag',
  ])('is stored exactly as typed: %j', async (text) => {
    setUp('prod');
    const incident = await openIncident('prod');
    await world.type('alice', `incident note ${text}`);
    expect(await lastNote()).toEqual({ text, incident });
  });

  test('has only its options removed', async () => {
    setUp('prod');
    await openIncident('prod');
    await world.type('alice', 'incident note the rack --ago 20m  was moved');
    expect((await lastNote())?.text).toBe('the rack was moved');
  });

  test('can mention another cluster', async () => {
    setUp('prod', 'lab');
    const incident = await openIncident('prod');
    await world.type('alice', 'incident note lab is slow, too');
    expect(await lastNote()).toEqual({ text: 'lab is slow, too', incident });
    expect(only(await world.type('alice', 'incident note lab: moved'), 'refusal').reasons[0]?.text).toContain('lab');
  });
});

test('free text after incident ack is recorded', async () => {
  setUp('prod');
  const incident = await openIncident('prod');
  await world.type('alice', 'incident ack on my way');
  const entries = world.store.listTimeline({ incident });
  expect(entries.find(({ kind }) => kind === 'incident-acknowledged')?.text).toBe(
    `Acknowledged incident ${incident}: on my way`,
  );
});

test('incident lead assigns the named person, even if the name starts like an id', async () => {
  setUp('prod');
  await openIncident('prod');
  for (const name of ['Ines', 'Ivan', 'Rita', 'I. Igor']) {
    expect(only(await world.type('alice', `incident lead prod ${name}`), 'incident').lead).toBe(name);
    expect(only(await world.type('alice', `incident lead ${name}`), 'incident').lead).toBe(name);
  }
});

describe('with generated ids and text', () => {
  const digit = fc.constantFrom(...Array.from('0123456789'));
  const rest = fc.string({
    unit: fc.constantFrom(...Array.from('0123456789abcdefghijklmnopqrstuvwxyz')),
    minLength: 5,
    maxLength: 5,
  });
  const id = fc.tuple(digit, rest).map(([first, others]) => `${first}${others}`);
  const before = fc.constantFrom('', '#', '(', '`', '*', '"', '\u201c', '[', '<', '\u200b', '@');
  const after = fc.constantFrom('', ':', ',', '.', ';', ')', '`', '*', '!', '\u2026', '\u200b', ']');

  test('a command never changes a run or incident other than the one it names', async () => {
    setUp('prod');
    const run = await createPendingRun('prod');
    const incident = world.store.findRun(run)?.incident;
    await fc.assert(
      fc.asyncProperty(
        id,
        before,
        after,
        fc.constantFrom('', ' wrong cluster', ' "fixed"'),
        async (suffix, prefix, trailer, input) => {
          fc.pre(`r${suffix}` !== run && `i${suffix}` !== incident);
          await world.type('bob', `reject ${prefix}r${suffix}${trailer}${input}`);
          await world.type('alice', `incident resolve ${prefix}i${suffix}${trailer}${input}`);
          expect(world.store.findRun(run)?.state).toBe('awaiting-approval');
          expect(world.store.findIncident(incident as IncidentId)?.state).not.toBe('resolved');
        },
      ),
      { numRuns: propertyRuns(150) },
    );
  });

  test('a note is stored character for character', async () => {
    setUp('prod');
    const incident = await openIncident('prod');
    // Exclude U+FFFD: invalid UTF-8 decodes to this character, so the console refuses lines that contain it.
    const input = fc
      .string({ unit: 'grapheme', minLength: 1, maxLength: 60 })
      .filter((text) => !text.includes('\ufffd'));
    await fc.assert(
      fc.asyncProperty(input, async (text) => {
        await world.type('alice', `incident note -- so: ${text}.`);
        expect(await lastNote()).toEqual({ text: `so: ${text}.`, incident });
      }),
      { numRuns: propertyRuns(150) },
    );
  });
});

test('a run can be selected by an id prefix in a command that takes no free text', async () => {
  setUp('prod');
  const run = await createPendingRun('prod');
  expect(listData(await world.type('alice', `abort ${run.slice(0, 1)}`))).not.toEqual([]);
  expect(world.store.findRun(run)?.state).toBe('aborted');
});
