/** Whole incidents, each from the healthy cluster until monitoring resolves it. */
import { type Cleanup, closeAll } from '../../support/e2e/chat-world.ts';
import { powerOn } from '../../../src/simulator/model/reboot.ts';
import type { ScenarioActions } from '../../../src/simulator/scenario-actions.ts';
import { injectFault } from '../explorer/hosts.ts';
import { findIncidentThread } from './conversation-screens.ts';
import { APPROVE_BUTTON, openTeam, type Screens, type Team, type User } from './conversation-team.ts';
import type { ChatPlatform } from './stage.ts';

export interface Conversation {
  readonly id: string;
  readonly title: string;
  /** Where Ada and Ben are. The other platform shows the same incident. */
  readonly platforms: { readonly ada: ChatPlatform; readonly ben: ChatPlatform };
  play(scene: Scene): Promise<void>;
}

interface Scene {
  readonly team: Team;
  readonly ada: User;
  /** Ada requests the command with a reason, and Ben approves it and confirms the names of any dead members. */
  readonly run: (command: string, reason: string, dead?: string) => Promise<void>;
  /** Keeps the present screens as `midway`. */
  readonly keepScreens: () => void;
}

export interface PlayedConversation {
  /** The screens while each request waited for its approval. */
  readonly requests: readonly { readonly run: string; readonly reason: string; readonly screens: Screens }[];
  readonly midway?: Screens;
  readonly end: Screens;
  /** The strategy and the state of each run, oldest first. */
  readonly runs: readonly string[];
  readonly violations: readonly unknown[];
}

export const NOTE = 'customers cannot start instances';
const ACKNOWLEDGE_BUTTON = /^Acknowledge$/;
/** LXD's default for `cluster.offline_threshold`. */
const OFFLINE_THRESHOLD_MS = 20_000;
/** The longest that a probe with a dead host takes. */
const PROBE_MS = 10_000;

function cutPower(team: Team, names: readonly string[]): Promise<void> {
  let offlineAt = 0;
  const fault = (actions: ScenarioActions): void => {
    actions.cutPower(names);
    offlineAt = Date.now() + OFFLINE_THRESHOLD_MS;
  };
  return team.breakCluster(fault, () => Date.now() > offlineAt);
}

/** A probe that is under way would start the daemon again through its socket, so the crash waits for its end. */
function crash(team: Team, name: string): Promise<void> {
  const { actions } = team;
  const crashAt = Date.now() + PROBE_MS;
  const hasCrashed = (): boolean => {
    if (Date.now() >= crashAt) injectFault(actions, actions.member(name), 'crash');
    return actions.member(name).daemon === null;
  };
  return team.breakCluster(() => undefined, hasCrashed);
}

export const DOWNGRADE: Conversation = {
  id: 'conversation-downgrade',
  title: 'All members are downgraded',
  platforms: { ada: 'slack', ben: 'slack' },
  async play({ team, ada, run, keepScreens }) {
    const { names, builds, world } = team.actions;
    await team.breakCluster(
      (actions) => actions.refresh(names, builds.lower.revision),
      () => world.state.members.every(({ unit }) => unit.restarts >= 2),
    );
    keepScreens();
    await ada.press(ACKNOWLEDGE_BUTTON);
    await ada.note(NOTE);
    await run('recover prod', 'rolled back after the upgrade');
  },
};

export const DEAD_HOST: Conversation = {
  id: 'conversation-dead-host',
  title: 'A host dies',
  platforms: { ada: 'discord', ben: 'discord' },
  async play({ team, ada, run }) {
    await cutPower(team, ['m3']);
    await ada.press(ACKNOWLEDGE_BUTTON);
    await run('remove prod m3', 'the mainboard is dead', 'm3');
  },
};

export const LOST_QUORUM: Conversation = {
  id: 'conversation-lost-quorum',
  title: 'Two of three hosts die, and the recovery pauses',
  platforms: { ada: 'slack', ben: 'discord' },
  async play({ team, ada, run }) {
    const { freeBytes } = team.actions.member('m1').faults;
    await cutPower(team, ['m2', 'm3']);
    await ada.press(ACKNOWLEDGE_BUTTON);
    team.beforeStep('back-up', () => team.setFreeBytes('m1', 1024 ** 2));
    await run('recover-quorum prod m2 m3', 'the rack was flooded', 'm2,m3');
    team.setFreeBytes('m1', freeBytes);
    await team.until('a probe during the pause', async () =>
      team.lockstep.store.listTimeline({ kind: 'watch-said' }).some(({ finding }) => finding === 'daemon-down'),
    );
    await ada.press(/^Retry/);
    await run('remove prod m2', 'm2 is beyond repair', 'm2');
    await run('remove prod m3', 'm3 is beyond repair', 'm3');
  },
};

export const SECOND_FAULT: Conversation = {
  id: 'conversation-second-fault',
  title: 'While a host is down, a disk fills up and another daemon crashes',
  platforms: { ada: 'discord', ben: 'slack' },
  async play({ team, ada, run, keepScreens }) {
    const { actions } = team;
    const { freeBytes } = actions.member('m3').faults;
    await cutPower(team, ['m2']);
    await ada.press(ACKNOWLEDGE_BUTTON);
    team.setFreeBytes('m3', 4e6);
    await team.untilSaid(/is full on m3/);
    team.setFreeBytes('m3', freeBytes);
    await team.untilSaid(/This alert has ended/);
    await crash(team, 'm1');
    await team.untilSaid(/the API is down/);
    await run('recover prod', 'LXD crashed');
    await team.until('the next step', () =>
      Object.values(team.read()).every((screen) => findIncidentThread(screen).card.text.includes('Now:')),
    );
    keepScreens();
    powerOn(actions.world, actions.member('m2'));
  },
};

export const CONVERSATIONS: readonly Conversation[] = [DOWNGRADE, DEAD_HOST, LOST_QUORUM, SECOND_FAULT];

/** `afterward` can go on using the channels once the result has been recorded. */
export async function playConversation(
  conversation: Conversation,
  afterward?: (team: Team) => Promise<void>,
): Promise<PlayedConversation> {
  const cleanup: Cleanup = [];
  try {
    const team = await openTeam(cleanup);
    const { store } = team.lockstep;
    const ada = team.getUser('ada', conversation.platforms.ada);
    const ben = team.getUser('ben', conversation.platforms.ben);
    const requests: PlayedConversation['requests'][number][] = [];
    const run: Scene['run'] = async (command, reason, dead) => {
      await ada.request(command, reason);
      const [requested] = store.listRuns({ limit: 1 });
      requests.push({ run: requested?.id, reason, screens: team.read() });
      await ben.press(APPROVE_BUTTON, dead);
    };
    let midway: Screens | undefined;
    await conversation.play({ team, ada, run, keepScreens: () => (midway = team.read()) });
    await team.untilResolved();
    const end = team.read();
    const runs = store
      .listRuns({ limit: 10 })
      .toReversed()
      .map((one) => `${one.strategy} ${one.state}`);
    await afterward?.(team);
    return { requests, midway, end, runs, violations: team.violations() };
  } finally {
    await closeAll(cleanup);
  }
}
