/**
 * End-to-end test on a simulated cluster: a new revision is released to the snap channel, and monitoring announces it
 * in chat.
 *
 * @covers src/app/watch src/domain/watch
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createSshTransport } from '../../src/adapters/ssh/transport.ts';
import { createClock } from '../../src/adapters/system/clock.ts';
import { createIds } from '../../src/adapters/system/ids.ts';
import { createTimers } from '../../src/adapters/system/timers.ts';
import { startWatch } from '../../src/app/watch/start-watch.ts';
import { logPatterns, releaseTable } from '../../src/lxd/data/index.ts';
import { createLockstep } from '../../src/bootstrap.ts';
import type { ChatPort } from '../../src/ports/chat.ts';
import { createUpdateReader } from '../../src/probe/update-reader.ts';
import { createProber } from '../../src/probe/prober.ts';
import { runSimulator } from '../../src/simulator/run.ts';
import { requireCluster } from '../support/contract/cluster.ts';
import { SILENT_LOG } from '../support/system/silent-log.ts';

const PERIOD_MS = 500;

test('announces a newer revision in the channel once, even across a restart', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'lockstep-channel-'));
  const scripts: string[] = [];
  const simulator = await runSimulator({
    scenario: 'newer-in-channel',
    dir: join(dir, 'rehearsal'),
    idleMs: 0,
    onText: (_member, text) => scripts.push(text),
  });
  for (const member of simulator.world.state.members) member.held = member.name === 'm3';
  const cluster = { ...requireCluster(simulator.config), watchEveryMs: PERIOD_MS };
  const posted: string[] = [];

  /**
   * Runs a Lockstep process with monitoring until `isEnough` is true at the start of a probe. Returns the number of
   * snap store queries.
   */
  async function watchUntil(isEnough: (probes: number) => boolean): Promise<number> {
    const lockstep = await createLockstep({
      clusters: [cluster],
      dataDir: join(dir, 'data'),
      agentSocket: null,
      log: SILENT_LOG,
      codeVersion: 'test',
      command: 'test',
      chats: [recordingChat(posted)],
      minEditMs: 0,
      helpNotes: [],
      localChecks: async () => [],
    });
    if (!lockstep.ok) throw new Error(lockstep.error.text);
    const running = lockstep.value;
    const { deps } = running;
    const before = countStoreQueries();
    await running.handle({
      deliveryId: deps.ids.messageId(),
      person: { platform: 'console', id: 'alice', displayName: 'alice', groups: [], osUser: 'tester' },
      address: { platform: 'console', channel: 'test', user: null, thread: null },
      body: { kind: 'line', text: `watch on ${cluster.name}` },
      detached: new AbortController().signal,
    });
    let probes = 0;
    await new Promise<void>((resolve) => {
      const watch = startWatch(deps, {
        onProbe: () => {
          probes += 1;
          if (isEnough(probes)) void watch.stop().then(resolve);
        },
      });
    });
    await running.outboxIdle();
    // An available update is announced without opening an incident.
    expect(deps.store.listIncidents({})).toEqual([]);
    await running.stop();
    return countStoreQueries() - before;
  }

  function countStoreQueries(): number {
    return scripts.filter((text) => text.includes('snap refresh --list')).length;
  }

  try {
    const listAnnouncements = (): readonly string[] => posted.filter((text) => text.includes('offers LXD'));
    expect(await watchUntil(() => listAnnouncements().length > 0)).toBe(1);
    expect(listAnnouncements()).toHaveLength(1);
    expect(listAnnouncements()[0]).toContain(
      'Channel 5.21/stable offers LXD 5.21.3: revision 32455, 402 API extensions; m1, m2 and m3 have 5.21.2 (387 API extensions)',
    );
    expect(listAnnouncements()[0]).toContain('not held on m1 and m2');
    expect(listAnnouncements()[0]).toContain('so that you can upgrade all members together');
    expect(listAnnouncements()[0]).toContain(`hold ${cluster.name}`);
    expect(await watchUntil((probes) => probes === 4)).toBe(0);
    expect(listAnnouncements()).toHaveLength(1);
  } finally {
    await simulator.close();
    rmSync(dir, { recursive: true, force: true });
  }
});

test('reports the update as unknown if the snap store hangs or refuses, without delaying probes', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'lockstep-store-'));
  const simulator = await runSimulator({ scenario: 'newer-in-channel', dir, idleMs: 0 });
  const [first, second] = simulator.world.state.members;
  first!.faults.store = 'hangs';
  second!.faults.store = 'refuses';
  const cluster = requireCluster(simulator.config);
  const parts = { clock: createClock(), timers: createTimers(), log: SILENT_LOG };
  const connect = () => createSshTransport(parts);
  const transport = connect();
  const ids = createIds();
  const reader = createUpdateReader({ connect, ids });
  const prober = createProber({ ...parts, transport, ids, releases: releaseTable, patterns: logPatterns });
  const stopping = new AbortController();
  try {
    const [m1, m2, m3] = cluster.members;
    const hanging = reader.read(cluster, m1!, stopping.signal);
    expect(await reader.read(cluster, m2!, stopping.signal)).toMatchObject({
      kind: 'unknown',
      text: expect.stringContaining('cannot list updates'),
    });
    expect(await reader.read(cluster, m3!, stopping.signal)).toMatchObject({ kind: 'offered', revision: '32455' });
    const ended = { isOver: false };
    void hanging.then(() => (ended.isOver = true));
    const { members } = await prober.probe(cluster);
    expect(members.map(({ reach }) => reach.kind)).toEqual(['answered', 'answered', 'answered']);
    expect(members.map(({ facts }) => facts?.failedParts)).toEqual([[], [], []]);
    expect(ended.isOver).toBe(false);
    stopping.abort();
    expect(await hanging).toMatchObject({ kind: 'unknown' });
  } finally {
    stopping.abort();
    await transport.close();
    await simulator.close();
    rmSync(dir, { recursive: true, force: true });
  }
});

function recordingChat(posted: string[]): ChatPort {
  return {
    platform: 'console',
    async post(_address, { message }) {
      posted.push(JSON.stringify(message));
      return { kind: 'delivered', externalId: `c${posted.length}` };
    },
    edit: async (_address, externalId) => ({ kind: 'delivered', externalId }),
  };
}
