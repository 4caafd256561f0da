/**
 * "Id or name, then words", through the console with a real store: what a line names is that one or a refusal, and the words are kept as
 * they were typed.
 */
import fc from 'fast-check';
import { afterEach, describe, expect, test } from 'vitest';
import type { ClusterConfig } from '../../src/domain/observation/cluster.ts';
import { requireClusterName, type IncidentId, type RunId } from '../../src/domain/common/ids.ts';
import { aCluster } from '../support/cluster.ts';
import { downgradedAll } from '../support/planning.ts';
import { createWorld, dataOf, only, type World } from './world.ts';
import { tries } from '../support/long.ts';

let world: World;
afterEach(() => world.close());

function called(name: string): ClusterConfig {
  return { ...aCluster(), name: requireClusterName(name) };
}

function open(...names: readonly string[]): void {
  world = createWorld({ observation: downgradedAll(), clusters: names.map(called) });
}

async function waitingRun(cluster: string): Promise<RunId> {
  const { run } = only(await world.type('alice', `recover ${cluster}`), 'plan');
  return run as RunId;
}

async function openIncident(cluster: string): Promise<IncidentId> {
  const { incident } = only(await world.type('alice', `incident open ${cluster} "storage is full"`), 'incident');
  return incident as IncidentId;
}

async function lastNote(): Promise<{ readonly text: string; readonly incident: string | null } | undefined> {
  const entries = await world.store.listTimeline({});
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
  ])('of a run that is not there touches no other: %s', async (words) => {
    open('prod');
    const run = await waitingRun('prod');
    const problem = only(await world.type('bob', `reject ${words}`), 'problem');
    expect(problem.code).toBe('unknown-run');
    expect(problem.text).toMatch(/^There is no run r(?:000000|9)\./);
    expect((await world.store.findRun(run))?.state).toBe('awaiting-approval');
  });

  test.each(['rack is off', 'release is wrong', 'Not tonight', 'it is "too late"', '"prod is busy"', 'prod is busy'])(
    'takes words for the reason, as typed: %s',
    async (why) => {
      open('prod');
      const run = await waitingRun('prod');
      await world.type('bob', `reject ${why}`);
      expect((await world.store.findRun(run))?.state).toBe('rejected');
      const entries = await world.store.listTimeline({ run });
      expect(entries.find(({ kind }) => kind === 'rejected')?.text).toContain(why.replace(/^"(.*)"$/, '$1'));
    },
  );

  test('of a cluster or an incident that it names touches no run of another', async () => {
    open('prod', 'lab');
    const run = await waitingRun('prod');
    const incident = await openIncident('lab');
    for (const words of ['lab is busy', 'Lab: busy', `${incident} is busy`, 'i000000 is busy']) {
      const refusal = only(await world.type('bob', `reject ${words}`), 'refusal');
      expect(refusal, words).toMatchObject({ reasons: [{ code: 'ambiguous-run' }], next: `reject ${run}` });
    }
    expect((await world.store.findRun(run))?.state).toBe('awaiting-approval');
  });

  test('asks when an id has a letter too many', async () => {
    open('prod');
    const run = await waitingRun('prod');
    const problem = only(await world.type('bob', `reject ${run}x wrong cluster`), 'problem');
    expect(problem).toMatchObject({ code: 'unknown-run', next: `reject ${run}` });
  });
});

describe('an incident that a line names', () => {
  test.each([
    'i000000: fixed',
    'i000000, fixed',
    '"i000000" fixed',
    '#i000000',
    'incident i000000 fixed',
    'I000000 fixed',
  ])('is that one or a refusal: %s', async (words) => {
    open('prod');
    const incident = await openIncident('prod');
    for (const act of ['ack', 'mitigate', 'resolve', 'note', 'lead']) {
      const problem = only(await world.type('alice', `incident ${act} ${words}`), 'problem');
      expect(problem, act).toMatchObject({
        code: 'unknown-incident',
        text: expect.stringMatching(/^There is no incident i000000\./) as string,
      });
    }
    expect((await world.store.findIncident(incident))?.state).toBe('open');
    expect(await lastNote()).toBeUndefined();
  });

  test('is found by its cluster and by its run, and never replaced by another', async () => {
    open('prod', 'lab');
    const prod = await openIncident('prod');
    const lab = await openIncident('lab');
    const run = await waitingRun('lab');
    expect(only(await world.type('alice', 'incident ack Prod'), 'incident').incident).toBe(prod);
    expect(only(await world.type('alice', `incident mitigate ${run} worked`), 'incident').incident).toBe(lab);
    expect(only(await world.type('alice', 'incident resolve prod: a loose cable'), 'incident').incident).toBe(prod);
    expect(only(await world.type('alice', 'incident resolve prod, again'), 'refusal').reasons[0]?.text).toContain(prod);
    expect(only(await world.type('alice', 'incident resolve r000000 worked'), 'refusal').reasons[0]?.text).toBe(
      'There has been no incident of r000000 yet.',
    );
    expect((await world.store.findIncident(lab))?.state).toBe('mitigated');
  });
});

