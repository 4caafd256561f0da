/**
 * Helpers for a recovery that is requested on one chat platform and approved on the other. They work with any
 * configured cluster.
 */
import { expect } from 'vitest';
import type { Platform } from '../../../src/domain/common/person.ts';
import type { ClusterConfig } from '../../../src/domain/observation/cluster-config.ts';
import type { DiscordServer } from '../discord/server.ts';
import type { SlackServer } from '../slack/server.ts';
import {
  loadChatClusters,
  openDiscord,
  openService,
  openSlack,
  type Cleanup,
  type RunningService,
  SLACK,
} from './chat-world.ts';
import { listRecordedData, getLatestRevision, type RecordedMessage } from './recorder.ts';
import { createDiscordDriver, createSlackDriver, type PlatformDriver } from './platform-drivers.ts';

export interface DualPlatformService extends RunningService {
  readonly slack: SlackServer;
  readonly discord: DiscordServer;
  readonly on: Readonly<Record<'slack' | 'discord', PlatformDriver>>;
  readonly clusters: readonly ClusterConfig[];
}

export async function openBothPlatforms(cleanup: Cleanup, configPath: string): Promise<DualPlatformService> {
  const slack = await openSlack(cleanup, 'record');
  const discord = await openDiscord(cleanup);
  const clusters = loadChatClusters(configPath, { slack: true, discord: true });
  const running = await openService(cleanup, { clusters, slack, discord });
  const { recorder, service } = running;
  const on = {
    slack: createSlackDriver(slack, filterRecorder(running, 'slack'), service.lockstep, 'socket'),
    discord: createDiscordDriver(discord, filterRecorder(running, 'discord'), service.lockstep),
  };
  return { ...running, recorder, slack, discord, on, clusters };
}

/** Returns a view of the shared recorder that contains only the messages of one platform. */
function filterRecorder({ recorder }: RunningService, platform: Platform): RunningService['recorder'] {
  return {
    ...recorder,
    get messages() {
      return recorder.messages.filter(({ address }) => address.platform === platform);
    },
  };
}

/** Returns the run cards. Each run has one card per platform. */
export function runCards({ recorder }: RunningService): readonly RecordedMessage[] {
  return recorder.messages.filter((each) => listRecordedData(each).some(({ kind }) => kind === 'plan'));
}

/**
 * Requests a recovery on one platform and approves it on the other. Asserts that both platforms show the run card in
 * the incident thread and report the outcome.
 */
export async function recoverAcross(
  both: DualPlatformService,
  requestedOn: 'slack' | 'discord',
  cluster: string,
): Promise<void> {
  const approvedOn = requestedOn === 'slack' ? 'discord' : 'slack';
  await both.on[requestedOn].type('ada', { command: 'recover', options: { cluster } });
  const cards = runCards(both).slice(-2);
  expect(cards.map(({ address }) => address.platform).toSorted()).toEqual(['discord', 'slack']);
  expect(cards.every(({ address }) => address.thread !== null)).toBe(true);
  await both.on[approvedOn].click('ben', 'Approve');
  for (const card of cards) {
    expect(listRecordedData(card).at(-1)).toMatchObject({ kind: 'run', state: 'succeeded' });
    expect(both.on[card.address.platform === 'slack' ? 'slack' : 'discord'].visible(card)).toContain('recovered');
  }
  const run = both.service.lockstep.store.listRuns({ limit: 1 });
  // An approval is recorded under the first of the person's linked accounts.
  expect(run[0]?.approvals.map(({ by }) => by)).toEqual([`slack:${SLACK.ben}`]);
  // Both threads must contain the same progress messages.
  const inThreads = (['slack', 'discord'] as const).map((platform) =>
    both.recorder.messages
      .filter(({ address, states }) => address.platform === platform && address.thread !== null && states.length > 0)
      .map((each) => getLatestRevision(each).message.summary)
      .filter((summary) => summary.includes(run[0]?.id ?? '?'))
      .toSorted(),
  );
  expect(inThreads[0]).toEqual(inThreads[1]);
  expect([...both.slack.violations, ...both.discord.violations]).toEqual([]);
}
