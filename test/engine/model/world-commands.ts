/**
 * External events as commands of a model-based test: changes to members, connections, another installation and the
 * chat.
 */
import { aCluster } from '../../support/observation/cluster.ts';
import { requireRunId } from '../../../src/domain/common/ids.ts';
import {
  approve,
  APPROVERS,
  command,
  openGates,
  openGatesUntil,
  MAX_GATES,
  syncModel,
  resume,
  type Command,
} from './commands.ts';
import type { Fault } from './members.ts';
import { isSending } from './gates.ts';

export function injectFault(kind: Fault, lateness: number): Command {
  return command(`next step fault: ${kind}`, async (_model, { members }) => {
    members.faults.unshift(kind);
    members.lateness = lateness;
  });
}

export function makeChecksInconclusive(checks: number): Command {
  return command(`${checks} checks are inconclusive`, async (_model, { members }) => {
    members.blindLooks = checks;
  });
}

const MEMBER_CHANGES = {
  row: { row: 433 },
  refreshed: { facts: { changes: [{ id: '9', status: 'Done', summary: 'Auto-refresh snap "lxd"', spawn: null }] } },
  disk: { facts: { disk: { databaseBytes: 9, freeBytes: 1 } } },
  serving: { daemon: 'serving' },
  stopped: { daemon: 'stopped' },
} as const;

/** Changes the state of m2, either immediately or just before verification. */
export function changeMember(what: keyof typeof MEMBER_CHANGES | 'reset', point: 'here' | 'before-verify'): Command {
  return command(`m2: ${what} (${point})`, async (model, system) => {
    if (point !== 'here') await openGatesUntil(point, 0).run(model, system);
    const member = system.members.cluster.member('m2');
    if (what === 'reset') {
      Object.assign(member, { facts: {}, row: 402, daemon: 'crash-looping' });
      return;
    }
    Object.assign(member, MEMBER_CHANGES[what]);
  });
}

/** Brings the dead member m3 back up. */
export const reviveMember: Command = command('m3 comes back', async (_model, { members }) => {
  const m3 = members.cluster.member('m3');
  if (m3.dead) Object.assign(m3, { dead: false, daemon: 'crash-looping' });
});

export function rollBack(times: number): Command {
  return command(`LXD rolls back ${times} times`, async (_model, { members }) => {
    members.cluster.rollBacks = times;
  });
}

export function setHealing(seconds: number): Command {
  return command(`healing is ${seconds} s`, async (_model, { members }) => {
    members.cluster.healingS = seconds;
  });
}

/** Another installation tries to lock all members. If one member refuses, it releases the others. */
export const acquireForeignLease: Command = command(
  'another installation tries to lock the members',
  async (_model, system) => {
    const cluster = aCluster();
    const names = cluster.members.map(({ name }) => name);
    const run = requireRunId('r999999');
    const foreignClient = system.markers.of('there');
    const answer = await foreignClient.acquire({
      cluster,
      members: names,
      run,
      by: 'zoe',
      needMs: 60_000,
      findEndedRun: () => null,
    });
    if (answer.kind === 'refused') await foreignClient.release(cluster, names, run);
  },
);

export const releaseForeignLease: Command = command(
  'the other installation releases its locks',
  async (_model, system) => {
    const cluster = aCluster();
    await system.markers.of('there').release(
      cluster,
      cluster.members.map(({ name }) => name),
      requireRunId('r999999'),
    );
  },
);

export function setChatState(state: 'down' | 'up'): Command {
  return command(`the chat is ${state}`, async (_model, system) => {
    system.chat.isDown = state === 'down';
  });
}

/**
 * Reloads the configuration. Skipped while an admission is between its last check and its commit, because that gap
 * takes no time outside the model.
 */
export function reload(without: string | null, isWindowOpen: boolean): Command {
  return command(`reload without ${without}, window ${isWindowOpen ? 'open' : 'closed'}`, async (model, system) => {
    if (system.gates.pending().includes('before-running')) return;
    model.wasReloaded = true;
    await system.reload(
      APPROVERS.filter((one) => one !== `console:${without}`),
      isWindowOpen,
    );
  });
}

export function jumpClock(byMs: number): Command {
  return command(`Lockstep's clock jumps by ${byMs / 60_000} min`, async (_model, system) => {
    if (!system.gates.pending().some(isSending)) system.setClock(byMs);
  });
}

export const backUp: Command = command('backup', async (_model, system) => system.backUp());

export const restore: Command = command('restore', async (model, system) => {
  await system.restore();
  await syncModel(model, system);
});

/** Makes a run lose its lease and then resumes and reapproves it, so that sequences reach this path often. */
export function loseLease(
  how: 'restore' | 'clock' | 'time' | 'downtime',
  steps: number,
  approvers: readonly string[],
): Command {
  return command(
    `after ${steps} gates the lease is lost by ${how}; ${approvers.join(', ')} approve`,
    async (model, system) => {
      await openGates(steps, 0).run(model, system);
      if (system.gates.pending().some(isSending)) await openGatesUntil('after-outcome', 0).run(model, system);
      if (how === 'restore') for (const one of [backUp, openGates(5, 0), restore]) await one.run(model, system);
      else if (how === 'clock') await jumpClock(7_200_000).run(model, system);
      else await system.advance(7_200_000);
      if (how === 'downtime') await system.crash(system.codeVersion());
      const runToEnd = openGates(MAX_GATES, 0);
      const resumeCommands = [
        runToEnd,
        resume('alice', 'retry'),
        runToEnd,
        ...approvers.map((who) => approve(who, who === 'frank')),
        runToEnd,
      ];
      for (const one of resumeCommands) await one.run(model, system);
    },
  );
}
