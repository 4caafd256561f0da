/**
 * Sends 50 commands at once on each platform, each delivered twice, and collects the time to first response as measured
 * by the test servers.
 */
import { COMMAND_MIX } from './replies.ts';
import { within } from './drops.ts';
import { CHANNELS, discordChannel, slackChannel, viewer, type ChatFixture } from './chat-fixture.ts';

export interface BurstResult {
  readonly commands: number;
  /** Time from delivery to acknowledgment, in ms. */
  readonly slack: readonly number[];
  readonly discord: readonly number[];
  /** Commands that got no first response. */
  readonly lost: readonly string[];
}

const FIRST_RESPONSE_TIMEOUT_MS = 15_000;
const REPLIES_TIMEOUT_MS = 60_000;

export async function sendBurst({ slack, discord, lockstep }: ChatFixture): Promise<BurstResult> {
  const channels = Array.from({ length: CHANNELS }, (_, n) => n);
  const all = channels.flatMap((n) => COMMAND_MIX.map((typed) => ({ n, typed })));
  const lost: string[] = [];
  const requests = all.map(({ n, typed }) => ({
    slack: slack.command(viewer(n).slack, slackChannel(n), typed.line).ack,
    discord: discord.slash(viewer(n).discord, discordChannel(n), typed.command, typed.options).response,
  }));
  const inSlack = requests.map(async (request) => {
    const ack = await within(request.slack, FIRST_RESPONSE_TIMEOUT_MS, 'the first response in Slack');
    if (ack.kind === 'failed') throw new Error(`Slack: ${ack.reason}`);
    return ack.afterMs;
  });
  const inDiscord = requests.map(
    async (request) =>
      (await within(request.discord, FIRST_RESPONSE_TIMEOUT_MS, 'the first response in Discord')).afterMs,
  );
  const measured = async (answers: readonly Promise<number>[]): Promise<readonly number[]> =>
    (await Promise.allSettled(answers)).flatMap((answer) => {
      if (answer.status === 'fulfilled') return [answer.value];
      lost.push(String(answer.reason));
      return [];
    });
  const [slackMs, discordMs] = await Promise.all([measured(inSlack), measured(inDiscord)]);
  const handled = (): boolean =>
    (['slack', 'discord'] as const).every((platform) => lockstep.count(platform, 'handled') >= all.length);
  await lockstep.until(handled, 'all replies', REPLIES_TIMEOUT_MS);
  await lockstep.settle(REPLIES_TIMEOUT_MS);
  return { commands: all.length, slack: slackMs, discord: discordMs, lost };
}
