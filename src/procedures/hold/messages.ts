/** Text of the operations `hold` and `unhold`. */
import type { HoldRefusals, HoldTypes } from '../../domain/plan/operations/hold.ts';
import { listTruncated } from '../../text/grammar.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';
import { lxdCommand } from '../../domain/common/rich-text.ts';
import type { ProcedureMessages } from '../procedure.ts';
import { formatSnapCommand } from '../../text/shell-commands.ts';

const NO_IMPACT = { downtime: 'None.', instances: 'Not affected.' };

export const HOLD_MESSAGES: ProcedureMessages<'hold'> = {
  summary: 'hold automatic snap refreshes of LXD on all members',
  refusalTitle: (cluster) => `Cannot hold refreshes on ${cluster}`,
  noun: () => 'refresh hold',
  action: () => ({ verb: 'hold', object: 'refreshes' }),
  success: () => 'refreshes held',
  describe: ({ cluster }, { details }) => ({
    ...NO_IMPACT,
    action: `Hold automatic snap refreshes of ${listSnaps(details)} indefinitely on ${formatScope(details, 'Already held')}`,
    rollback: lxdCommand(`unhold ${cluster}`),
    warnings: [],
    details: [
      `LXD gets no security updates until you run /lxd upgrade ${cluster}.`,
      'A hold does not stop "snap refresh lxd", which LXD also runs itself when it finds a newer member.',
    ],
  }),
  verified: () => 'snapd reports an indefinite refresh hold for LXD on all members.',
};

export const UNHOLD_MESSAGES: ProcedureMessages<'unhold'> = {
  summary: 'allow automatic snap refreshes of LXD on all members',
  refusalTitle: (cluster) => `Cannot release the refresh hold on ${cluster}`,
  noun: () => 'refresh hold release',
  action: () => ({ verb: 'release', object: 'the refresh hold' }),
  success: () => 'refresh hold released',
  describe: ({ cluster }, { details }) => ({
    ...NO_IMPACT,
    action: `Release the snap refresh hold of ${listSnaps(details)} on ${formatScope(details, 'Not held')}`,
    rollback: lxdCommand(`hold ${cluster}`),
    warnings: [
      "snapd will install the channel's latest release, even if you have downgraded from it. " +
        'Each member refreshes at its own time, and the API can be down until all have done so.',
    ],
    details: ['A hold on all snaps stays in effect. "snap refresh --time" shows whether a member has one.'],
  }),
  verified: () => 'snapd reports no refresh hold on the LXD snap on any member.',
};

function listSnaps({ companions = [] }: HoldTypes['details']): string {
  return listTruncated(['LXD', ...companions]);
}

function formatScope({ changed, unchanged }: HoldTypes['details'], unchangedLabel: string): string {
  if (unchanged.length > 0) return `${listTruncated(changed)}. ${unchangedLabel} on ${listTruncated(unchanged)}.`;
  return changed.length === 1 ? `${listTruncated(changed)}.` : `all ${changed.length} members.`;
}

export const HOLD_REFUSALS: RefusalMessages<keyof HoldRefusals> = {
  'hold-unread': ({ members }) => `snapd on ${listTruncated(members)} did not report whether refreshes are held.`,
  'hold-as-requested': ({ isHeld }) =>
    isHeld ? 'Refreshes of LXD are already held on all members.' : 'Refreshes of LXD are not held on any member.',
  'hold-system-wide': ({ members }) =>
    `Refreshes of all snaps are held on ${listTruncated(members)}, and Lockstep changes only the hold on LXD. To release the system-wide hold, run "${formatSnapCommand({ of: 'release-system-hold' })}" there.`,
  'hold-differs': ({ member, isHeld }) =>
    isHeld
      ? `Refreshes of LXD are still held on ${member}.`
      : `Refreshes of LXD are not held indefinitely on ${member}.`,
};
