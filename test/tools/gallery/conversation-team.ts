/**
 * Ada and Ben in the channels of a monitored, simulated cluster, with Slack and Discord both connected. They press the
 * buttons and type the commands that the test servers show them.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { getSeriesBuilds } from '../../../src/simulator/builds.ts';
import { buildLayout } from '../../../src/simulator/host/layout.ts';
import { writeFaults } from '../../../src/simulator/host/prepare.ts';
import { runSimulator } from '../../../src/simulator/run.ts';
import { createScenarioActions, type ScenarioActions } from '../../../src/simulator/scenario-actions.ts';
import {
  type Cleanup,
  DISCORD,
  loadChatClusters,
  NEVER_MS,
  openDiscord,
  openService,
  openSlack,
  type Person,
  SLACK,
} from '../../support/e2e/chat-world.ts';
import { buttonLabels } from '../../support/e2e/platform-drivers.ts';
import { asJson, asList, asText } from '../../support/chat/chat-http.ts';
import { findCommand } from '../../support/discord/options.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import {
  findIncidentThread,
  formatTranscript,
  readDiscord,
  readSlack,
  type Screen,
  type ShownMessage,
} from './conversation-screens.ts';
import { getPeople } from './people.ts';
import type { ChatPlatform } from './stage.ts';
import { loadRecord } from '../../../src/app/problems/stored-record.ts';
import { findWatchState } from '../../../src/app/problems/stored-notices.ts';

export const PLATFORMS = ['slack', 'discord'] as const;
export const APPROVE_BUTTON = /^(?:Approve|Confirm dead members)/;

const PROBE_INTERVAL_MS = 3000;
const SSH_TIMEOUT_MS = 3000;
const TIMEOUT_MS = 180_000;
const POLL_MS = 100;

export type Screens = Readonly<Record<ChatPlatform, Screen>>;

export interface User {
  /** Presses the newest button with this label, confirms, and enters `words` if it opens a form. */
  press(label: RegExp, words?: string): Promise<void>;
  note(text: string): Promise<void>;
  /** Waits until a card shows this command, and types it in the channel, with a reason. */
  request(command: string, reason: string): Promise<void>;
}

export type Team = Awaited<ReturnType<typeof openTeam>>;

