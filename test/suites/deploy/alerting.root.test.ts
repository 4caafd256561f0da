/**
 * Alerts on their way to people: through Debian's Prometheus and Alertmanager, and through the webhook to ntfy.
 *
 * @covers deploy/prometheus-rules.yaml src/adapters/metrics src/adapters/webhook
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import { createRegistry } from '../../../src/adapters/metrics/registry.ts';
import { createIds } from '../../../src/adapters/system/ids.ts';
import { createTimers } from '../../../src/adapters/system/timers.ts';
import { createWebhook } from '../../../src/adapters/webhook/http.ts';
import { watchOnce } from '../../../src/app/watch/watch-once.ts';
import { INITIAL_WATCH_STATE } from '../../../src/domain/watch/watch-state.ts';
import { releaseTable as releases } from '../../../src/lxd/data/index.ts';
import { createOutbox } from '../../../src/outbox/outbox.ts';
import { findScenario, SCENARIOS } from '../../../src/simulator/scenarios.ts';
import { hasSsh } from '../../tools/explorer/hosts.ts';
import { booted } from '../../simulator/cluster-setups.ts';
import { probeModel } from '../../simulator/model-probe.ts';
import { ROOT } from '../../support/runner/build.ts';
import { aCluster } from '../../support/observation/cluster.ts';
import { createMemoryStore } from '../../support/sqlite/memory-store.ts';
import { SILENT_LOG } from '../../support/system/silent-log.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

async function listen(handle = (_request, response) => response.end()) {
  const server = createServer((request, response) => void handle(request, response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return { server, address: `127.0.0.1:${server.address().port}` };
}

async function findFreeAddress(): Promise<string> {
  const { server, address } = await listen();
  await once(server.close(), 'close');
  return address;
}

function createFolder(): string {
  const folder = makeTemporaryDirectory();
  onTestFinished(() => folder.remove());
  return folder.path;
}

function startServer(folder: string, command: string, ...args: readonly string[]): void {
  const child = spawn(command, args, { cwd: folder, stdio: 'ignore' });
  const closed = once(child, 'close');
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await closed;
  });
}

/** Monitors a simulated cluster for longer than a snap refresh may take. Returns whether it has a major or critical incident. */
async function monitor(scenario, name: string, mutedUntil: number | null, ports): Promise<boolean> {
  const simulation = booted(scenario);
  const { builds } = simulation.world.state;
  builds.push(
    ...Object.values(simulation.builds).filter((one) => one?.revision !== undefined && !builds.includes(one)),
  );
  scenario.play(simulation);
  const cluster = { ...aCluster({ members: simulation.names }), name };
  const clock = { nowMs: () => simulation.world.state.now, monotonicMs: () => 0 };
  const prober = { probe: async () => probeModel(simulation, cluster, hasSsh) };
  const outbox = { kick: () => undefined };
  const deps = {
    clusters: [cluster],
    store: createMemoryStore(),
    clock,
    prober,
    releases,
    outbox,
    ids: createIds(),
    log: SILENT_LOG,
    chats: new Map(),
    ...ports,
  };
  let cached = { state: INITIAL_WATCH_STATE, writtenAt: null };
  for (const seconds of [60, 610, 15]) {
    simulation.advanceSeconds(seconds);
    cached = await watchOnce(deps, cluster, { on: true, mutedUntil, by: null }, cached);
  }
  const incident = await deps.store.findOpenIncident(name);
  return incident !== null && incident.severity !== 'minor';
}

test('every scenario with a major incident reaches a receiver of Alertmanager, and no other or muted one does', async () => {
  const metrics = createRegistry('0.0.0');
  const critical: string[] = [];
  for (const scenario of SCENARIOS)
    if (await monitor(scenario, scenario.name, null, { metrics })) critical.push(scenario.name);
  await monitor(findScenario('disk-full'), 'muted', Infinity, { metrics });
  expect(critical).toEqual(expect.arrayContaining(['downgraded-all', 'disk-full']));

  const clusters = [...SCENARIOS, { name: 'muted' }].map(({ name }) => ({ name, members: [], watchEveryMs: 60_000 }));
  const target = await listen(async (_request, response) =>
    response.end(await metrics.read({ clusters, runs: [], cards: [], chats: [] })),
  );
  const paged = new Set<string>();
  const receiver = await listen(async (request, response) => {
    for (const { labels } of (await json(request)).alerts)
      if (labels.severity === 'critical') paged.add(labels.cluster);
    response.end();
  });
  const [folder, manager] = [createFolder(), await findFreeAddress()];
  const route = { receiver: 'team', group_by: ['...'], group_wait: '1s' };
  const receivers = [{ name: 'team', webhook_configs: [{ url: `http://${receiver.address}/` }] }];
  writeFileSync(join(folder, 'alertmanager.yaml'), stringify({ route, receivers }));
  writeFileSync(
    join(folder, 'prometheus.yaml'),
    stringify({
      global: { scrape_interval: '2s', evaluation_interval: '2s' },
      rule_files: [join(ROOT, 'deploy/prometheus-rules.yaml')],
      alerting: { alertmanagers: [{ static_configs: [{ targets: [manager] }] }] },
      scrape_configs: [{ job_name: 'lockstep', static_configs: [{ targets: [target.address] }] }],
    }),
  );
  const managerOptions = ['--config.file=alertmanager.yaml', '--storage.path=.', '--cluster.listen-address='];
  startServer(folder, 'prometheus-alertmanager', ...managerOptions, `--web.listen-address=${manager}`);
  const options = ['--config.file=prometheus.yaml', '--storage.tsdb.path=data'];
  startServer(folder, 'prometheus', ...options, `--web.listen-address=${await findFreeAddress()}`);
  await expect.poll(() => [...paged].toSorted(), { timeout: 200_000, interval: 3000 }).toEqual(critical.toSorted());
  console.log(`${critical.length} of ${SCENARIOS.length} scenarios have a major incident`);
});

test('an incident reaches ntfy as one line of text', async () => {
  const [folder, address] = [createFolder(), await findFreeAddress()];
  execFileSync('bash', [
    '-ec',
    '. "$1"; unpack "$2" trixie ntfy',
    '-',
    join(ROOT, 'test/tools/lab/host/packages.sh'),
    folder,
  ]);
  writeFileSync(join(folder, 'ntfy.yaml'), stringify({ 'listen-http': address }));
  startServer(folder, 'root/usr/bin/ntfy', 'serve', '--config', 'ntfy.yaml');
  const read = async () => (await fetch(`http://${address}/oncall/json?poll=1`)).text();
  await expect.poll(read, { timeout: 30_000 }).toBe('');

  const [store, webhook] = [createMemoryStore(), createWebhook(`http://${address}/oncall?tpl=yes&m={{.text}}`)];
  const clock = { nowMs: () => 0, monotonicMs: () => performance.now() };
  const outbox = createOutbox({ store, webhook, clock, chats: new Map(), timers: createTimers(), log: SILENT_LOG });
  await outbox.idle();
  await monitor(findScenario('downgraded-all'), 'prod', null, { store, webhook, outbox });
  await outbox.idle();
  await outbox.stop();
  expect(JSON.parse(await read()).message).toMatch(
    /^prod: Opened incident .*Version skew.* Next: lockstep status prod$/,
  );
});
