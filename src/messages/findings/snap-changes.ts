/** Messages for findings about snapd's changes. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { formatDuration } from '../../text/time.ts';
import { inflect, joinSentences, listTruncated } from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';

export const SNAP_CHANGES_MESSAGES: FindingMessages<
  'refresh-in-progress' | 'refresh-blocked-by-lxd' | 'refresh-failed' | 'reboot-due'
> = {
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

  'reboot-due': ({ members, says: { kernels = [], isFlagged = false } }, pkg) => ({
    title: `A reboot is due on ${listTruncated(members)}`,
    cause: joinSentences(
      kernels.length === 0 ? null : `Kernel ${listTruncated(kernels)} was installed after the last boot.`,
      isFlagged ? 'A package update has created /var/run/reboot-required.' : null,
      kernels.length > 0 || isFlagged
        ? null
        : 'A snap change takes effect at the next boot, usually because it installed a new kernel.',
      `This does not block ${pkg.product} or a recovery. A reboot interrupts the instances on ${inflect(members.length, 'that member', 'those members')}.`,
    ),
  }),
};
