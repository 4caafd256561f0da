/** Messages for findings about members that Lockstep cannot reach or log in to. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import { listTruncated, joinSentences, inflect } from '../../text/grammar.ts';
import { formatSeconds } from '../../text/time.ts';
import type { FindingMessages, FindingText } from './types.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

export const CONNECTIVITY_FINDING_MESSAGES: FindingMessages<
  'member-unreachable' | 'auth-failed' | 'sudo-refused' | 'host-key-changed'
> = {
  'member-unreachable': ({ members, says }, pkg) => {
    const { isEverybody, heard, alive = [], down = [], longGone, answering } = says;
    if (answering?.members.length === members.length) return formatAnsweringHosts(members, answering, pkg);
    const names = listTruncated(members);
    const others = members.filter((member) => !down.includes(member));
    const uncertain = others.filter((member) => !alive.includes(member));
    const describe = (group: readonly string[], state: string): readonly string[] =>
      group.length === 0 ? [] : [`${listTruncated(group)} ${inflect(group.length, 'is', 'are')} ${state}`];
    return {
      title: isEverybody
        ? `No member is reachable over SSH (${names})`
        : [...describe(down, 'down'), ...describe(others, 'unreachable over SSH')].join(', and '),
      cause: joinSentences(
        formatSilence({ members, says }),
        down.length === 0
          ? null
          : `Neither Lockstep nor the cluster can reach ${listTruncated(down)}, so ${inflect(down.length, 'the host is', 'the hosts are')} probably off or disconnected. A network partition looks the same, and would leave the instances running.`,
        uncertain.length === 0
          ? null
          : `Lockstep could not probe ${listTruncated(uncertain)}, so ${pkg.product} there may or may not be running. The problem may be the host, the network or the SSH settings.`,
        ...heard
          .filter(({ member }) => down.length > 1 || others.includes(member))
          .map(({ member, agoS, isLost }) => {
            if (isLost) return `The cluster has had no heartbeat from ${member} for ${formatSeconds(agoS)} either.`;
            const heartbeat = `The cluster had a heartbeat from ${member} ${formatSeconds(agoS)} before this check`;
            return alive.includes(member)
              ? `${heartbeat}, after SSH first failed, so ${pkg.product} is running there and only the route from the Lockstep host is broken.`
              : `${heartbeat}, but the host may have failed since.`;
          }),
        answering === undefined
          ? null
          : `The other members can still connect to ${pkg.product} on ${listTruncated(answering.members)}, so that host is up.`,
        longGone === null
          ? null
          : `The next upgrade would wait for ${listTruncated(longGone.members)}. Once a host is known to be off, its instances on shared storage can be moved to ${longGone.target}.`,
        isEverybody ? null : `The other findings cover only the reachable members.`,
      ),
    };
  },

  'auth-failed': ({ members }, pkg) => ({
    title: `SSH authentication failed on ${listTruncated(members)}`,
    cause:
      `Lockstep reached ${listTruncated(members)} but could not log in with the configured user and key, so the state of ${pkg.product} there is unknown. ` +
      `Either the key is not in the user's authorized_keys, the configuration has the wrong user or key, ` +
      `or the key or ssh-agent on the Lockstep host is unusable. The evidence shows which.`,
  }),

  'sudo-refused': ({ members }, pkg) => ({
    title: `Passwordless sudo failed on ${listTruncated(members)}`,
    cause:
      `The SSH login to ${listTruncated(members)} succeeded but passwordless sudo failed, and only root can read ${pkg.product}'s files and database. ` +
      `The state of ${pkg.product} there is unknown. Either the configured user has no sudoers rule, or sudo is not installed.`,
  }),

  'host-key-changed': ({ members, says: { reason } }, pkg) => {
    const names = listTruncated(members);
    switch (reason) {
      case 'changed':
        return {
          title: `The SSH host key of ${names} has changed`,
          cause:
            `${names} presented a host key that does not match known_hosts. Either the host was reinstalled, the address now belongs to another machine, or this is a man-in-the-middle attack. ` +
            `Lockstep did not log in or send anything. Verify the fingerprint on the host's own console before you trust it.`,
        };
      case 'revoked':
        return {
          title: `The SSH host key of ${names} is revoked`,
          cause:
            `The key that ${names} presented is marked @revoked in known_hosts, which means that it must never be trusted again. ` +
            `Lockstep did not log in or send anything.`,
        };
      case 'unknown':
        return {
          title: `The SSH host key of ${names} is not in known_hosts`,
          cause:
            `The configured known_hosts file has no entry for ${names}, and Lockstep never trusts a key on first use. ` +
            `It did not log in, so the state of ${pkg.product} there is unknown.`,
        };
      case 'known-hosts-unreadable':
        return {
          title: `Cannot read known_hosts, so the host key of ${names} was rejected`,
          cause:
            `Lockstep cannot verify host keys without the known_hosts file, and it never logs in to an unverified host. ` +
            `The problem is on the Lockstep host, not on the members.`,
        };
      default:
        return assertNever(reason);
    }
  },
};

/** Says why hosts count as down, and names them only if the finding has other members too. Null if none is down. */
export function formatSilence({
  members,
  says: { heard, down },
}: Omit<FindingData<'member-unreachable'>, 'kind'>): string | null {
  if (down === undefined) return null;
  const silentS = Math.min(...heard.filter(({ member }) => down.includes(member)).map(({ agoS }) => agoS));
  const lead = down.length === members.length ? 'No' : `${listTruncated(down)}: no`;
  return `${lead} SSH, and no heartbeat for ${formatSeconds(silentS)}.`;
}

function formatAnsweringHosts(
  members: readonly string[],
  { isStopping }: { readonly isStopping: boolean },
  pkg: Packaging,
): FindingText {
  const names = listTruncated(members);
  const evidence = `Lockstep cannot log in to ${names} and the cluster gets no heartbeat, but the other members can still connect to ${pkg.product} there, so the host is up and its instances may be running.`;
  if (!isStopping) {
    return {
      title: `${names} ${inflect(members.length, 'is', 'are')} up, but unreachable over SSH and without a heartbeat`,
      cause: `${evidence} The host may be overloaded, or hung on its storage.`,
    };
  }
  return {
    title: `${names} ${inflect(members.length, 'is', 'are')} stuck in a shutdown: SSH is gone, but ${pkg.product} still answers`,
    cause: `${evidence} ${pkg.product} rejects heartbeats with status 503, which means that it is shutting down. It usually hangs there because storage or OVN stopped before it did.`,
  };
}
