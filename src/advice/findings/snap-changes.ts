/** What Lockstep says and advises about snapd's changes that are in progress or have failed. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { SnapChangesParams } from '../../domain/finding/kinds/snap-changes.ts';
import { buildPart, draftAbortChanges, draftSnapdWait, draftSymptom } from '../shared/step-drafts.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';
import { listTruncated } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import type { AdviceTable } from '../shared/advice-table.ts';

export const SNAP_CHANGES_ADVICE: AdviceTable<keyof SnapChangesParams> = {
  'refresh-in-progress': {
    describe: ({ members, says }) => {
      const names = listTruncated(members);
      switch (says.of) {
        case 'halted': {
          const since = says.since === null ? undefined : `since ${says.since}`;
          return {
            name: `A snap refresh is keeping LXD stopped on ${names}`,
            details: says.forMs === null ? since : `${formatDuration(says.forMs)} so far`,
            cause:
              `snapd has stopped LXD on ${names} to copy its data and has not started the new revision yet. The API is down there, but instances keep running. ` +
              `This normally takes a minute, or longer with a large data directory. If the snap change is stuck, LXD stays down until you abort it. ` +
              `Lockstep makes no changes until the refresh has finished.`,
          };
        }
        case 'stuck':
          return {
            name: `A snap change of LXD is stuck on ${names}`,
            details: `change ${says.change} has been running for ${formatDuration(says.forMs)}`,
            cause:
              `A refresh normally takes minutes, so this one is hung. Possible causes are a stalled download, an unresponsive snap store or an unkillable process. ` +
              `Until it ends, snapd accepts no other change to LXD on ${names} and Lockstep makes no changes.`,
          };
        case 'moving':
          return {
            name: `snapd is ${says.isUndoing ? 'reverting LXD to the previous revision' : 'changing the LXD snap'} on ${names}`,
            cause:
              `A snap change is in progress on ${names}, so the daemon may restart and these results may soon be out of date. ` +
              `Lockstep makes no changes until it has finished.`,
          };
        default:
          return assertNever(says);
      }
    },
    steps: ({ members, says }, context) => {
      if (says.of === 'stuck') return draftAbortChanges(context, members);
      if (says.of === 'moving') return draftSnapdWait(members);
      const abort = buildPart('If it makes no progress, abort it', members, {
        of: 'abort-change',
        change: says.change,
      });
      // Change IDs differ between hosts.
      return { ...draftSnapdWait(members), choices: members.length === 1 ? [abort] : [] };
    },
  },
  'refresh-blocked-by-lxd': {
    describe: ({ members }) => ({
      name: `A snap change on ${listTruncated(members)} is waiting for LXD to start`,
      cause:
        `snapd cannot finish its change until LXD is ready, and LXD on ${listTruncated(members)} is not becoming ready. ` +
        `The blocked change is only a symptom, and will finish on its own once the members' versions are consistent. ` +
        `Until then, snapd rejects other changes to LXD there.`,
    }),
    steps: ({ members }) => draftSymptom(members, 'Fix what keeps LXD from starting'),
  },
  'refresh-failed': {
    describe: ({ members, says: { change, agoMs } }) => ({
      name: `The last LXD refresh on ${listTruncated(members)} failed`,
      details: `snap change ${change} was reverted`,
      cause:
        `The refresh ended with an error${agoMs === null ? '' : ` ${formatDuration(agoMs)} ago`}, and snapd restored the previous state. ` +
        `It may fail the same way again, so find the cause before you retry.`,
    }),
    steps: ({ members, names, says: { change } }) => ({
      ...draftSymptom(members, `Find the task that failed on ${names}`),
      commands: runOn(members.slice(0, 1), { of: 'show-change', change }),
    }),
  },
};
