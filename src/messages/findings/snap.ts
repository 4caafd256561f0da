/** Messages for findings about snapd: holds, channels and snap store access. */
import { listTruncated, joinSentences, inflect } from '../../text/grammar.ts';
import { formatDowngradeRisk } from '../../procedures/shared/effect-messages.ts';
import type { FindingMessages } from './types.ts';

type SnapFindingKind = 'channel-differs' | 'channel-mismatch' | 'store-closed' | 'auto-refresh-not-held';

export const SNAP_FINDING_MESSAGES: FindingMessages<SnapFindingKind> = {
  'channel-differs': ({ members, says: { channel, home } }) => ({
    title: `Channel mismatch: ${listTruncated(members)} ${inflect(members.length, 'tracks', 'track')} ${channel}, the others track ${home}`,
    cause:
      `The next refresh will move ${listTruncated(members)} to another track with a different database schema, which cannot be rolled back. ` +
      `${inflect(members.length, 'It', 'They')} will then wait for members that cannot follow. ` +
      `A hold does not prevent this, because LXD refreshes a member automatically when another member is ahead.`,
  }),

  'channel-mismatch': ({ members, says: { channel, release } }) => ({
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
    if (says.of === 'downgraded') {
      return {
        title: formatDowngradeRisk(members, says.at),
        cause:
          `LXD was downgraded, but its automatic refreshes are not held on ${names}. ` +
          `If the channel still has a newer revision, snapd will install it there, and the API can be down until all members have it.`,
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
