/**
 * Tests a recovery from a terminal that is attached to the service, while the chat in which it was requested is down.
 *
 * @covers src/cli/console/attached-console.ts src/outbox
 */
import { afterEach, describe, expect, test } from 'vitest';
import { readVersion } from '../../../src/cli/shared/installation.ts';
import { runSimulator } from '../../../src/simulator/run.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import {
  closeAll,
  loadChatClusters,
  openService,
  openSlack,
  SLACK,
  type Cleanup,
} from '../../support/e2e/chat-world.ts';
import { openWindow } from '../../support/e2e/window.ts';

const cleanup: Cleanup = [];
afterEach(() => closeAll(cleanup));

describe.skipIf(process.platform !== 'linux')('a terminal attached to the service', () => {
  test('approves a run that was requested in chat and shows its live card', async () => {
    const folder = makeTemporaryDirectory();
    const simulator = await runSimulator({
      scenario: 'downgraded-all',
      dir: folder.path,
      idleMs: 0,
      heartbeatMs: 1000,
    });
    cleanup.push(async () => {
      await simulator.close();
      folder.remove();
    });
    const slack = await openSlack([], 'record');
    const clusters = loadChatClusters(simulator.config, { slack: true, discord: false });
    const { dataDir, recorder, service } = await openService(cleanup, { clusters, slack, codeVersion: readVersion() });
    slack.command(SLACK.ada, SLACK.channel, 'recover rehearsal');
    await recorder.untilHandled(1);
    await service.lockstep.outboxIdle();
    await slack.close();

    const window = openWindow(['console', '--data', dataDir, '--as', 'ben'], { columns: 100, rows: 40 });
    await window.shows(/Attached to the Lockstep \S+ service[^]*ben>$/);
    window.type('approve\r');
    await window.shows(/after this step/);
    await window.shows(/(recovered|mitigated after|succeeded)[^]*ben>$/);
    expect(window.terminal.everything).not.toMatch(/after this step/);
    window.type('exit\r');
    expect(await window.ended).toBe(0);
    expect(service.lockstep.store.listRuns({})[0]?.state).toBe('succeeded');
  });

  test('shows the alert of a cluster that has a channel, also if it attaches afterward', async () => {
    const folder = makeTemporaryDirectory();
    const simulator = await runSimulator({ scenario: 'stopped-all', dir: folder.path, idleMs: 0 });
    cleanup.push(async () => {
      await simulator.close();
      folder.remove();
    });
    const slack = await openSlack(cleanup, 'record');
    const clusters = loadChatClusters(simulator.config, { slack: true, discord: false });
    const { dataDir, service } = await openService(cleanup, { clusters, slack, codeVersion: readVersion() });
    const attach = () => openWindow(['console', '--data', dataDir, '--as', 'ada'], { columns: 100, rows: 60 });
    const alert = /LXD is (down|stopped) on all 3 members[^]*Acknowledge/;

    const early = attach();
    await early.shows(/Attached to[^]*ada>$/);
    expect(service.lockstep.store.listIncidents({})).toEqual([]);
    clusters[0] = { ...clusters[0], watchEveryMs: 2000 };
    service.reconfigured();
    await early.shows(alert);

    const late = attach();
    await late.shows(alert);
    late.type('1\r');
    await late.shows(/acknowledged/i);
    expect(service.lockstep.store.listIncidents({})).toMatchObject([{ state: 'acknowledged' }]);
    for (const window of [early, late]) {
      window.type('exit\r');
      expect(await window.ended).toBe(0);
    }
  });
});
