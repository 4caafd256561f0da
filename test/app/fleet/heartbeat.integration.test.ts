/** The heartbeat goes on exactly while Lockstep could raise an alarm. */
import { expect, onTestFinished, test } from 'vitest';
import { checkHeartbeat } from '../../../src/app/watch/heartbeat-status.ts';
import { sendHeartbeats } from '../../../src/app/watch/heartbeat.ts';
import { err, ok } from '../../../src/domain/common/result.ts';
import { SILENT_LOG } from '../../support/system/silent-log.ts';
import { listCalls, startTeam } from './team.ts';

async function start({ hasWebhook = false } = {}, ...specs) {
  const team = await startTeam(...(specs.length === 0 ? ['staging', 'prod'] : specs));
  const { deps, watch } = team.process;
  const outside = { chats: ['slack'], answer: async () => ok('accepted'), count: 0 };
  const stopping = new AbortController();
  onTestFinished(() => stopping.abort());
  const options = {
    receiver: {
      send() {
        outside.count += 1;
        return outside.answer();
      },
    },
    listOverdue: () => watch.listOverdue(),
    listReachableChats: async () => outside.chats,
  };
  void sendHeartbeats({ ...deps, webhook: hasWebhook ? deps.webhook : undefined }, options, stopping.signal);
  return {
    team,
    outside,
    stopping,
    /** Lets a change take effect, and then counts the heartbeats of five minutes. */
    countHeartbeats: async (): Promise<number> => {
      await team.wait(4.9 * 60);
      const before = outside.count;
      await team.watch(5);
      return outside.count - before;
    },
    check: async () => checkHeartbeat(team.store, { isConfigured: true, now: team.clock.nowMs() })[0],
  };
}

const failing = (pattern: RegExp) => ({ state: 'fail', detail: expect.stringMatching(pattern) });

test('it is sent once a minute, also during an outage and a mute, but not in the first minute', async () => {
  const { team, outside, countHeartbeats, check } = await start();
  await team.wait(50);
  expect(outside.count).toBe(0);
  team.setLink('down', ['staging']);
  team.sites.prod.cutPower(['m2', 'm3']);
  await team.type('Ada', 'watch mute prod 1h');
  expect(await countHeartbeats()).toBe(5);
  expect(await check()).toMatchObject({ state: 'ok' });
});

test('a long probe interval does not stop it', async () => {
  const { countHeartbeats } = await start({}, { name: 'prod', watchEveryMs: 3_600_000 });
  expect(await countHeartbeats()).toBe(5);
});

test.for(['hang', 'throw'])("it stops while one cluster's probes %s", async (fault) => {
  const { team, countHeartbeats, check } = await start();
  const { prober } = team.process.deps;
  // The fleet would fail the test for a logged error.
  team.process.deps.log = SILENT_LOG;
  const probe = prober.probe.bind(prober);
  const { promise: repaired, resolve: repair } = createGate();
  let isBroken = true;
  prober.probe = async (cluster, options) => {
    if (isBroken && cluster.name === 'prod') await (fault === 'hang' ? repaired : Promise.reject(new Error('a bug')));
    return probe(cluster, options);
  };
  expect(await countHeartbeats()).toBe(0);
  expect(await check()).toMatchObject(failing(/probes of prod do not complete/));
  isBroken = false;
  repair();
  expect(await countHeartbeats()).toBe(5);
});

function createGate() {
  const gate = {};
  gate.promise = new Promise((resolve) => (gate.resolve = resolve));
  return gate;
}

test('it stops while no cluster is monitored', async () => {
  const { team, countHeartbeats, check } = await start();
  await team.type('Ada', 'watch off staging');
  expect(await countHeartbeats()).toBe(5);
  await team.type('Ada', 'watch off prod');
  expect(await countHeartbeats()).toBe(0);
  expect(await check()).toMatchObject(failing(/no cluster is monitored/));
});

test('it stops if alerts have nowhere to go', async () => {
  const { countHeartbeats, check } = await start({}, { name: 'prod', channels: { slack: null, discord: null } });
  expect(await countHeartbeats()).toBe(0);
  expect(await check()).toMatchObject(failing(/no monitored cluster has a chat channel/));
});

test('it stops while a connected chat refuses an alert', async () => {
  const { team, countHeartbeats } = await start();
  team.faults.channel = 'the bot is not in the channel';
  team.sites.prod.cutPower(['m2']);
  expect(await countHeartbeats()).toBe(0);
  team.faults.channel = null;
  await team.watch(10);
  expect(await countHeartbeats()).toBe(5);
});

test('a webhook stands in for the chat, until it fails too', async () => {
  const { team, outside, countHeartbeats, check } = await start({ hasWebhook: true });
  outside.chats = [];
  expect(await countHeartbeats()).toBe(5);
  team.faults.webhook = 'The receiver answered with HTTP 500.';
  team.sites.prod.cutPower(['m2']);
  expect(await countHeartbeats()).toBe(0);
  expect(await check()).toMatchObject(failing(/staging and prod would reach no chat/));
  outside.chats = ['slack'];
  expect(await countHeartbeats()).toBe(5);
});

test('a receiver that hangs delays no alert', async () => {
  const { team, outside } = await start();
  outside.answer = () => createGate().promise;
  await team.watch(2);
  team.sites.prod.cutPower(['m2']);
  expect(listCalls(await team.watch(2))).toHaveLength(1);
  expect(outside.count).toBe(1);
});

test('doctor warns of a receiver that answers with a web page, which gets no more requests than another', async () => {
  const { outside, countHeartbeats, check } = await start();
  outside.answer = async () => ok('web-page');
  expect(await countHeartbeats()).toBe(5);
  expect(await check()).toMatchObject({ state: 'warn', next: expect.stringContaining('/api/push/') });
});

test('doctor shows why the receiver refuses, and that a stopped service sends nothing', async () => {
  const { team, outside, stopping, check } = await start();
  outside.answer = async () => err('The receiver answered with HTTP 404.');
  await team.watch(2);
  expect(await check()).toMatchObject(failing(/HTTP 404/));
  stopping.abort();
  await team.watch(3);
  expect(await check()).toMatchObject({ state: 'warn', detail: expect.stringMatching(/No service/) });
});
