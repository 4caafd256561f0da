/**
 * The heartbeat of the built service, with a real clock and a receiver on loopback. Each test takes several minutes, in
 * which it only waits.
 *
 * @covers src/app/watch/heartbeat.ts src/app/watch/start-watch.ts src/adapters/webhook src/cli/service/service.ts
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'vitest';
import { parseDocument } from 'yaml';
import { runSimulator } from '../../../src/simulator/run.ts';
import { type Cleanup, closeAll, loadChatClusters, openSlack } from '../../support/e2e/chat-world.ts';
import { launch, runWith } from '../../support/e2e/cli.ts';
import { startReceiver } from '../../support/system/http-receiver.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';

/** Longer than the time between two heartbeats. */
const SILENCE_MS = 80_000;
const WAIT = { timeout: 6 * 60_000, interval: 500 };

/** The cluster has an outage throughout, which must not stop the heartbeat. */
async function setUp({ expect, onTestFinished }) {
  const cleanup: Cleanup = [];
  onTestFinished(() => closeAll(cleanup));
  const folder = makeTemporaryDirectory();
  const simulator = await runSimulator({ scenario: 'downgraded-all', dir: folder.path, idleMs: 0 });
  const receiver = await startReceiver();
  cleanup.push(
    async () => folder.remove(),
    () => simulator.close(),
    () => receiver.close(),
  );
  const document = parseDocument(readFileSync(simulator.config, 'utf8'));
  for (const name of Object.keys(document.toJS().clusters))
    document.setIn(['clusters', name, 'watch'], { every: '10s' });
  writeFileSync(simulator.config, String(document));
  const { requests } = receiver;
  return {
    cleanup,
    config: simulator.config,
    dataDir: join(folder.path, 'data'),
    heartbeatUrl: `http://${receiver.host}/ping/s3cret`,
    awaitHeartbeat: async (): Promise<void> => {
      const before = requests.length;
      await expect.poll(() => requests.length, WAIT).toBeGreaterThan(before);
    },
    awaitSilence: () => expect.poll(() => Date.now() - requests.at(-1).at, WAIT).toBeGreaterThan(SILENCE_MS),
  };
}

async function forkWithSlack({ cleanup, config, dataDir, heartbeatUrl }) {
  const slack = await openSlack(cleanup);
  const child = fork(new URL('../../support/e2e/built-service.js', import.meta.url), { execArgv: [] });
  cleanup.push(async () => child.kill('SIGKILL'));
  await once(child, 'message');
  child.send({
    config: {
      clusters: loadChatClusters(config, { slack: true, discord: false }),
      slack: { botToken: slack.botToken, receive: { kind: 'socket', appToken: slack.appToken } },
      discord: null,
      agentSocket: null,
      heartbeatUrl,
    },
    dataDir,
    codeVersion: '0.0.0',
    command: 'lockstep start',
    endpoints: { slackApiUrl: slack.apiUrl },
  });
  await once(child, 'message');
  return { slack, child };
}

test.concurrent('it stops while the process is frozen, doctor says so, and no log has the URL', async (context) => {
  const { expect } = context;
  const { cleanup, config, dataDir, heartbeatUrl, awaitHeartbeat, awaitSilence } = await setUp(context);
  const webhook = await startReceiver();
  const variables = {
    LOCKSTEP_HEARTBEAT_URL: heartbeatUrl,
    LOCKSTEP_WEBHOOK_URL: `http://${webhook.host}/page`,
    LOCKSTEP_LOG_LEVEL: 'debug',
  };
  const paths = ['--config', config, '--data', dataDir];
  const { child, ended } = launch(['start', ...paths], '', undefined, variables);
  cleanup.push(
    () => webhook.close(),
    async () => child.kill('SIGKILL'),
  );
  async function readCheck() {
    const { stdout } = await runWith(variables, ['doctor', '--json', ...paths]);
    expect(stdout).not.toContain('s3cret');
    return JSON.parse(stdout).checks.find(({ id }) => id === 'heartbeat').state;
  }

  await awaitHeartbeat();
  await expect.poll(readCheck, WAIT).toBe('ok');
  child.kill('SIGSTOP');
  await awaitSilence();
  await expect.poll(readCheck, { ...WAIT, interval: 15_000 }).toBe('warn');
  child.kill('SIGCONT');
  await awaitHeartbeat();

  await webhook.close();
  await awaitSilence();
  expect(await readCheck()).toBe('fail');
  child.kill('SIGTERM');
  const { code, stdout, stderr } = await ended;
  expect(code).toBe(0);
  expect(stderr).toContain('no heartbeat was delivered');
  expect(stdout + stderr).not.toContain('s3cret');
});

test.concurrent('it stops while the probes hang', async (context) => {
  const world = await setUp(context);
  const { child } = await forkWithSlack(world);
  child.send('hang');
  await world.awaitHeartbeat();
  await world.awaitSilence();
  child.send('release');
  await world.awaitHeartbeat();
});

test.concurrent('it stops while the only chat is gone', async (context) => {
  const world = await setUp(context);
  const { slack } = await forkWithSlack(world);
  await world.awaitHeartbeat();
  const outage = { kind: 'status', status: 503 };
  slack.fail('*', outage, Infinity);
  await world.awaitSilence();
  slack.fail('*', outage, 0);
  await world.awaitHeartbeat();
});
