/** What Lockstep says and advises about a daemon whose process exists but does not answer. */
import type { HangsParams } from '../../domain/finding/kinds/hangs.ts';
import { draftFix, draftManual, draftRestart, draftWait, type Members, type StepDraft } from '../shared/step-drafts.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { joinSentences, listTruncated } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import type { AdviceTable } from '../shared/advice-table.ts';

export const HANGS_ADVICE: AdviceTable<keyof HangsParams> = {
  'daemon-hung': {
    describe: ({ members, says: { of, pid, silentMs } }, pkg) => {
      const names = listTruncated(members);
      const silence =
        silentMs === null ? null : `The cluster has had no heartbeat from it for ${formatDuration(silentMs)}.`;
      const impact = `All ${pkg.product} commands on ${names} hang, but instances keep running.`;
      if (of === 'suspended') {
        return {
          name: `${pkg.product} is hung on ${names}`,
          details: 'its process is suspended',
          cause: joinSentences(`A signal or a debugger has stopped process ${pid}.`, silence, impact),
        };
      }
      return {
        name: `${pkg.product} is hung on ${names}`,
        details: 'it is running but does not respond',
        cause: joinSentences(
          of === 'uninterruptible'
            ? `Process ${pid} is blocked in the kernel, usually on unresponsive storage, and cannot be ended until that responds.`
            : `The service is active and process ${pid} exists, but it does not answer on its socket, so it would not react to a request to restart either.`,
          silence,
          impact,
        ),
      };
    },
    steps: ({ members, names, product, says: { of, pid } }, context) => {
      if (of === 'unresponsive') return draftKill(context, members);
      if (of === 'suspended') {
        return draftFix(
          'resume-daemon',
          members,
          `Get ${product} on ${names} running again`,
          runOn(members, { of: 'resume', pid }),
        );
      }
      const { text, commands } = draftKill(context, members);
      return {
        ...draftManual('investigate', members, `Check the storage pools and mounts on ${names}`, 'blocked-processes'),
        choices: [{ text: `If ${product} stays hung afterward: ${text}`, commands }],
      };
    },
  },
  'daemon-stopping': {
    describe: ({ members, says: { forMs, hasExited } }, pkg) => {
      const names = listTruncated(members);
      return {
        name: `${pkg.product} is shutting down on ${names}`,
        details: forMs === null ? undefined : `${formatDuration(forMs)} so far`,
        cause:
          hasExited && pkg.hasSnapd
            ? `The daemon on ${names} has exited, but the snap's stop script is still running. It shuts down LXCFS and unmounts file systems, and LXD cannot start until it ends.`
            : `${pkg.product} on ${names} was asked to stop and takes no new requests, but its process has not exited. ` +
              `It waits for running operations such as "${pkg.client} exec" sessions, by default for 5 min, and at a host shutdown also for its instances.`,
      };
    },
    steps: ({ members, names, product, says }, context) => {
      if (!says.isStuck)
        return draftWait(members, `Close any exec or console session on ${names}, and let ${product} stop`);
      return says.hasExited
        ? draftManual('investigate', members, `See what is blocked on storage on ${names}`, 'blocked-processes')
        : draftKill(context, members);
    },
  },
  'socket-missing': {
    describe: ({ members }, pkg) => ({
      name: `The ${pkg.product} socket on ${listTruncated(members)} is not responding`,
      cause:
        `The service is active and the process is running, but the unix socket is missing, refuses connections or does not respond. ` +
        `The socket unit may be stopped, the socket file may have been deleted, or the daemon may be hung. ` +
        `Without the socket, neither local tools nor Lockstep can query this daemon.`,
    }),
    steps: ({ members }, context) => {
      // A reload passes the same deleted socket to the next daemon. An older snap's stop would end LXCFS.
      const canStop = context.reached.every(
        ({ member, facts }) => !members.includes(member) || facts.stopKnowsCrashed === true,
      );
      const commands = canStop
        ? runOn(members, { of: 'stop' }, { of: 'start', isReset: false })
        : runOn(members, { of: 'reload' });
      return draftRestart(context, members, commands);
    },
  },
};

function draftKill(context: PlannerContext, members: Members): StepDraft {
  return draftRestart(context, members, runOn(members, { of: 'kill' }));
}
