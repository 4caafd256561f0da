/** Messages for findings about the hosts (clocks, disk space, LXCFS) and LXD's automatic cluster healing. */
import { listTruncated, formatMebibytes } from '../grammar.ts';
import type { FindingMessages } from './types.ts';

export const HOST_FINDING_MESSAGES: FindingMessages<'clock-skew' | 'disk-low' | 'lxcfs-dead' | 'healing-on'> = {
  'clock-skew': ({ members, says }) => {
    if (says.of === 'logged') {
      return {
        title: `Clock skew reported by LXD on ${listTruncated(members)}`,
        cause:
          `LXD logged that its clock differs from the leader's by more than 5 s, and Lockstep could not measure the clock itself. ` +
          `Heartbeat ages are unreliable until the clocks agree.`,
        act: 'Check time synchronization (NTP). Then run',
      };
    }
    const offsets = says.offsets.map(({ member, offsetMs }) => `${member} ${formatClockOffset(offsetMs)}`);
    const reference = says.of === 'members' ? 'between members' : 'from the Lockstep host';
    return {
      title: `Clock skew of more than 5 s ${reference}: ${listTruncated(offsets)}`,
      cause:
        `The clock on ${listTruncated(members)} differs from the clock on the Lockstep host. ` +
        `LXD compares timestamps between members to decide which are alive, so clock skew can make a healthy member appear offline and puts log lines out of order. ` +
        `A recovery with a deadline could also expire immediately, so Lockstep makes no changes until the clocks agree.`,
      act: 'Synchronize the clocks (NTP). Then run',
    };
  },

  'disk-low': ({ says: { free, factor } }) => ({
    title: `Low disk space for the LXD database on ${listTruncated(free.map(({ member, bytes }) => `${member} (${formatMebibytes(bytes)} free)`))}`,
    cause:
      `Free space must be ${factor} times the database size and at least 64 MiB, because Lockstep backs up the database directory before any change and LXD writes 8 MiB segments. ` +
      `If the disk fills up, LXD cannot start its database and will fail on its next restart.`,
    act: 'Free up disk space. Then run',
  }),

  'lxcfs-dead': ({ members }) => ({
    title: `LXCFS is down on ${listTruncated(members)} while instances are running`,
    cause:
      `LXCFS, which gives containers their own view of memory and load, was terminated while instances were running. This happens when LXD is stopped during a failed start. ` +
      `Containers on ${listTruncated(members)} get "Transport endpoint is not connected" when they read /proc/meminfo. ` +
      `The only fix is to restart those containers. Virtual machines are not affected.`,
    act: 'Schedule a restart of the affected containers. For details, run',
  }),

  'healing-on': ({ members, says: { thresholdS } }) => ({
    title: `Automatic healing is enabled (${thresholdS} s) while ${listTruncated(members)} may be offline`,
    cause:
      `Because cluster.healing_threshold is set, LXD evacuates a member after ${thresholdS} s without a heartbeat and starts its instances elsewhere. ` +
      `Containers keep running when their member's daemon is down, so an instance could run twice on the same volume and corrupt its data. ` +
      `Set the threshold to 0 before any recovery, and restore it afterward.`,
    act: 'Resolve the other findings. The recovery plan lists this setting',
  }),
};

function formatClockOffset(offsetMs: number): string {
  const seconds = (Math.abs(offsetMs) / 1000).toFixed(1);
  return offsetMs < 0 ? `${seconds} s behind` : `${seconds} s ahead`;
}
