/**
 * Drops both chat sockets repeatedly while users send commands and a run is in progress. Slack commands are sent while
 * the socket is connected, because Slack itself shows the user an error otherwise. Discord commands are sent while
 * disconnected and arrive when the session resumes.
 */
import { DISCORD, SLACK } from '../../../support/e2e/chat-world.ts';
import { helpFor, type BenchCommand } from './replies.ts';
import { CHANNELS, discordChannel, slackChannel, viewer, type ChatFixture } from './chat-fixture.ts';

/** Lockstep doubles its delay after each Slack connection that lasted less than 10 s. The sixth delay is 8 s. */
const DROPS = 6;
const RECONNECT_TIMEOUT_MS = 15_000;
const COMMANDS = ['status', 'explain', 'recover', 'approve', 'reject'];

export interface DropResult {
  readonly slackDrops: number;
  readonly resumes: number;
  readonly typed: readonly BenchCommand[];
  /** Commands that were never acknowledged. */
  readonly lost: readonly string[];
}

export async function dropSockets(stage: ChatFixture, channel: number): Promise<DropResult> {
  const { slack, discord, lockstep } = stage;
  await beginRun(stage);
  const sockets = slack.sockets.total();
  const resumed = discord.gateway.resumes();
  const typed: BenchCommand[] = [];
  const lost: string[] = [];
  const pending: Promise<unknown>[] = [];
  for (let n = 0; n < DROPS; n += 1) {
    const command = helpFor(COMMANDS[n % COMMANDS.length] ?? 'status');
    typed.push(command);
    const person = viewer(n % CHANNELS);
    await within(slack.sockets.connected(1), RECONNECT_TIMEOUT_MS, 'the Slack socket');
    await within(discord.gateway.connected(1), RECONNECT_TIMEOUT_MS, 'the Discord session');
    const ack = await slack.command(person.slack, slackChannel(channel), command.line).ack;
    if (ack.kind === 'failed') lost.push(`Slack "${command.line}": ${ack.reason}`);
    slack.sockets.drop();
    discord.gateway.drop();
    pending.push(discord.slash(person.discord, discordChannel(channel), command.command, command.options).response);
  }
  await within(Promise.all(pending), RECONNECT_TIMEOUT_MS, 'a reply to a Discord command').catch((error: unknown) =>
    lost.push(String(error)),
  );
  await within(slack.sockets.connected(1), RECONNECT_TIMEOUT_MS, 'the Slack socket');
  await lockstep.settle(60_000);
  return { slackDrops: slack.sockets.total() - sockets, resumes: discord.gateway.resumes() - resumed, typed, lost };
}

/** Requests a recovery in Slack and approves it in Discord, so that a run is in progress. */
export async function beginRun({ slack, discord, lockstep }: ChatFixture): Promise<void> {
  const before = lockstep.count('slack', 'handled');
  slack.command(SLACK.ada, SLACK.channel, 'recover rehearsal');
  await lockstep.until(() => lockstep.count('slack', 'handled') > before, 'the plan', 40_000);
  await within(
    discord.slash(DISCORD.ben, DISCORD.channel, 'approve', {}).response,
    RECONNECT_TIMEOUT_MS,
    'the approval',
  );
}

export async function within<T>(work: Promise<T>, ms: number, what: string): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`${what}: timed out after ${ms / 1000} s`)), ms);
  });
  try {
    return await Promise.race([work, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
