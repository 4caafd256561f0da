/**
 * Chat benchmark. One Lockstep process connects to the strict Slack (Socket Mode) and Discord test servers, while three
 * members never respond and every event is delivered twice. It receives 50 commands at once on each platform, then its
 * sockets are dropped six times during a run. Exits 1 unless first responses arrive in time, every command gets exactly
 * one reply, and every card matches the database.
 */
import { availableParallelism, loadavg } from 'node:os';
import { closeAll, type Cleanup } from '../../support/e2e/chat-world.ts';
import { listDiscordReplies, checkReplies, COMMAND_MIX, listSlackReplies, type BenchCommand } from './chat/replies.ts';
import { sendBurst } from './chat/burst.ts';
import { checkCards } from './chat/cards.ts';
import { dropSockets } from './chat/drops.ts';
import { CHANNELS, discordChannel, openChatFixture, slackChannel, type ChatFixture } from './chat/chat-fixture.ts';
import { quantile } from './stats.ts';

/** Slack and Discord both allow 3 s for the first response. */
const FIRST_ANSWER_LIMIT_MS = 1_000;
/** Index of the channel that receives commands while sockets are dropped. */
const DROP_CHANNEL = 0;
const MAX_SHOWN = 10;

export async function benchChat(): Promise<boolean> {
  const cleanup: Cleanup = [];
  try {
    return await measure(await openChatFixture(cleanup));
  } finally {
    await closeAll(cleanup);
  }
}

async function measure(stage: ChatFixture): Promise<boolean> {
  const { lockstep } = stage;
  const first = await sendBurst(stage);
  print(
    `\nChat: ${first.commands} commands at once on each platform, each delivered twice; three members never respond`,
  );
  const inTime = [printLatency('Slack', first.slack), printLatency('Discord', first.discord)].every(Boolean);
  print(`  load average ${(loadavg()[0] ?? 0).toFixed(1)} on ${availableParallelism()} cores`);
  const answered = printCheck('exactly one reply per command', [
    ...first.lost,
    ...checkChannels(stage, COMMAND_MIX, []),
  ]);
  const drops = await dropSockets(stage, DROP_CHANNEL);
  print(`  sockets dropped: Slack reconnected ${drops.slackDrops} times, Discord resumed ${drops.resumes} times`);
  const noneLost = printCheck('no command lost, none answered twice', [
    ...drops.lost,
    ...checkChannels(stage, COMMAND_MIX, drops.typed),
  ]);
  await lockstep.stop();
  const cards = await checkCards(stage);
  const once = cards.runs.join() === 'succeeded' && cards.approvals === 1;
  print(`  runs ${cards.runs.join(', ')}, approved ${cards.approvals} time${once ? '' : 's   WRONG'}`);
  const shown = printCheck(`${cards.cards} cards match the database`, cards.wrong);
  const rules = printCheck('platform API rules followed', listViolations(stage));
  return inTime && answered && noneLost && once && shown && rules;
}

function printLatency(platform: string, ms: readonly number[]): boolean {
  if (ms.length === 0) return printCheck(`${platform}: first response`, ['none']);
  const p99 = quantile(ms, 0.99);
  const met = p99 <= FIRST_ANSWER_LIMIT_MS;
  const figure = (value: number): string => `${value.toFixed(0)} ms`.padStart(8);
  print(
    `  ${`${platform}: first response`.padEnd(42)} p50 ${figure(quantile(ms, 0.5))}   p99 ${figure(p99)}   (at most ${FIRST_ANSWER_LIMIT_MS} ms)${met ? '' : '   OVER'}`,
  );
  return met;
}

function checkChannels(
  { slack, discord }: ChatFixture,
  typed: readonly BenchCommand[],
  dropped: readonly BenchCommand[],
): readonly string[] {
  return Array.from({ length: CHANNELS }, (_, n) => {
    const expected = n === DROP_CHANNEL ? [...typed, ...dropped] : typed;
    return [
      ...checkReplies(`Slack, channel ${n}`, expected, listSlackReplies(slack, slackChannel(n))),
      ...checkReplies(`Discord, channel ${n}`, expected, listDiscordReplies(discord, discordChannel(n))),
    ];
  }).flat();
}

function listViolations({ slack, discord }: ChatFixture): readonly string[] {
  return [...slack.violations, ...discord.violations].map(
    ({ kind, where, detail }) => `${kind} at ${where}: ${detail}`,
  );
}

/** Prints the result of a check. Returns true if it found no problems. */
function printCheck(what: string, problems: readonly string[]): boolean {
  print(`  ${what.padEnd(42)} ${problems.length === 0 ? 'yes' : `${problems.length} WRONG`}`);
  for (const line of problems.slice(0, MAX_SHOWN)) print(`      ${line}`);
  return problems.length === 0;
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}
