/** What snapd does to LXD, or may do. */
import { assertNever } from '../../domain/common/assert-never.ts';
import { formatDuration } from '../time.ts';
import { listTruncated, joinSentences, inflect } from '../grammar.ts';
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
            ? `, for ${formatDuration(says.forMs)}`
            : says.since === null
              ? ''
              : `, since ${says.since}`;
        return {
          title: `snapd has stopped LXD on ${names} in the middle of a refresh${since}`,
          cause:
            `snapd stops LXD, copies its data and starts the new revision; on ${names} it is between the two. Instances go on, the API is away. ` +
            `That takes a minute, a large data directory some more. When the change does not move, LXD stays down until somebody ends it. ` +
            `Nothing is changed by Lockstep until it has ended.`,
          act: `See whether it moves: snap change ${says.change}. When it does not, on ${names}: sudo snap abort ${says.change}, or sudo systemctl restart snapd. Then`,
        };
      }
      case 'stuck':
        return {
          title: `snapd has been at a change of LXD on ${names} for ${formatDuration(says.forMs)} and does not end it (change ${says.change})`,
          cause:
            `A refresh takes minutes, and this one hangs: a download that does not move, a store that does not answer, or a process that can't be ended. ` +
            `While it is there snapd takes no other change of LXD on ${names}, and Lockstep changes nothing.`,
          act: `On ${names} see where it hangs: snap change ${says.change}. End it with sudo snap abort ${says.change}; if it stays, sudo systemctl restart snapd. Then`,
        };
      case 'moving':
        return {
          title: `snapd is ${says.isUndoing ? 'putting the LXD of before back' : 'changing LXD'} on ${names} right now`,
          cause:
            `A change of the snap is under way on ${names}, so what was read may be old in a moment, and the daemon may be restarted by it. ` +
            `Nothing is changed by Lockstep until it has ended.`,
          act: 'Wait for its end, then',
        };
      default:
        return assertNever(says);
    }
  },

  'refresh-blocked-by-lxd': ({ members }) => ({
    title: `A change of the snap on ${listTruncated(members)} can't end, because LXD does not come up there`,
    cause:
      `snapd waits for LXD to become ready before it finishes its change, and LXD on ${listTruncated(members)} does not become ready. ` +
      `The change is a symptom: it ends by itself when the members are in step again. ` +
      `Until then snapd refuses other changes of LXD there.`,
    act: 'Settle the finding that keeps LXD from coming up',
  }),

  'refresh-failed': ({ members, says: { change, agoMs } }) => ({
    title: `The last refresh of LXD on ${listTruncated(members)} failed, and snapd put back what was there before (change ${change})`,
    cause:
      `It ended with an error${agoMs === null ? '' : ` ${formatDuration(agoMs)} ago`}. ` +
      `The same refresh can fail in the same way, so find out why before it is asked for again.`,
    act: `On ${listTruncated(members)} see which task failed: snap change ${change}. Then`,
  }),

  'reboot-due': ({ members }) => ({
    title: `snapd waits for a reboot of ${listTruncated(members)}`,
    cause:
      `A change of snaps is done on ${listTruncated(members)} and takes effect with the next boot; a new kernel is the usual reason. ` +
      `LXD is not held up by it, and neither is a recovery. A reboot ${inflect(members.length, 'stops its instances', 'stops their instances')}.`,
    act: 'Reboot one host after the other, when it suits; after each one',
  }),

  'channel-differs': ({ members, says: { channel, home } }) => ({
    title: `${listTruncated(members)} ${inflect(members.length, 'follows', 'follow')} ${channel}, the others ${home}`,
    cause:
      `The next refresh takes ${listTruncated(members)} to a release of another track, with another database schema: no way leads back from that, ` +
      `and ${inflect(members.length, 'it waits', 'they wait')} for members that can't follow. ` +
      `A hold does not prevent it, since LXD refreshes a member by itself when another one is ahead.`,
    act: `Before any refresh, on ${listTruncated(members)}: sudo snap switch lxd --channel=${home} (it changes nothing that runs). Then`,
  }),

  'channel-mismatch': ({ members, says: { channel, release, track } }) => ({
    title: `${listTruncated(members)} ${inflect(members.length, 'runs', 'run')} LXD ${release} but ${inflect(members.length, 'tracks', 'track')} ${channel}`,
    cause:
      `The installed LXD is not from the tracked channel, so snapd's next refresh replaces it with a release of another series. ` +
      `A lower series cannot open the database, and a higher one cannot be rolled back.`,
    act: `On ${listTruncated(members)} run sudo snap switch lxd --channel=${track}/stable (it restarts nothing). Then`,
  }),

  'store-closed': ({ members, says: { opensAt, isOverdue } }) => {
    const blockedTitle = `The snap store is closed on ${listTruncated(members)}`;
    const effect = 'While store.access is offline, snapd refreshes no snap on the host, and LXD cannot refresh itself.';
    const unblockStep = `on ${listTruncated(members)}: sudo snap unset system store.access. Then`;
    if (opensAt === null) {
      return {
        title: blockedTitle,
        cause: `${effect} No Lockstep timer will reopen it: it was closed on purpose, or by an interrupted upgrade of Lockstep 0.1.1.`,
        act: `If that is not intended, run ${unblockStep}`,
      };
    }
    const time = `${new Date(opensAt).toISOString().slice(11, 16)} UTC`;
    return {
      title: isOverdue ? `${blockedTitle} and should have reopened at ${time}` : `${blockedTitle} until ${time}`,
      cause: `${effect} An upgrade closed it, and lockstep-store.timer ${isOverdue ? 'has failed to reopen it' : 'reopens it, also after a reboot'}.`,
      act: isOverdue ? `Run ${unblockStep}` : `Finish or roll back the upgrade before ${time}. Then`,
    };
  },

  'auto-refresh-not-held': ({ members, says }) => {
    const names = listTruncated(members);
    if (says.of === 'for-now') {
      const end = `${new Date(says.until).toISOString().slice(0, 16).replace('T', ' ')}Z`;
      return {
        title: `Refreshes of LXD on ${names} are held only until ${end}`,
        cause:
          `The hold has a time limit. After it snapd may give ${names} another LXD at any moment, ` +
          `and the cluster is out of step until all members have it. A hold without an end lets you choose the moment.`,
        act: `Hold them without an end on ${names} (sudo snap refresh --hold lxd), and before the next refresh ask what it would do`,
      };
    }
    const count = members.length;
    return {
      title: `Refreshes of LXD are not held on ${names}: snapd may change it at any time`,
      cause: joinSentences(
        `Automatic refreshes of the snap are not held on ${names}.`,
        `${inflect(count, 'It', 'Each')} can get another LXD at ${inflect(count, 'any', 'its own')} moment, and the cluster is out of step until all have it.`,
        says.allServe
          ? `Nothing is wrong now; a hold on all members keeps it so until you choose the moment.`
          : `During a repair that would change the ground under it.`,
      ),
      act: `Hold them on ${names} (sudo snap refresh --hold lxd), and before the next refresh ask what it would do`,
    };
  },
};
