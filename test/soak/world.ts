/**
 * What the service lives in: members that fall out of step, two chats whose connections drop, people who ask and approve, and time that
 * leaps for all of them alike. Owns how each thing is done and when it is over, not how often.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { buildLayout } from '../../src/simulator/host/layout.ts';
import type { SimulatedCluster } from '../../src/simulator/model/types.ts';
import { runSimulator, type Simulator } from '../../src/simulator/run.ts';
import { DISCORD, openDiscord, openSlack, SLACK, type Cleanup } from '../e2e/support/chat-world.ts';
import { buttonLabels } from '../e2e/support/sides.ts';
import type { SlackServer } from '../support/slack/server.ts';
import type { Delivery } from '../support/slack/types.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import type { Answer, Order, ServicePlace, Sight, Size } from './service.ts';
import type { LeapingTime } from './time.ts';

const APPROVE = 'Approve';
const WATCH_EVERY_MS = 12 * 3_600_000;
/** So much of a leap is simulated on the members: enough for their heartbeats, and few starts of daemons that crash again and again. */
const LIVED_MS = 30_000;
/** For what hangs: a look takes a second or two on an idle machine. */
const PATIENCE_MS = 180_000;

export interface SoakWorld {
  readonly dataDir: string;
  start(): Promise<void>;
  stop(): Promise<void>;
  see(): Promise<Sight>;
  measure(): Promise<Size>;
  /** Leaps over a period of the watch and waits for its look. */
  look(): Promise<void>;
  /** The cluster is another one from now on, as that scenario has it. */
  become(scenario: string, seed: number): Promise<void>;
  drop(what: Dropped): Promise<void>;
  /** Ada types it in Slack, and it was taken. */
  type(line: string): Promise<void>;
  approve(on: 'slack' | 'discord'): Promise<void>;
  until(what: string, holds: (sight: Sight) => boolean, patienceMs?: number): Promise<Sight>;
  /** What was said last in Slack, for when it is not what was hoped for. */
  lastWords(): string;
  violations(): readonly string[];
}

export const DROPPED = ['slack', 'discord', 'members'] as const;
type Dropped = (typeof DROPPED)[number];