describe('incident open', () => {
  test.each(['Lab no member answers', 'LAB: no member answers', '#lab no member answers', 'lab:no member answers'])(
    'opens on the cluster that is named: %s',
    async (words) => {
      open('prod', 'lab');
      const data = only(await world.type('alice', `incident open ${words}`), 'incident');
      expect(data).toMatchObject({ cluster: 'lab', title: 'no member answers' });
    },
  );
});

test('a list is of a cluster, never of all for a word that names none', async () => {
  open('prod', 'lab');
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
  ])('is kept exactly as typed: %j', async (text) => {
    open('prod');
    const incident = await openIncident('prod');
    await world.type('alice', `incident note ${text}`);
    expect(await lastNote()).toEqual({ text, incident });
  });

  test('loses only its options', async () => {
    open('prod');
    await openIncident('prod');
    await world.type('alice', 'incident note the rack --ago 20m  was moved');
    expect((await lastNote())?.text).toBe('the rack was moved');
  });

  test('may speak of another cluster', async () => {
    open('prod', 'lab');
    const incident = await openIncident('prod');
    await world.type('alice', 'incident note lab is slow, too');
    expect(await lastNote()).toEqual({ text: 'lab is slow, too', incident });
    expect(only(await world.type('alice', 'incident note lab: moved'), 'refusal').reasons[0]?.text).toContain('lab');
  });
});

test('words that come with taking an incident are kept', async () => {
  open('prod');
  const incident = await openIncident('prod');
  await world.type('alice', 'incident ack on my way');
  const entries = await world.store.listTimeline({ incident });
  expect(entries.find(({ kind }) => kind === 'incident-acknowledged')?.text).toBe(
    `Acknowledged ${incident}: on my way`,
  );
});

test('who leads is the person who is named', async () => {
  open('prod');
  await openIncident('prod');
  for (const name of ['Ines', 'Ivan', 'Rita', 'I. Igor']) {
    expect(only(await world.type('alice', `incident lead prod ${name}`), 'incident').lead).toBe(name);
    expect(only(await world.type('alice', `incident lead ${name}`), 'incident').lead).toBe(name);
  }
});

describe('any id and any words', () => {
  const digit = fc.constantFrom(...Array.from('0123456789'));
  const rest = fc.string({
    unit: fc.constantFrom(...Array.from('0123456789abcdefghijklmnopqrstuvwxyz')),
    minLength: 5,
    maxLength: 5,
  });
  const id = fc.tuple(digit, rest).map(([one, others]) => `${one}${others}`);
  const before = fc.constantFrom('', '#', '(', '`', '*', '"', '\u201c', '[', '<', '\u200b', '@');
  const after = fc.constantFrom('', ':', ',', '.', ';', ')', '`', '*', '!', '\u2026', '\u200b', ']');

  test('a line that names one never touches another', { tags: 'sampled' }, async () => {
    open('prod');
    const run = await waitingRun('prod');
    const incident = (await world.store.findRun(run))?.incident;
    await fc.assert(
      fc.asyncProperty(
        id,
        before,
        after,
        fc.constantFrom('', ' wrong cluster', ' "fixed"'),
        async (some, open_, close, words) => {
          fc.pre(`r${some}` !== run && `i${some}` !== incident);
          await world.type('bob', `reject ${open_}r${some}${close}${words}`);
          await world.type('alice', `incident resolve ${open_}i${some}${close}${words}`);
          expect((await world.store.findRun(run))?.state).toBe('awaiting-approval');
          expect((await world.store.findIncident(incident as IncidentId))?.state).not.toBe('resolved');
        },
      ),
      { numRuns: tries(150) },
    );
  });

  test('what is typed as a note is in the record, character for character', { tags: 'sampled' }, async () => {
    open('prod');
    const incident = await openIncident('prod');
    // The console refuses a line whose bytes were no text, and U+FFFD is what they are read as.
    const words = fc
      .string({ unit: 'grapheme', minLength: 1, maxLength: 60 })
      .filter((text) => !text.includes('\ufffd'));
    await fc.assert(
      fc.asyncProperty(words, async (text) => {
        await world.type('alice', `incident note -- so: ${text}.`);
        expect(await lastNote()).toEqual({ text: `so: ${text}.`, incident });
      }),
      { numRuns: tries(150) },
    );
  });
});

test('a run is chosen by the beginning of its id where no words can follow', async () => {
  open('prod');
  const run = await waitingRun('prod');
  expect(dataOf(await world.type('alice', `abort ${run.slice(0, 1)}`))).not.toEqual([]);
  expect((await world.store.findRun(run))?.state).toBe('aborted');
});
