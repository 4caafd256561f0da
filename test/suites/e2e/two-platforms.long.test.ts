/**
 * Tests one installation on Slack and Discord at once: cross-platform approval, simultaneous clicks, and an outage of
 * one platform.
 *
 * @covers src/adapters/discord src/adapters/slack src/outbox
 */
import { afterEach, describe, expect, test } from 'vitest';
import { runSimulator } from '../../../src/simulator/run.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import {
  closeAll,
  loadChatClusters,
  openDiscord,
  openService,
  openSlack,
  SLACK,
  type Cleanup,
} from '../../support/e2e/chat-world.ts';
import { getLatestRevision } from '../../support/e2e/recorder.ts';
import { openBothPlatforms, recoverAcross, runCards } from '../../support/e2e/two-platforms.ts';

const cleanup: Cleanup = [];
afterEach(() => closeAll(cleanup));

async function startSimulatedCluster(): Promise<string> {
  const folder = makeTemporaryDirectory();
  const simulator = await runSimulator({ scenario: 'downgraded-all', dir: folder.path, idleMs: 0, heartbeatMs: 1000 });
  cleanup.push(async () => {
    await simulator.close();
    folder.remove();
  });
  return simulator.config;
}

describe.skipIf(process.platform !== 'linux')('Slack and Discord at once', () => {
  test.each(['slack', 'discord'] as const)(
    'shows the cards and the outcome on both when a run is requested on %s and approved on the other',
    async (platform) => {
      const both = await openBothPlatforms(cleanup, await startSimulatedCluster());
      await recoverAcross(both, platform, 'rehearsal');
    },
  );

  test('records one decision when Approve is clicked on both platforms at the same time', async () => {
    const both = await openBothPlatforms(cleanup, await startSimulatedCluster());
    await both.on.slack.type('ada', { command: 'recover', options: { cluster: 'rehearsal' } });
    const before = both.recorder.handled();
    await Promise.all([both.on.slack.click('ben', 'Approve'), both.on.discord.click('ben', 'Approve')]);
    await both.recorder.untilHandled(before + 2);
    await both.service.lockstep.outboxIdle();
    const [run] = both.service.lockstep.store.listRuns({});
    const approvals = run?.approvals ?? [];
    expect(approvals).toHaveLength(1);
    expect(run?.state).toBe('succeeded');
    const privateReplies = both.recorder.messages.filter(({ address }) => address.user !== null);
    expect(privateReplies).toHaveLength(1);
    expect(JSON.stringify(privateReplies.map(getLatestRevision))).toContain('already-decided');
    const states = runCards(both).map((card) => getLatestRevision(card).data);
    expect(states).toHaveLength(2);
    expect(states[0]).toEqual(states[1]);
  });

  test('reports an outage of one platform on the other, which keeps working', async () => {
    const slack = await openSlack(cleanup);
    const discord = await openDiscord(cleanup);
    discord.revokeToken();
    const clusters = loadChatClusters(await startSimulatedCluster(), { slack: true, discord: true });
    const { recorder, said, service } = await openService(cleanup, { clusters, slack, discord });
    expect(said.join('\n')).toMatch(
      /Slack: connected as[^]*Discord: not connected yet|Discord: not connected yet[^]*Slack: connected as/,
    );
    const [notice] = slack.messages(SLACK.channel);
    expect(notice?.text).toContain('Discord is disconnected');
    const before = recorder.handled();
    slack.command(SLACK.ada, SLACK.channel, 'recover rehearsal');
    await recorder.untilHandled(before + 1);
    await slack.until(() => slack.messages(SLACK.channel).some(({ text }) => text.includes('approval needed')));
    expect(service.lockstep.store.listRuns({})[0]?.state).toBe('awaiting-approval');
    // The Discord cards stay in the outbox until Discord is reachable again.
    expect(service.lockstep.store.pendingCards()).toBeGreaterThan(0);
  });
});