export async function openWorld(cleanup: Cleanup, time: LeapingTime): Promise<SoakWorld> {
  const slack = await openSlack(cleanup);
  const discord = await openDiscord(cleanup);
  const [members, data] = [makeTemporaryDirectory(), makeTemporaryDirectory()];
  cleanup.push(async () => {
    members.remove();
    data.remove();
  });
  const layout = buildLayout(members.path);
  let rehearsal: Simulator | null = null;
  let opened = { scenario: 'healthy', seed: 1 };
  cleanup.push(async () => rehearsal?.close());

  const child = fork(fileURLToPath(new URL('./service.ts', import.meta.url)));
  const gone = once(child, 'exit').then(() => {
    throw new Error('the process of the service ended');
  });
  gone.catch(() => undefined);
  cleanup.push(async () => {
    child.kill();
    await gone.catch(() => undefined);
  });
  const ask = async (order: Order): Promise<Sight | Size | null> => {
    const answered = once(child, 'message');
    child.send(order);
    const [answer] = (await Promise.race([answered, gone])) as [Answer];
    if ('error' in answer) throw new Error(answer.error);
    return answer.value;
  };

  /** The scripts of the members ask the machine for the time, through a stand-in that adds this. */
  const tellMembers = (): void => {
    for (const { name } of rehearsal?.world.state.members ?? []) {
      writeFileSync(join(layout.ipcDirOf(name), 'clock-offset'), `${String(time.aheadMs() / 1000)}\n`);
    }
  };
  const leap = async (aheadMs: number): Promise<void> => {
    time.leapTo(aheadMs);
    if (rehearsal !== null) skip(rehearsal.world.state, Date.now() - LIVED_MS);
    tellMembers();
    await ask({ kind: 'leap', aheadMs });
  };
  const open = async (fresh: boolean): Promise<void> => {
    await rehearsal?.close();
    rehearsal = await runSimulator({ ...opened, dir: members.path, idleMs: 0, fresh });
    tellMembers();
  };
  await open(true);

  const place: ServicePlace = {
    configPath: layout.config,
    dataDir: data.path,
    slack: { apiUrl: slack.apiUrl, botToken: slack.botToken, appToken: slack.appToken },
    discord: { apiUrl: discord.apiUrl, token: discord.token, guildId: discord.guildId },
    watchEveryMs: WATCH_EVERY_MS,
  };
  const see = async (): Promise<Sight> => (await ask({ kind: 'see' })) as Sight;
  const until: SoakWorld['until'] = async (what, holds, patienceMs = PATIENCE_MS) => {
    const begun = time.realMs();
    for (;;) {
      const sight = await see();
      if (holds(sight)) return sight;
      if (time.realMs() - begun > patienceMs) throw new Error(`waited in vain until ${what}: ${JSON.stringify(sight)}`);
      await sleep(100);
    }
  };
  const connected = async (): Promise<void> => {
    await slack.sockets.connected(1);
    await discord.gateway.connected(1);
  };
  /**
   * After a leap in time, Slack's SDK takes its last ping for unanswered and replaces the socket. What met no socket never reached
   * Lockstep, and is sent again over the next one.
   */
  const deliver = async (send: () => Delivery | null): Promise<void> => {
    await connected();
    if ((await send()?.ack)?.kind === 'acked') return;
    await connected();
    const ack = await send()?.ack;
    if (ack?.kind !== 'acked') throw new Error(`Slack could not deliver: ${JSON.stringify(ack)}`);
  };

  return {
    dataDir: data.path,
    async start() {
      await ask({ kind: 'start', place });
      await connected();
    },
    stop: async () => void (await ask({ kind: 'stop' })),
    see,
    measure: async () => (await ask({ kind: 'measure' })) as Size,
    until,
    async look() {
      const { looks } = await see();
      // A tenth more is the latest at which it looks.
      await leap(time.aheadMs() + WATCH_EVERY_MS * 1.1 + 1000);
      await until('the watch looked', (sight) => sight.looks > looks);
      // What it says of it, and what it asks the members beside.
      await sleep(100);
    },
    async become(scenario, seed) {
      opened = { scenario, seed };
      await open(true);
    },
    async drop(what) {
      if (what === 'members') await open(false);
      if (what === 'slack') slack.sockets.drop();
      if (what === 'discord') discord.gateway.drop();
      await connected();
    },
    type: (line) => deliver(() => slack.command(SLACK.ada, SLACK.channel, line)),
    async approve(on) {
      if (on === 'slack') {
        const card = await found(slack, () =>
          slack.world.messages.findLast((one) => !one.deleted && offers(one.blocks)),
        );
        await deliver(() => slack.click(SLACK.ben, { channel: card.channel, ts: card.ts }, APPROVE).delivery);
        return;
      }
      const { messages } = discord.world;
      const card = await found(discord, () => messages.findLast((one) => !one.deleted && offers(one.components)));
      const before = messages.length;
      await discord.click(DISCORD.ben, { channel: card.channel, id: card.id }, APPROVE).response;
      // It asks first, and only this person sees the question.
      const question = await found(discord, () =>
        messages.slice(before).find((one) => one.ephemeralTo === DISCORD.ben),
      );
      const [yes = APPROVE] = buttonLabels(question.components);
      await discord.click(DISCORD.ben, { channel: question.channel, id: question.id }, yes).response;
    },
    lastWords: () => slack.world.messages.at(-1)?.text ?? 'nothing',
    violations: () =>
      [...slack.violations, ...discord.violations].map(({ kind, where, detail }) => `${kind} ${where}: ${detail}`),
  };
}

function offers(holders: Parameters<typeof buttonLabels>[0]): boolean {
  return buttonLabels(holders).includes(APPROVE);
}

async function found<T>(chat: Pick<SlackServer, 'until'>, find: () => T | undefined): Promise<T> {
  await chat.until(() => find() !== undefined);
  const one = find();
  if (one === undefined) throw new Error('it is gone again');
  return one;
}

/** What was due is due as much later. */
function skip(state: SimulatedCluster, nowMs: number): void {
  const shift = Math.max(0, nowMs - state.now);
  state.now += shift;
  state.agenda = state.agenda.map((entry) => ({ ...entry, at: entry.at + shift }));
  for (const { unit } of state.members) if (unit.stop !== null) unit.stop.deadline += shift;
}
