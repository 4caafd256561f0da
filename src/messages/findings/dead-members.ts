/** Messages for findings about members that were declared dead or have left the cluster. */
import type { DeadHostState } from '../../domain/finding/kinds/dead-members.ts';
import { inflect, joinSentences, listAll, listTruncated, plural } from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

function getHostStates(pkg: Packaging): Readonly<Record<DeadHostState, (names: string) => string>> {
  return {
    silent: (names) => `There is no response from ${names}.`,
    unreadable: (names) =>
      `Lockstep reached ${names} but could not probe it, so it cannot tell whether ${pkg.product} runs there.`,
    stopped: (names) =>
      `${pkg.product} on ${names} is not running, but it is not disabled, so a reboot or an ${pkg.client} command starts it.`,
    fenced: (names) => `${pkg.product} on ${names} is stopped and disabled.`,
    uninstalled: (names) => `${pkg.product} has been uninstalled on ${names}.`,
    reinstalled: (names) => `${pkg.product} on ${names} has been reinstalled and no longer has the old database.`,
  };
}

const RETURN_RISK =
  'A member that returns with its old database can form a second cluster, and start instances that already run elsewhere.';

export const DEAD_MEMBER_FINDING_MESSAGES: FindingMessages<'dead-member-running' | 'declared-dead' | 'stale-entry'> = {
  'dead-member-running': ({ members, says: { runs, instances, unreachable, isOnlyInstances, overwritten } }, pkg) => {
    const names = listTruncated(members);
    const { members: confirmed = [], unconfirmed = [] } = overwritten ?? {};
    const survivors = listTruncated(confirmed);
    return {
      title: `${isOnlyInstances ? 'Instances are' : `${pkg.product} is`} running on ${names}, which ${inflect(members.length, 'was', 'were')} declared dead${confirmed.length === 0 ? '' : `, and ${survivors} now ${inflect(confirmed.length, 'serves', 'serve')} the old database`}`,
      cause: joinSentences(
        `${runs.length === 0 ? 'A quorum recovery' : `${inflect(runs.length, 'Run', 'Runs')} ${listAll(runs)}`} gave up ${names}, and the cluster has continued without ${inflect(members.length, 'it', 'them')}.`,
        instances === 0
          ? null
          : `There ${inflect(instances, 'is', 'are')} ${plural(instances, 'running instance')} there.`,
        confirmed.length === 0
          ? `${RETURN_RISK} This also applies to an ${pkg.product} that is still waiting for a leader.`
          : `The changes since the recovery are missing on ${survivors}, but may still be in the raft log there.`,
        unconfirmed.length === 0
          ? null
          : `The database does not respond on ${listTruncated(unconfirmed)}, so ${pkg.product} there may have switched to the old one.`,
        unreachable.length === 0
          ? null
          : `Lockstep cannot probe ${listTruncated(unreachable)}, but the other members reach ${pkg.product} there.`,
      ),
    };
  },

  'declared-dead': ({ members, says: { host, run } }, pkg) => {
    const names = listTruncated(members);
    const them = inflect(members.length, 'it', 'them');
    return {
      title: `${names} ${inflect(members.length, 'was', 'were')} declared dead and must not return`,
      cause: joinSentences(
        `${run === null ? 'A quorum recovery' : `Run ${run}`} gave up ${names}, but the cluster still lists ${them}.`,
        getHostStates(pkg)[host](names),
        RETURN_RISK,
        `Lockstep keeps probing ${them}. The remove command takes a dead member out of the cluster.`,
      ),
    };
  },

  'stale-entry': ({ members, says: { host, run } }, pkg) => {
    const names = listTruncated(members);
    const them = inflect(members.length, 'it', 'them');
    const isWiped = host === 'uninstalled' || host === 'reinstalled';
    return {
      title: `${names} ${inflect(members.length, 'is', 'are')} not in the cluster but still in clusters.yaml`,
      cause: joinSentences(
        run === null
          ? `The cluster does not list ${names}, as after a removal.`
          : `${names} ${inflect(members.length, 'was', 'were')} declared dead by run ${run} and removed.`,
        getHostStates(pkg)[host](names),
        `Plans ignore ${them}.`,
        isWiped
          ? null
          : `Lockstep can warn that ${pkg.product} is running there again only while clusters.yaml lists ${them}.`,
      ),
    };
  },
};
