/** Messages for findings about snapd: refreshes, holds, channels and snap store access. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { formatDuration } from '../../text/time.ts';
import { listTruncated, joinSentences, inflect } from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';

type SnapFindingKind =
  | 'refresh-in-progress'
  | 'refresh-blocked-by-lxd'
  | 'refresh-failed'
  | 'reboot-due'
  | 'channel-differs'
  | 'channel-mismatch'
  | 'store-closed'
  | 'auto-refresh-not-held';

export const SNAP_FINDING_MESSAGES: FindingMessages<SnapFindingKind> = {
  'refresh-in-progress': ({ members, says }) => {
    const names = listTruncated(members);
    switch (says.of) {
      case 'halted': {
        const since =
          says.forMs !== null
            ? ` for ${formatDuration(says.forMs)}`
            : says.since === null
              ? ''
              : ` since ${says.since}`;
        return {
          title: `A snap refresh has kept LXD stopped on ${names}${since}`,
          cause:
            `snapd has stopped LXD on ${names} to copy its data and has not started the new revision yet. The API is down there, but instances keep running. ` +
            `This normally takes a minute, or longer with a large data directory. If the snap change is stuck, LXD stays down until you abort it. ` +
            `Lockstep makes no changes until the refresh has finished.`,
        };
      }
      case 'stuck':
        return {
          title: `Snap change ${says.change} of LXD on ${names} is stuck after ${formatDuration(says.forMs)}`,
          cause:
            `A refresh normally takes minutes, so this one is hung. Possible causes are a stalled download, an unresponsive snap store or an unkillable process. ` +
            `Until it ends, snapd accepts no other change to LXD on ${names} and Lockstep makes no changes.`,
        };
      case 'moving':
        return {
          title: `snapd is ${says.isUndoing ? 'reverting LXD to the previous revision' : 'changing the LXD snap'} on ${names}`,
          cause:
            `A snap change is in progress on ${names}, so the daemon may restart and these results may soon be out of date. ` +
            `Lockstep makes no changes until it has finished.`,
        };
      default:
        return assertNever(says);
    }
  },

  'refresh-blocked-by-lxd': ({ members }) => ({
    title: `A snap change on ${listTruncated(members)} cannot finish because LXD is not starting`,
    cause:
      `snapd cannot finish its change until LXD is ready, and LXD on ${listTruncated(members)} is not becoming ready. ` +
      `The blocked change is only a symptom, and will finish on its own once the members' versions are consistent. ` +
      `Until then, snapd rejects other changes to LXD there.`,
  }),

  'refresh-failed': ({ members, says: { change, agoMs } }) => ({
    title: `The last LXD refresh on ${listTruncated(members)} failed and was reverted (snap change ${change})`,
    cause:
      `The refresh ended with an error${agoMs === null ? '' : ` ${formatDuration(agoMs)} ago`}, and snapd restored the previous state. ` +
      `It may fail the same way again, so find the cause before you retry.`,
  }),

  'reboot-due': ({ members }) => ({
    title: `snapd is waiting for a reboot of ${listTruncated(members)}`,
    cause:
      `A snap change on ${listTruncated(members)} takes effect at the next boot, usually because it installed a new kernel. ` +
      `This does not block LXD or a recovery. A reboot stops the instances on ${inflect(members.length, 'that member', 'those members')}.`,
  }),

  'channel-differs': ({ members, says: { channel, home } }) => ({
    title: `Channel mismatch: ${listTruncated(members)} ${inflect(members.length, 'tracks', 'track')} ${channel}, the others track ${home}`,
    cause:
      `The next refresh will move ${listTruncated(members)} to another track with a different database schema, which cannot be rolled back. ` +
      `${inflect(members.length, 'It', 'They')} will then wait for members that cannot follow. ` +
      `A hold does not prevent this, because LXD refreshes a member automatically when another member is ahead.`,
  }),

  'channel-mismatch': ({ members, says: { channel, release, track } }) => ({
    title: `${listTruncated(members)} ${inflect(members.length, 'runs', 'run')} LXD ${release} but ${inflect(members.length, 'tracks', 'track')} ${channel}`,
    cause:
      `The installed LXD is not from the tracked channel, so the next snap refresh will replace it with a release from another series. ` +
      `An older series cannot open the database, and a newer one cannot be rolled back.`,
  }),

  'store-closed': ({ members, says: { opensAt, isOverdue } }) => {
    const blockedTitle = `Snap store access is blocked on ${listTruncated(members)}`;
    const effect =
      'While store.access is set to offline, snapd does not refresh any snap on the host, and LXD cannot refresh itself.';
    if (opensAt === null) {
      return {
        title: blockedTitle,
        cause: `${effect} No Lockstep timer will unblock it: access was blocked either deliberately or by an interrupted upgrade run with Lockstep 0.1.1.`,
      };
    }
    const time = `${new Date(opensAt).toISOString().slice(11, 16)} UTC`;
    return {
      title: isOverdue ? `${blockedTitle} and should have been unblocked at ${time}` : `${blockedTitle} until ${time}`,
      cause: `${effect} An upgrade blocked access, and lockstep-store.timer ${isOverdue ? 'has failed to unblock it' : 'will unblock it, even after a reboot'}.`,
    };
  },

  'auto-refresh-not-held': ({ members, says }) => {
    const names = listTruncated(members);
    if (says.of === 'for-now') {
      const end = `${new Date(says.until).toISOString().slice(0, 16).replace('T', ' ')}Z`;
      return {
        title: `The hold on LXD refreshes on ${names} expires at ${end}`,
        cause:
          `Once the hold expires, snapd may refresh LXD on ${names} at any time, ` +
          `causing version skew until all members have the same version. An indefinite hold lets you choose when to upgrade.`,
      };
    }
    const count = members.length;
    return {
      title: `LXD refreshes are not held on ${names}: snapd may update LXD at any time`,
      cause: joinSentences(
        `Automatic refreshes of the LXD snap are not held on ${names}.`,
        `${inflect(count, 'That member can be refreshed at any time', 'Each member can be refreshed at a different time')}, causing version skew until all members have the same version.`,
        says.allServe
          ? `Nothing is wrong yet, and a hold on all members lets you choose when to upgrade.`
          : `A refresh during a recovery would change the versions that the recovery relies on.`,
      ),
    };
  },
};
