/** The hosts under LXD: clocks, disk, LXCFS, and the cluster's own healing. */
import { listTruncated, formatMebibytes, inflect } from '../grammar.ts';
import type { FindingMessages } from './types.ts';

export const HOST_FINDING_MESSAGES: FindingMessages<'clock-skew' | 'disk-low' | 'lxcfs-dead' | 'healing-on'> = {
  'clock-skew': ({ members, says }) => {
    if (says.of === 'logged') {
      return {
        title: `LXD on ${listTruncated(members)} has noticed that clocks differ between members`,
        cause:
          `LXD logged a difference of more than 5 s between the leader's clock and its own, and the clock could not be measured from here. ` +
          `Ages of heartbeats can't be trusted while it lasts.`,
        act: 'Check the clocks (NTP), then',
      };
    }
    const offsets = says.offsets.map(({ member, offsetMs }) => `${member} ${formatClockOffset(offsetMs)}`);
    const reference = says.of === 'members' ? 'each other' : 'the machine that runs Lockstep';
    return {
      title: `Clocks differ by more than 5 s from ${reference}: ${listTruncated(offsets)}`,
      cause:
        `Measured against this machine, the clock of ${listTruncated(members)} is off. ` +
        `LXD judges who is alive by comparing clock times between members, so a wrong clock makes a healthy member look offline, and the times of log lines can't be put in order. ` +
        `A repair with a time limit could also expire at once, so no change is made before the clocks agree.`,
      act: 'Set the clocks (NTP), then',
    };
  },

  'disk-low': ({ says: { free, factor } }) => ({
    title: `Little disk space is left for LXD's database on ${listTruncated(free.map(({ member, bytes }) => `${member} (${formatMebibytes(bytes)} free)`))}`,
    cause:
      `Before any change the database directory is copied, and LXD itself writes segments of 8 MiB: ${factor} times the size of the database, at least 64 MiB, must be free. ` +
      `When the disk is full, LXD can't start its database and fails at its next restart.`,
    act: 'Free some space, then',
  }),

  'lxcfs-dead': ({ members }) => ({
    title: `Instances run on ${listTruncated(members)}, but LXCFS does not`,
    cause:
      `LXCFS gives containers their own view of memory and load, and it was ended under running instances, as a stop of LXD in the middle of a failed start does. ` +
      `Containers on ${listTruncated(members)} get "Transport endpoint is not connected" when they read /proc/meminfo. ` +
      `Only a restart of those containers repairs them; virtual machines are not affected.`,
    act: 'Plan a restart of the containers there; see',
  }),

  'healing-on': ({ members, says: { thresholdS } }) => ({
    title: `Automatic healing is on (${thresholdS} s) while ${listTruncated(members)} ${inflect(members.length, 'is', 'are')} not known to serve`,
    cause:
      `With cluster.healing_threshold set, LXD evacuates a member that it has not heard of for ${thresholdS} s and starts its instances elsewhere. ` +
      `A member whose daemon is down still runs its containers, so an instance could run twice on one volume, which damages data. ` +
      `Set the threshold to 0 before any repair, and put it back afterwards.`,
    act: 'Settle the other findings; the plan names the setting',
  }),
};

function formatClockOffset(offsetMs: number): string {
  const seconds = (Math.abs(offsetMs) / 1000).toFixed(1);
  return offsetMs < 0 ? `${seconds} s behind` : `${seconds} s ahead`;
}
