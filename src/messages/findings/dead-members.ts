/** Messages for findings about members that were declared dead or have left the cluster. */
import type { DeadHostState } from '../../domain/message-params/finding-params.ts';
import { inflect, joinSentences, listAll, listTruncated, plural } from '../grammar.ts';
import { FENCE_LXD_COMMAND } from './shell-commands.ts';
import type { FindingMessages } from './types.ts';

const HOST_STATES: Readonly<Record<DeadHostState, (names: string) => string>> = {
  silent: (names) => `There is no response from ${names}.`,
  unreadable: (names) => `Lockstep reached ${names} but could not probe it, so it cannot tell whether LXD runs there.`,
  stopped: (names) =>
    `LXD on ${names} is not running, but it is not disabled, so a reboot or an lxc command starts it.`,
  fenced: (names) => `LXD on ${names} is stopped and disabled.`,
  uninstalled: (names) => `LXD has been uninstalled on ${names}.`,
  reinstalled: (names) => `LXD on ${names} has been reinstalled and no longer has the old database.`,
};

const RETURN_RISK =
  'A member that returns with its old database can form a second cluster, and start instances that already run elsewhere.';

export const DEAD_MEMBER_FINDING_MESSAGES: FindingMessages<'dead-member-running' | 'declared-dead' | 'stale-entry'> = {
  'dead-member-running': ({ members, says: { runs, instances, unreachable, isOnlyInstances } }) => {
    const names = listTruncated(members);
    const reachable = members.filter((member) => !unreachable.includes(member));
    return {
      title: `${isOnlyInstances ? 'Instances are' : 'LXD is'} running on ${names}, which ${inflect(members.length, 'was', 'were')} declared dead`,
      cause: joinSentences(
        `${inflect(runs.length, 'Run', 'Runs')} ${listAll(runs)} gave up ${names}, and the cluster has continued without ${inflect(members.length, 'it', 'them')}.`,
        RETURN_RISK,
        'This also applies to an LXD that is still waiting for a leader.',
        instances === 0
          ? null
          : `There ${inflect(instances, 'is', 'are')} ${plural(instances, 'running instance')} there.`,
        unreachable.length === 0
          ? null
          : `Lockstep cannot probe ${listTruncated(unreachable)}, but the other members reach LXD there.`,
      ),
      act: joinSentences(
        reachable.length === 0
          ? null
          : `Stop and disable LXD on ${listTruncated(reachable)} now, which also shuts down the instances there: ${FENCE_LXD_COMMAND}.`,
        unreachable.length === 0
          ? null
          : `Power off ${listTruncated(unreachable)} now, or run this on the console: ${FENCE_LXD_COMMAND}.`,
        'Then run',
      ),
    };
  },

  'declared-dead': ({ members, says: { host, run } }) => {
    const names = listTruncated(members);
    const them = inflect(members.length, 'it', 'them');
    return {
      title: `${names} ${inflect(members.length, 'was', 'were')} declared dead and must not return`,
      cause: joinSentences(
        `Run ${run} gave up ${names}, but the cluster still lists ${them}.`,
        HOST_STATES[host](names),
        RETURN_RISK,
        `Lockstep keeps probing ${them}. The remove command takes a dead member out of the cluster.`,
      ),
      act: `${formatKeepOff(names, host)} Then run`,
    };
  },

  'stale-entry': ({ members, says: { host, run } }) => {
    const names = listTruncated(members);
    const them = inflect(members.length, 'it', 'them');
    const isWiped = host === 'uninstalled' || host === 'reinstalled';
    return {
      title: `${names} ${inflect(members.length, 'is', 'are')} not in the cluster but still in clusters.yaml`,
      cause: joinSentences(
        run === null
          ? `The cluster does not list ${names}, as after a removal.`
          : `${names} ${inflect(members.length, 'was', 'were')} declared dead by run ${run} and removed.`,
        HOST_STATES[host](names),
        `Plans ignore ${them}.`,
        isWiped ? null : `Lockstep can warn that LXD is running there again only while clusters.yaml lists ${them}.`,
      ),
      act: isWiped
        ? `Delete ${names} from clusters.yaml, or join ${them} to the cluster again. Then run`
        : joinSentences(
            host === 'stopped' ? formatKeepOff(names, host) : null,
            `Once the ${inflect(members.length, 'host is', 'hosts are')} wiped or disposed of, delete ${names} from clusters.yaml. Then run`,
          ),
    };
  },
};

function formatKeepOff(names: string, host: DeadHostState): string {
  if (host === 'stopped') return `Disable LXD on ${names}: ${FENCE_LXD_COMMAND}.`;
  return host === 'uninstalled' || host === 'reinstalled'
    ? `Do not restore the old LXD on ${names}.`
    : `Keep LXD on ${names} off.`;
}
