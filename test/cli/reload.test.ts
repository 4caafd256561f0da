/** A configuration that is read anew: a good one counts at once, a bad one changes nothing. */
import { beforeEach, describe, expect, test } from 'vitest';
import { reload } from '../../src/cli/reload.ts';
import { createMemoryStore } from '../support/memory-store.ts';
import { aDraft, aRun } from '../contract/store-fixtures.ts';
import { goodYaml, load, requireConfig } from '../config/support.ts';
import { createReloadQueue } from '../../src/cli/reloading.ts';
import { SILENT } from '../support/silent-log.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';

const named = (...names) =>
  names.map((name, at) => (at === 0 ? goodYaml() : goodYaml({ 1: '' })).replace('  prod:', `  ${name}:`)).join('');

let clusters;
let config;
let store;

beforeEach(() => {
  config = requireConfig({ yaml: named('prod', 'test') });
  clusters = [...config.clusters];
  store = createMemoryStore();
});

const take = (loaded) => reload({ read: () => load(loaded), config, clusters, store });

test('roles, members and policies count in the list that everybody holds', async () => {
  const held = clusters;
  const yaml = named('prod', 'stage').replace('console:alice', 'console:carol').replace('10.0.0.2', '10.0.0.9');
  const taken = await take({ yaml });
  expect(taken).toMatchObject({ ok: true, lines: ['Reloaded. Clusters: prod, stage.'] });
  expect(held.map(({ name }) => name)).toEqual(['prod', 'stage']);
  expect(held[0]).toMatchObject({ roles: { operators: ['console:carol'] }, members: [{}, { host: '10.0.0.9' }] });
});

test('a bad one is refused with every problem, and nothing of it counts', async () => {
  const before = [...clusters];
  const yaml = goodYaml({ 4: '      - {name: m1, hots: 10.0.0.1}', 16: '    watch: {every: soon}' });
  const refused = await take({ yaml });
  expect(refused.ok).toBe(false);
  expect(refused.lines.filter((line) => line.includes('clusters.yaml:4'))).not.toEqual([]);
  expect(refused.lines.filter((line) => line.includes('clusters.yaml:16'))).not.toEqual([]);
  expect(refused.lines.at(-1)).toBe('Not reloaded: the configuration from before still counts.');
  expect(clusters).toEqual(before);
});

describe('a cluster that is gone', () => {
  const without = { yaml: named('prod') };
  const draft = (state) => store.draftRun(aDraft(aRun({ cluster: 'test', state })));

  test('is refused while its run is at work, since nobody could stop that any more', async () => {
    await draft('running');
    const refused = await take(without);
    expect(refused).toMatchObject({ ok: false });
    expect(refused.lines[0]).toContain('clusters.test: This cluster is gone, and its run');
    expect(clusters).toHaveLength(2);
  });

  test('is refused while it has a scheduled run', async () => {
    const run = aRun({ cluster: 'test', state: 'approved' });
    await store.draftRun(aDraft({ ...run, plan: { ...run.plan, startsAt: run.createdAt + 86_400_000 } }));
    expect(await take(without)).toMatchObject({ ok: false });
  });

  test('is taken out while a plan only waits', async () => {
    await draft('awaiting-approval');
    expect(await take(without)).toMatchObject({ ok: true });
    expect(clusters).toHaveLength(1);
  });
});

test('what is opened once at the start is named', async () => {
  const env = { DISCORD_BOT_TOKEN: `${'a'.repeat(26)}.bbbbbb.${'c'.repeat(38)}`, LOCKSTEP_LOG_LEVEL: 'debug' };
  const taken = await take({ yaml: named('prod', 'test'), env });
  expect(taken.lines.at(-1)).toBe(
    'Counts from the next start of Lockstep: the settings of Discord, LOCKSTEP_LOG_LEVEL.',
  );
});

test('the answer names a scheduled run that the new configuration cancels', async () => {
  const said = [];
  const directory = makeTemporaryDirectory();
  const explanation = [{ code: 'approvals-lapsed', lapsed: [], counting: 0, required: 1 }];
  const cancelled = { ...aRun({ state: 'stale' }), explanation };
  const reloading = createReloadQueue({
    config,
    clusters,
    dataDir: directory.path,
    read: () => load({ yaml: named('prod', 'test') }),
    log: SILENT,
    print: (line) => said.push(line),
    onReload: () => undefined,
  });
  reloading.begin({ lockstep: { store, reviewScheduled: async () => [cancelled] }, reconfigured: () => undefined });
  reloading.request();
  await reloading.idle();
  directory.remove();
  expect(said.at(-1)).toMatch(new RegExp(`${cancelled.id} .*cancelled.*0 of 1 approvals`));
});
