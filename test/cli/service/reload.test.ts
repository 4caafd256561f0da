/** Reloading the configuration: a valid file takes effect immediately, and an invalid file changes nothing. */
import { beforeEach, describe, expect, test } from 'vitest';
import { reload } from '../../../src/cli/service/reload.ts';
import { createMemoryStore } from '../../support/sqlite/memory-store.ts';
import { aDraft, aRun } from '../../support/contract/store-fixtures.ts';
import { goodYaml, load, requireConfig } from '../../config/support.ts';
import { createReloadQueue } from '../../../src/cli/service/reload-queue.ts';
import { SILENT_LOG } from '../../support/system/silent-log.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

const yamlWithClusters = (...names) =>
  names.map((name, at) => (at === 0 ? goodYaml() : goodYaml({ 1: '' })).replace('  prod:', `  ${name}:`)).join('');

let clusters;
let config;
let store;

beforeEach(() => {
  config = requireConfig({ yaml: yamlWithClusters('prod', 'test') });
  clusters = [...config.clusters];
  store = createMemoryStore();
});

const reloadWith = (input) => reload({ read: () => load(input), config, clusters, store });

test('a reload updates clusters, roles and members in the shared cluster list', async () => {
  const sharedList = clusters;
  const yaml = yamlWithClusters('prod', 'stage')
    .replace('console:alice', 'console:no-such-login')
    .replace('10.0.0.2', '10.0.0.9');
  const result = reloadWith({ yaml });
  expect(result).toMatchObject({
    ok: true,
    lines: [
      expect.stringMatching(/warning: .* no login for console:no-such-login/),
      'Configuration reloaded. Clusters: prod, stage.',
    ],
  });
  expect(sharedList.map(({ name }) => name)).toEqual(['prod', 'stage']);
  expect(sharedList[0]).toMatchObject({
    roles: { operators: ['console:no-such-login'] },
    members: [{}, { host: '10.0.0.9' }],
  });
});

test('an invalid configuration is refused with all its errors, and none of it is applied', async () => {
  const before = [...clusters];
  const yaml = goodYaml({ 4: '      - {name: m1, hots: 10.0.0.1}', 16: '    watch: {every: soon}' });
  const refused = reloadWith({ yaml });
  expect(refused.ok).toBe(false);
  expect(refused.lines.filter((line) => line.includes('clusters.yaml:4'))).not.toEqual([]);
  expect(refused.lines.filter((line) => line.includes('clusters.yaml:16'))).not.toEqual([]);
  expect(refused.lines.at(-1)).toMatch(/^Reload failed.*previous configuration/);
  expect(clusters).toEqual(before);
});

describe('removing a cluster', () => {
  const withoutTestCluster = { yaml: yamlWithClusters('prod') };
  const draft = (state) => store.draftRun(aDraft(aRun({ cluster: 'test', state })));

  test('is refused while it has a run in progress, because the run could no longer be aborted', async () => {
    await draft('running');
    const refused = reloadWith(withoutTestCluster);
    expect(refused).toMatchObject({ ok: false });
    expect(refused.lines[0]).toMatch(/clusters\.test: .*removed.*run \w+ is still running/);
    expect(clusters).toHaveLength(2);
  });

  test('is refused while it has a scheduled run', async () => {
    const run = aRun({ cluster: 'test', state: 'approved' });
    await store.draftRun(aDraft({ ...run, plan: { ...run.plan, startsAt: run.createdAt + 86_400_000 } }));
    expect(reloadWith(withoutTestCluster)).toMatchObject({ ok: false });
  });

  test('is allowed if its run is only waiting for approval', async () => {
    await draft('awaiting-approval');
    expect(reloadWith(withoutTestCluster)).toMatchObject({ ok: true });
    expect(clusters).toHaveLength(1);
  });
});

test('a reload lists the changed settings that require a restart', async () => {
  const env = { DISCORD_BOT_TOKEN: `${'a'.repeat(26)}.bbbbbb.${'c'.repeat(38)}`, LOCKSTEP_LOG_LEVEL: 'debug' };
  const result = reloadWith({ yaml: yamlWithClusters('prod', 'test'), env });
  expect(result.lines.at(-1)).toMatch(/^Restart .* to the Discord settings, LOCKSTEP_LOG_LEVEL\.$/);
});

test('a reload says that a new webhook URL requires a restart', async () => {
  const env = { LOCKSTEP_WEBHOOK_URL: 'https://ntfy.example.org/secret' };
  const result = reloadWith({ yaml: yamlWithClusters('prod', 'test'), env });
  expect(result.lines.at(-1)).toMatch(/^Restart .* to LOCKSTEP_WEBHOOK_URL\.$/);
});

test('a reload reports a scheduled run that the new configuration cancels', async () => {
  const output = [];
  const directory = makeTemporaryDirectory();
  const explanation = [{ code: 'approvals-lapsed', lapsed: [], counting: 0, required: 1 }];
  const canceled = { ...aRun({ state: 'stale' }), explanation };
  const reloading = createReloadQueue({
    config,
    clusters,
    dataDir: directory.path,
    read: () => load({ yaml: yamlWithClusters('prod', 'test') }),
    log: SILENT_LOG,
    print: (line) => output.push(line),
    onReload: () => undefined,
  });
  reloading.begin({
    lockstep: { store, deps: { store, clusters }, reviewScheduled: async () => [canceled] },
    reconfigured: () => undefined,
  });
  reloading.request();
  await reloading.idle();
  directory.remove();
  expect(output.at(-1)).toMatch(new RegExp(`${canceled.id} .*canceled.*0 of 1 `));
});
