/** Messages for findings about LXD's automatic cluster healing. */
import { listTruncated } from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';

export const HEALING_MESSAGES: FindingMessages<'healing-on' | 'healing-stopped-networks'> = {
  'healing-on': ({ members, says: { thresholdS } }, pkg) => ({
    title: `Automatic healing is enabled (${thresholdS} s) while ${listTruncated(members)} may be offline`,
    cause:
      `Because cluster.healing_threshold is set, ${pkg.product} evacuates a member after ${thresholdS} s without a heartbeat and starts its instances elsewhere. ` +
      `Containers keep running when their member's daemon is down or cut off, so an instance could run twice on the same volume and corrupt its data. ` +
      `Set the threshold to 0 before any recovery, and restore it afterward.`,
  }),

  'healing-stopped-networks': ({ members, says: { release, healed } }, pkg) => ({
    title: `Automatic healing may have stopped the networks on ${listTruncated(members)}`,
    cause:
      `When ${pkg.product} ${release} heals a member, here ${listTruncated(healed)}, the leader stops its own networks and still lists them as created. ` +
      `The instances on the leader then lose their connection. This is fixed in 5.21.5 and 6.6.`,
  }),
};