export async function openTeam(cleanup: Cleanup) {
  const folder = makeTemporaryDirectory();
  cleanup.push(async () => folder.remove());
  const hooks = new Map<string, () => void>();
  const onText = (_member: string, text: string): void => {
    for (const [step, action] of hooks) if (text.split(' ').includes(step) && hooks.delete(step)) action();
  };
  const simulator = await runSimulator({
    scenario: 'healthy',
    access: 'restricted',
    dir: folder.path,
    idleMs: 0,
    onText,
  });
  cleanup.push(() => simulator.close());
  const actions = createScenarioActions(simulator.world, getSeriesBuilds('5.21', 'plain'));

  const [slack, discord] = [await openSlack(cleanup, 'record'), await openDiscord(cleanup)];
  const ids = { slack: getPeople('slack'), discord: getPeople('discord') };
  for (const person of ['ada', 'ben'] as const) {
    slack.addUser(ids.slack[person].id, ids.slack[person].displayName);
    slack.world.channels.get(SLACK.channel).members.add(ids.slack[person].id);
    slack.allowMentions(`<@${ids.slack[person].id}>`);
    discord.addUser(ids.discord[person].id, ids.discord[person].displayName);
    discord.allowMentions(`<@${ids.discord[person].id}>`);
  }
  const identities = (person: Person): string[] => PLATFORMS.map((one) => `${one}:${ids[one][person].id}`);
  const [loaded] = loadChatClusters(simulator.config, { slack: true, discord: true });
  const cluster = {
    ...loaded,
    name: 'prod',
    description: null,
    // A dead host does not answer, so each probe waits this long.
    ssh: { ...loaded.ssh, timeoutMs: SSH_TIMEOUT_MS },
    people: [identities('ada'), identities('ben')],
    watchEveryMs: PROBE_INTERVAL_MS,
    roles: { viewers: ['*'], operators: identities('ada'), approvers: [...identities('ada'), ...identities('ben')] },
  };
  const clusters = [cluster];
  const { service, recorder } = await openService(cleanup, { clusters, slack, discord });
  const { lockstep } = service;

  const read = (): Screens => ({ slack: readSlack(slack), discord: readDiscord(discord) });

  async function until<T>(what: string, find: () => T | Promise<T>): Promise<T> {
    for (const deadline = Date.now() + TIMEOUT_MS; Date.now() < deadline; await sleep(POLL_MS)) {
      const found = await find();
      if (found) return found;
    }
    throw new Error(`timed out waiting for ${what}:\n${formatTranscript(readSlack(slack))}`);
  }

  /** Resolves when the action has been handled, no run is executing and all cards are delivered. */
  async function perform(action: (isHandled: () => boolean) => unknown): Promise<void> {
    const before = recorder.handled();
    await action(() => recorder.handled() > before);
    await until('a reply', () => recorder.handled() > before);
    await lockstep.runsIdle();
    await lockstep.outboxIdle();
  }

  async function pressInSlack(user: string, { id }: ShownMessage, label: string, words: string): Promise<void> {
    await perform(async (isHandled) => {
      const views = slack.world.views.length;
      const hasForm = (): boolean => slack.world.views.length > views;
      slack.click(user, { channel: SLACK.channel, ts: id }, label);
      await until('a form or a reply', () => hasForm() || isHandled());
      if (hasForm()) slack.submitView(user, { words });
    });
  }

  async function pressInDiscord(user: string, card: ShownMessage, label: string, words: string): Promise<void> {
    await perform(async () => {
      let { kind } = await discord.click(user, { channel: card.thread ?? DISCORD.channel, id: card.id }, label)
        .response;
      if (kind === 'message') {
        const dialog = discord.world.messages.findLast(({ ephemeralTo }) => ephemeralTo === user);
        ({ kind } = await discord.click(user, dialog, buttonLabels(dialog.components)[0]).response);
      }
      if (kind === 'modal') discord.submitModal(user, { words });
    });
  }

  /** Puts the arguments into the registered options in order. The last one takes all that remain. */
  function typeInDiscord(user: string, line: string, reason: string): Promise<unknown> {
    const [slash, name, clusterName, ...members] = line.slice(1).split(' ');
    const subcommands = asList(findCommand(discord.world, 1, slash)['options']).map(asJson);
    const member = asList(subcommands.find((one) => one['name'] === name)['options'])
      .map((option) => asText(asJson(option)['name']))
      .find((option) => option.startsWith('member'));
    const values = { cluster: clusterName, reason, ...(members.length > 0 ? { [member]: members.join(' ') } : {}) };
    return discord.slash(user, DISCORD.channel, name, values).response;
  }

  function getUser(person: Person, platform: ChatPlatform): User {
    const { id, displayName } = ids[platform][person];
    const look = (): Screen => read()[platform].filter(({ privateTo }) => [null, displayName].includes(privateTo));
    return {
      async press(label, words = '') {
        const matches = (button: string): boolean => label.test(button);
        const card = await until(`the button ${label}`, () => look().findLast(({ buttons }) => buttons.some(matches)));
        await (platform === 'slack' ? pressInSlack : pressInDiscord)(id, card, card.buttons.find(matches), words);
      },
      note: (text) =>
        perform(() =>
          platform === 'slack'
            ? slack.command(id, SLACK.channel, `incident note ${text}`)
            : discord.slash(id, findIncidentThread(look()).card.id, 'incident', { act: 'note', text }).response,
        ),
      async request(command, reason) {
        const pattern = new RegExp(`(?<=\`|^)(?:/lxd(?:-ops)?|@lockstep) ${command}(?=\`|$)`, 'm');
        const [line] = await until(`the command ${command}`, () => pattern.exec(formatTranscript(look())));
        await perform(() =>
          platform === 'slack'
            ? slack.command(id, SLACK.channel, `${command} --reason "${reason}"`)
            : typeInDiscord(id, line, reason),
        );
      },
    };
  }

  /** Monitoring saves this state only after it has published everything about a probe. */
  const isAlerting = async (): Promise<boolean> => findWatchState(lockstep.store, cluster.name).badSince !== null;

  function setProbeInterval(watchEveryMs: number): void {
    clusters[0] = { ...cluster, watchEveryMs };
    service.reconfigured();
  }

  return {
    lockstep,
    actions,
    read,
    until,
    getUser,
    untilSaid: (pattern: RegExp) =>
      until(`the reply ${pattern}`, () => pattern.test(formatTranscript(findIncidentThread(read().slack).replies))),
    violations: () => [...slack.violations, ...discord.violations],
    /** Lets monitoring see the healthy cluster, and then plays a fault that takes full effect between two probes. */
    async breakCluster(fault: (actions: ScenarioActions) => void, hasTakenEffect: () => boolean): Promise<void> {
      await until('the first probe', async () => loadRecord(lockstep.store, cluster.name).members);
      setProbeInterval(NEVER_MS);
      fault(actions);
      await until('the fault', hasTakenEffect);
      setProbeInterval(PROBE_INTERVAL_MS);
      await until('the alert', isAlerting);
    },
    async untilResolved(): Promise<void> {
      await until('the resolution', async () => lockstep.store.findOpenIncident(cluster.name) === null);
      await until('the all-clear', async () => !(await isAlerting()));
      await lockstep.outboxIdle();
    },
    /** Calls `action` once, just before a member runs this step. */
    beforeStep: (step: string, action: () => void): void => void hooks.set(step, action),
    setFreeBytes(name: string, freeBytes: number): void {
      actions.member(name).faults.freeBytes = freeBytes;
      writeFaults(buildLayout(folder.path), actions.member(name));
    },
  };
}
