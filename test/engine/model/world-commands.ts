/** What happens around Lockstep, as commands of a model-based test: members, connections, another installation, the chat. */
import { aCluster } from '../../support/cluster.ts';
import { requireRunId } from '../../../src/domain/common/ids.ts';
import { approve, APPROVERS, command, goOn, goOnUntil, LONGEST, readBack, resume, type Command } from './commands.ts';
import type { Fault } from './members.ts';
import { isSending } from './gates.ts';

export function fault(kind: Fault, lateness: number): Command {
  return command(`next text: ${kind}`, async (_model, { members }) => {
    members.faults.unshift(kind);
    members.lateness = lateness;
  });
}

export function blind(looks: number): Command {
  return command(`${looks} looks are blind`, async (_model, { members }) => {
    members.blindLooks = looks;
  });
}

const BLEMISHES = {
  row: { row: 433 },
  refreshed: { facts: { changes: [{ id: '9', status: 'Done', summary: 'Auto-refresh snap "lxd"', spawn: null }] } },
  disk: { facts: { disk: { databaseBytes: 9, freeBytes: 1 } } },
  serving: { daemon: 'serving' },
  stopped: { daemon: 'stopped' },
} as const;

/** At once, or when all steps are done and the verification begins. */
export function change(what: keyof typeof BLEMISHES | 'mended', place: 'here' | 'before-verify'): Command {
  return command(`m2: ${what} (${place})`, async (model, system) => {
    if (place !== 'here') await goOnUntil(place, 0).run(model, system);
    const member = system.members.cluster.member('m2');
    if (what === 'mended') {
      Object.assign(member, { facts: {}, row: 402, daemon: 'crash-looping' });
      return;
    }
    Object.assign(member, BLEMISHES[what]);
  });
}

/** Whoever was given up is switched on again. */
export const comesBack: Command = command('m3 comes back', async (_model, { members }) => {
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

/** Another Lockstep asks for all members, by the rules; refused on one it leaves the others again. */
export const elsewhereTakes: Command = command('another installation wants the members', async (_model, system) => {
  const cluster = aCluster();
  const names = cluster.members.map(({ name }) => name);
  const run = requireRunId('r999999');
  const there = system.markers.of('there');
  const answer = await there.acquire({
    cluster,
    members: names,
    run,
    by: 'zoe',
    needMs: 60_000,
    findEndedRun: async () => null,
  });
  if (answer.kind === 'refused') await there.release(cluster, names, run);
});

export const elsewhereLeaves: Command = command('the other installation is done', async (_model, system) => {
  const cluster = aCluster();
  await system.markers.of('there').release(
    cluster,
    cluster.members.map(({ name }) => name),
    requireRunId('r999999'),
  );
});

export function chat(state: 'down' | 'up'): Command {
  return command(`the chat is ${state}`, async (_model, system) => {
    system.chat.isDown = state === 'down';
  });
}

/** Only while no admission is between its last check and its commit, which takes no time outside the model. */
export function reload(without: string | null, isWindowOpen: boolean): Command {
  return command(`reload without ${without}, window ${isWindowOpen ? 'open' : 'closed'}`, async (model, system) => {
    if (system.gates.standing().includes('before-running')) return;
    model.wasReloaded = true;
    await system.reload(
      APPROVERS.filter((one) => one !== `console:${without}`),
      isWindowOpen,
    );
  });
}

export function clockJumps(byMs: number): Command {
  return command(`Lockstep's clock jumps by ${byMs / 60_000} min`, async (_model, system) => {
    if (!system.gates.standing().some(isSending)) system.setClock(byMs);
  });
}

export const backUp: Command = command('backup', async (_model, system) => system.backUp());

export const restore: Command = command('restore', async (model, system) => {
  await system.restore();
  await readBack(model, system);
});

/** The way back for a run that has lost its lease, so that sequences often reach it. */
export function losesLease(
  how: 'restore' | 'clock' | 'time' | 'downtime',
  steps: number,
  approvers: readonly string[],
): Command {
  return command(
    `after ${steps} the lease is lost by ${how}; ${approvers.join(', ')} approve`,
    async (model, system) => {
      await goOn(steps, 0).run(model, system);
      if (system.gates.standing().some(isSending)) await goOnUntil('after-outcome', 0).run(model, system);
      if (how === 'restore') for (const one of [backUp, goOn(5, 0), restore]) await one.run(model, system);
      else if (how === 'clock') await clockJumps(7_200_000).run(model, system);
      else await system.advance(7_200_000);
      if (how === 'downtime') await system.crash(system.codeVersion());
      const rest = goOn(LONGEST, 0);
      const back = [
        rest,
        resume('alice', 'retry'),
        rest,
        ...approvers.map((who) => approve(who, who === 'frank')),
        rest,
      ];
      for (const one of back) await one.run(model, system);
    },
  );
}
