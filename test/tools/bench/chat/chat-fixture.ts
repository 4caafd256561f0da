/**
 * Fixture for the chat benchmarks: both strict test servers, a simulated cluster, and a cluster whose three members
 * accept TCP connections but never respond. Each platform has ten channels, so that replies can be attributed to
 * commands by channel.
 */
import { join } from 'node:path';
import { requireClusterName, requireMemberName } from '../../../../src/domain/common/ids.ts';
import type { ClusterConfig } from '../../../../src/domain/observation/cluster-config.ts';
import { openListener } from '../../../../src/simulator/host/listener.ts';
import { runSimulator } from '../../../../src/simulator/run.ts';
import { loadChatClusters, openDiscord, openSlack, type Cleanup } from '../../../support/e2e/chat-world.ts';
import type { DiscordServer } from '../../../support/discord/server.ts';
import type { SlackServer } from '../../../support/slack/server.ts';
import { makeTemporaryDirectory } from '../../../support/system/temporary-directory.ts';
import { startLockstep, type LockstepProcess } from './process.ts';

export const CHANNELS = 10;
/** A user with read-only access. Each channel has its own, because a user is limited to ten commands per minute. */
export function viewer(n: number): { readonly slack: string; readonly discord: string } {
  return { slack: `U01VIEW${String(n)}`, discord: `8500000000000001${String(n).padStart(2, '0')}` };
}

/** The test servers and the Lockstep process that both phases of the benchmark use. */
export interface ChatFixture {
  readonly slack: SlackServer;
  readonly discord: DiscordServer;
  readonly lockstep: LockstepProcess;
  readonly clusters: readonly ClusterConfig[];
  readonly dataDir: string;
}

export function slackChannel(n: number): string {
  return `C02N${String(n).padStart(3, '0')}`;
}

export function discordChannel(n: number): string {
  return `8700000000000000${String(n).padStart(2, '0')}`;
}

const BLACK_HOLES = 3;

/** `deliveries` is the number of times that each event is delivered. */
export async function openChatFixture(cleanup: Cleanup, { deliveries = 2 } = {}): Promise<ChatFixture> {
  const slack = await openSlack(cleanup, 'enforce');
  const discord = await openDiscord(cleanup);
  const viewers = Array.from({ length: CHANNELS }, (_, n) => viewer(n));
  for (const [n, { slack: inSlack, discord: inDiscord }] of viewers.entries()) {
    slack.addUser(inSlack, `vera${n}`);
    discord.addUser(inDiscord, `vera${n}`);
    discord.addChannel(discordChannel(n), `talk-${n}`);
    slack.addChannel(
      slackChannel(n),
      `talk-${n}`,
      viewers.map((one) => one.slack),
    );
  }
  const folder = makeTemporaryDirectory('lockstep-bench-chat-');
  cleanup.push(async () => folder.remove());
  const simulator = await runSimulator({ scenario: 'downgraded-all', dir: join(folder.path, 'rehearsal'), idleMs: 0 });
  cleanup.push(() => simulator.close());
  const [real] = loadChatClusters(simulator.config, { slack: true, discord: true });
  if (real === undefined) throw new Error('the simulator configuration has no cluster');
  const clusters = [real, await createUnresponsiveCluster(cleanup, real)];
  slack.deliverTimes(deliveries);
  discord.deliverTimes(deliveries);
  const dataDir = join(folder.path, 'data');
  const { botToken, appToken, apiUrl } = slack;
  const { token, guildId } = discord;
  const lockstep = await startLockstep({
    clusters,
    dataDir,
    slack: { botToken, appToken, apiUrl },
    discord: { token, guildId, apiUrl: discord.apiUrl },
    level: 'error',
  });
  cleanup.push(() => lockstep.stop());
  return { slack, discord, lockstep, clusters, dataDir };
}

async function createUnresponsiveCluster(cleanup: Cleanup, real: ClusterConfig): Promise<ClusterConfig> {
  const holes = [];
  for (let n = 1; n <= BLACK_HOLES; n += 1) {
    const hole = await openListener({ host: '127.0.0.1', port: 0 }, () => undefined);
    cleanup.push(() => hole.close());
    holes.push({ name: requireMemberName(`dark${n}`), host: '127.0.0.1', port: hole.port });
  }
  const channels = { slack: null, discord: null };
  return { ...real, name: requireClusterName('dark'), members: holes, channels };
}
