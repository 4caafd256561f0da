/** Members that did not answer, and why. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { listTruncated, joinSentences, inflect } from '../grammar.ts';
import type { FindingMessages } from './types.ts';

export const CONNECTIVITY_FINDING_MESSAGES: FindingMessages<
  'member-unreachable' | 'auth-failed' | 'sudo-refused' | 'host-key-changed'
> = {
  'member-unreachable': ({ members, says: { isEverybody, heard } }) => {
    const names = listTruncated(members);
    const unreachableTitle = `${names} ${inflect(members.length, 'does', 'do')} not answer`;
    return {
      title: isEverybody ? `No member can be reached: ${unreachableTitle}` : `${unreachableTitle} over SSH`,
      cause: joinSentences(
        `Lockstep got no answer from ${names}, so nothing is known about LXD there: unreachable is not down.`,
        `It may be the host, its network, or the way from here to it.`,
        ...heard.map(({ member, agoS, isLost }) =>
          isLost
            ? `The cluster has not heard of ${member} for ${agoS} s either.`
            : `The cluster still heard of ${member} ${agoS} s before: LXD runs there, the way from here is broken.`,
        ),
        isEverybody
          ? null
          : `The other findings are about the members that answered; no change is made while a member can't be asked.`,
      ),
      act: 'Check the hosts and the network, then',
    };
  },

  'auth-failed': ({ members }) => ({
    title: `The SSH login on ${listTruncated(members)} failed`,
    cause:
      `The host answers, but the configured user and key did not get in on ${listTruncated(members)}. Nothing is known about LXD there. ` +
      `Either the key is not in the user's authorized_keys, or user or key in the configuration are not the right ones, ` +
      `or the key or the ssh-agent on this machine can't be used: the evidence says which.`,
    act: 'Put the key in place, then',
  }),

  'sudo-refused': ({ members }) => ({
    title: `${listTruncated(members)} refused sudo without a password`,
    cause:
      `The login worked, but "sudo -n" did not on ${listTruncated(members)}, and LXD's files and database can only be read as root. ` +
      `Nothing is known about LXD there. A sudoers rule for the configured user is missing, or sudo itself is not installed.`,
    act: 'Install the sudoers rule (or log in as root with sudo: false), then',
  }),

  'host-key-changed': ({ members, says: { reason } }) => {
    const names = listTruncated(members);
    switch (reason) {
      case 'changed':
        return {
          title: `The SSH host key of ${names} is not the known one`,
          cause:
            `Another key than the recorded one was shown for ${names}. The host was installed again, the address now belongs to another machine, or somebody stands in between. ` +
            `Lockstep did not log in and sent nothing. Compare the fingerprint on the host's own console before trusting it.`,
          act: 'Compare the fingerprint on the console, correct known_hosts, then',
        };
      case 'revoked':
        return {
          title: `The SSH host key of ${names} is marked as revoked`,
          cause:
            `The key that ${names} showed is marked @revoked in known_hosts: somebody decided that it must never be trusted again. ` +
            `Lockstep did not log in and sent nothing.`,
          act: 'Give the host a new key, record it in known_hosts, then',
        };
      case 'unknown':
        return {
          title: `The SSH host key of ${names} is not recorded in known_hosts`,
          cause:
            `There is no entry for ${names} in the configured known_hosts file, and Lockstep never trusts a key at first sight. ` +
            `It did not log in. Nothing is known about LXD there.`,
          act: 'Record the key after comparing its fingerprint, then',
        };
      case 'known-hosts-unreadable':
        return {
          title: `The known_hosts file can't be read, so the host key of ${names} was refused`,
          cause:
            `Without the known_hosts file no host key can be checked, and Lockstep does not log in unchecked. ` +
            `The fault is on this machine, not on the members.`,
          act: 'Correct the path or the rights of known_hosts, then',
        };
      default:
        return assertNever(reason);
    }
  },
};
