/**
 * The environment of the soak test: a simulated cluster, two chat servers, users who request and approve runs, and a
 * shared clock that jumps forward. This file implements each action and waits for it to finish; cli.ts decides when to
 * perform it.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { buildLayout } from '../../../src/simulator/host/layout.ts';
import type { SimulatedCluster } from '../../../src/simulator/model/types.ts';
import { runSimulator, type Simulator } from '../../../src/simulator/run.ts';
import { DISCORD, openDiscord, openSlack, SLACK, type Cleanup } from '../../support/e2e/chat-world.ts';
import { buttonLabels } from '../../support/e2e/platform-drivers.ts';
import type { SlackServer } from '../../support/slack/server.ts';
import type { Delivery } from '../../support/slack/types.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import type { ServiceResponse, ServiceRequest, ServiceSetup, ServiceState, ResourceUsage } from './service.ts';
import type { JumpingClock } from './time.ts';

const APPROVE = 'Approve';
const WATCH_EVERY_MS = 12 * 3_600_000;
/**
 * Only this much of a time jump is simulated on the members. It is enough for heartbeats and limits the restarts of
 * crash-looping daemons.
 */
const SIMULATED_MS = 30_000;
/** Only meant to detect hangs. A probe takes a second or two on an idle machine. */
const TIMEOUT_MS = 180_000;

export interface SoakWorld {
  readonly dataDir: string;
  start(): Promise<void>;
  stop(): Promise<void>;
  see(): Promise<ServiceState>;
  measure(): Promise<ResourceUsage>;
  /** Jumps forward by one monitoring interval and waits for the probe. */
  look(): Promise<void>;
  /** Replaces the cluster with a new one in this scenario. */
  become(scenario: string, seed: number): Promise<void>;
  drop(what: DropTarget): Promise<void>;
  /** Sends a command as Ada in Slack and waits for the acknowledgment. */
  type(line: string): Promise<void>;
  approve(on: 'slack' | 'discord'): Promise<void>;
  until(what: string, condition: (current: ServiceState) => boolean, timeoutMs?: number): Promise<ServiceState>;
  /** Returns the last Slack message, for failure reports. */
  lastWords(): string;
  violations(): readonly string[];
}

export const DROP_TARGETS = ['slack', 'discord', 'members'] as const;
type DropTarget = (typeof DROP_TARGETS)[number];

export async function openWorld(cleanup: Cleanup, time: JumpingClock): Promise<SoakWorld> {
  const slack = await openSlack(cleanup);
  const discord = await openDiscord(cleanup);
  const [members, data] = [makeTemporaryDirectory(), makeTemporaryDirectory()];
  cleanup.push(async () => {
    members.remove();
    data.remove();
  });
  const layout = buildLayout(members.path);
  let simulator: Simulator | null = null;
  let opened = { scenario: 'healthy', seed: 1 };
  cleanup.push(async () => simulator?.close());

  const child = fork(fileURLToPath(new URL('./service.ts', import.meta.url)));
  const gone = once(child, 'exit').then(() => {
    throw new Error('the service process exited');
  });
  gone.catch(() => undefined);
  cleanup.push(async () => {
    child.kill();
    await gone.catch(() => undefined);
  });
  const ask = async (request: ServiceRequest): Promise<ServiceState | ResourceUsage | null> => {
    const answered = once(child, 'message');
    child.send(request);
    const [response] = (await Promise.race([answered, gone])) as [ServiceResponse];
    if ('error' in response) throw new Error(response.error);
    return response.value;
  };

  /** Writes the clock offset that the members' fake time command adds to the real time. */
  const syncMemberClocks = (): void => {
    for (const { name } of simulator?.world.state.members ?? []) {
      writeFileSync(join(layout.ipcDirOf(name), 'clock-offset'), `${String(time.aheadMs() / 1000)}\n`);
    }
  };
  const jumpTo = async (aheadMs: number): Promise<void> => {
    time.leapTo(aheadMs);
    if (simulator !== null) skipAhead(simulator.world.state, Date.now() - SIMULATED_MS);
    syncMemberClocks();
    await ask({ kind: 'leap', aheadMs });
  };
  const open = async (fresh: boolean): Promise<void> => {
    await simulator?.close();
    simulator = await runSimulator({ ...opened, dir: members.path, idleMs: 0, fresh });
    syncMemberClocks();
  };
  await open(true);

  const setup: ServiceSetup = {
    configPath: layout.config,
    dataDir: data.path,
    slack: { apiUrl: slack.apiUrl, botToken: slack.botToken, appToken: slack.appToken },
    discord: { apiUrl: discord.apiUrl, token: discord.token, guildId: discord.guildId },
    watchEveryMs: WATCH_EVERY_MS,
  };
  const readState = async (): Promise<ServiceState> => (await ask({ kind: 'see' })) as ServiceState;
  const until: SoakWorld['until'] = async (what, condition, timeoutMs = TIMEOUT_MS) => {
    const begun = time.realMs();
    for (;;) {
      const current = await readState();
      if (condition(current)) return current;
      if (time.realMs() - begun > timeoutMs)
        throw new Error(`timed out waiting until ${what}: ${JSON.stringify(current)}`);
      await sleep(100);
    }
  };
  const connected = async (): Promise<void> => {
    await slack.sockets.connected(1);
    await discord.gateway.connected(1);
  };
  /**
   * Delivers a Slack event with one retry. After a time jump, Slack's SDK treats its last ping as unanswered and
   * replaces the socket. An event that found no socket never reached Lockstep, so it is sent again on the new one.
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
      await ask({ kind: 'start', place: setup });
      await connected();
    },
    stop: async () => void (await ask({ kind: 'stop' })),
    see: readState,
    measure: async () => (await ask({ kind: 'measure' })) as ResourceUsage,
    until,
    async look() {
      const { looks } = await readState();
      // The next probe is due at most 10% after the interval.
      await jumpTo(time.aheadMs() + WATCH_EVERY_MS * 1.1 + 1000);
      await until('the cluster has been probed', (current) => current.looks > looks);
      // Give the service time to post notifications and send follow-up queries to the members.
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
        const card = await waitForMessage(slack, () =>
          slack.world.messages.findLast((one) => !one.deleted && hasApproveButton(one.blocks)),
        );
        await deliver(() => slack.click(SLACK.ben, { channel: card.channel, ts: card.ts }, APPROVE).delivery);
        return;
      }
      const { messages } = discord.world;
      const card = await waitForMessage(discord, () =>
        messages.findLast((one) => !one.deleted && hasApproveButton(one.components)),
      );
      const before = messages.length;
      await discord.click(DISCORD.ben, { channel: card.channel, id: card.id }, APPROVE).response;
      // Discord asks for confirmation in an ephemeral message.
      const question = await waitForMessage(discord, () =>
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

function hasApproveButton(holders: Parameters<typeof buttonLabels>[0]): boolean {
  return buttonLabels(holders).includes(APPROVE);
}

async function waitForMessage<T>(chat: Pick<SlackServer, 'until'>, find: () => T | undefined): Promise<T> {
  await chat.until(() => find() !== undefined);
  const one = find();
  if (one === undefined) throw new Error('the message disappeared');
  return one;
}

/**
 * Advances the simulator's clock without simulating the interval, and postpones all pending events by the same amount.
 */
function skipAhead(state: SimulatedCluster, nowMs: number): void {
  const shift = Math.max(0, nowMs - state.now);
  state.now += shift;
  state.agenda = state.agenda.map((entry) => ({ ...entry, at: entry.at + shift }));
  for (const { unit } of state.members) if (unit.stop !== null) unit.stop.deadline += shift;
}
