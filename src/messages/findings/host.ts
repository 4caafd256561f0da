/** Messages for findings about the hosts: clocks, disks, addresses and LXCFS. */
import { formatMebibytes, formatReported, listTruncated } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import type { FindingMessages } from './types.ts';

export const HOST_FINDING_MESSAGES: FindingMessages<
  'clock-skew' | 'disk-low' | 'disk-read-only' | 'address-missing' | 'lxcfs-dead'
> = {
  'clock-skew': ({ members, says }, pkg) => {
    if (says.of === 'logged') {
      return {
        title: `Clock skew reported by ${pkg.product} on ${listTruncated(members)}`,
        cause:
          `${pkg.product} logged that its clock differs from the leader's by more than 5 s, and Lockstep could not measure the clock itself. ` +
          `Heartbeat ages are unreliable until the clocks agree.`,
      };
    }
    const offsets = says.offsets.map(({ member, offsetMs }) => `${member} ${formatClockOffset(offsetMs)}`);
    const reference = says.of === 'members' ? 'between members' : 'from the Lockstep host';
    return {
      title: `Clock skew of more than 5 s ${reference}: ${listTruncated(offsets)}`,
      cause:
        `The clock on ${listTruncated(members)} differs from the clock on the Lockstep host. ` +
        (says.isCutOff
          ? `By that clock the cluster certificate is not valid, so ${pkg.product} there cannot connect to the other members. `
          : '') +
        `${pkg.product} compares timestamps between members to decide which are alive, so clock skew can make a healthy member appear offline and puts log lines out of order. ` +
        `A recovery with a deadline could also expire immediately, so Lockstep makes no changes until the clocks agree.`,
    };
  },

  'disk-low': ({ says: { free, factor, isFull } }, pkg) => {
    const amounts = listTruncated(
      free.map(
        ({ member, bytes, inodes }) =>
          `${member} (${inodes === undefined ? formatMebibytes(bytes) : `${inodes} inodes`} free)`,
      ),
    );
    const required = `Free space must be ${factor} times the database size and at least 64 MiB, because Lockstep backs up the database directory before any change and ${pkg.product} writes 8 MiB segments.`;
    return {
      title: isFull
        ? `The disk of the ${pkg.product} database is full on ${amounts}`
        : `Low disk space for the ${pkg.product} database on ${amounts}`,
      cause: isFull
        ? `${pkg.product} cannot write its database on a full disk, which makes queries hang or fail. An ${pkg.product} that restarts on a full disk does not come back. ${required}`
        : `${required} If the disk fills up, ${pkg.product} cannot start its database and will fail on its next restart.`,
    };
  },

  'disk-read-only': ({ members }, pkg) => ({
    title: `The file system of the ${pkg.product} database is read-only on ${listTruncated(members)}`,
    cause:
      `The kernel makes a file system read-only after an I/O error or when it finds corruption, so the disk may be failing. ` +
      `${pkg.product} cannot write its database there, and cannot start once it has stopped. Instances whose volumes are on that file system cannot write either.`,
  }),

  'address-missing': ({ members, says: { of, address } }, pkg) => {
    const names = listTruncated(members);
    return {
      title:
        of === 'missing'
          ? `${names} no longer has its cluster address ${formatReported(address)}`
          : `The cluster address of ${names}, ${formatReported(address)}, does not resolve there`,
      cause:
        `The other members know ${names} only by this address, and ${pkg.product} cannot listen on it. ` +
        (of === 'missing'
          ? `The interface may be down, or DHCP may have assigned another address.`
          : `Its name is neither in DNS nor in /etc/hosts.`),
    };
  },

  'lxcfs-dead': ({ members }, pkg) => ({
    title: `LXCFS is down on ${listTruncated(members)} while instances are running`,
    cause:
      `LXCFS, which gives containers their own view of memory and load, was terminated while instances were running. This happens when ${pkg.product} is stopped during a failed start. ` +
      `Containers on ${listTruncated(members)} get "Transport endpoint is not connected" when they read /proc/meminfo. ` +
      `The only fix is to restart those containers. Virtual machines are not affected.`,
  }),
};

function formatClockOffset(offsetMs: number): string {
  return `${formatClockDistance(offsetMs)} ${offsetMs < 0 ? 'behind' : 'ahead'}`;
}

/** Tenths of a second matter only near the limit of 5 s. */
export function formatClockDistance(offsetMs: number): string {
  const distanceMs = Math.abs(offsetMs);
  return distanceMs < 60_000 ? `${(distanceMs / 1000).toFixed(1)} s` : formatDuration(distanceMs);
}
