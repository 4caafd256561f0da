/** The steps for snapd's changes, holds and channels, and for apt's packages. */
import { type MemberName, memberNames } from '../../../domain/common/ids.ts';
import { buildNextCommand } from '../../../domain/remediation/next-command.ts';
import type { FindingData } from '../../../domain/finding/finding-kinds.ts';
import { buildRequest } from '../../../domain/plan/operations/requests.ts';
import { runOn } from '../../../procedures/shared/manual-commands.ts';
import type { PlannerContext } from '../../../procedures/shared/planner-context.ts';
import { listTruncated } from '../../../text/grammar.ts';
import { formatScheduledTime } from '../../../text/time.ts';
import {
  buildPart,
  draftAbortChanges,
  draftFix,
  draftManual,
  draftSnapdWait,
  draftSymptom,
  type StepDraft,
  type StepRules,
  type Subject,
  withTypedCommand,
} from '../step-drafts.ts';
import { draftUnfinishedUpgrade } from './apt-upgrade.ts';

export const PACKAGING_STEPS = {
  'not-a-snap': ({ members }, context) =>
    withTypedCommand(context, draftManual('investigate', members, 'See what Lockstep could read'), 'explain'),
  'packaging-differs': ({ members }) =>
    draftManual(
      'investigate',
      members,
      'Check that clusters.yaml points to the right hosts, and remove any installation that is no longer used',
    ),
  'shutdown-unit-inactive': ({ members, names }, { pkg }) =>
    draftFix(
      'enable-service',
      members,
      `Start ${pkg.shutdownUnit} on ${names}`,
      runOn(members, { of: 'start-shutdown-unit' }),
    ),
  'package-upgrade-unfinished': draftUnfinishedUpgrade,
  'refresh-in-progress': ({ members, says }, context) => {
    if (says.of === 'stuck') return draftAbortChanges(context, members);
    if (says.of === 'moving') return draftSnapdWait(members);
    const abort = buildPart('If it makes no progress, abort it', members, { of: 'abort-change', change: says.change });
    // Change IDs differ between hosts.
    return { ...draftSnapdWait(members), choices: members.length === 1 ? [abort] : [] };
  },
  'refresh-blocked-by-lxd': ({ members }) => draftSymptom(members, 'Fix what keeps LXD from starting'),
  'refresh-failed': ({ members, names, says: { change } }) => ({
    ...draftSymptom(members, `Find the task that failed on ${names}`),
    commands: runOn(members.slice(0, 1), { of: 'show-change', change }),
  }),
  'reboot-due': ({ members, names }, context) =>
    withTypedCommand(context, draftManual('reboot-host', members, `Reboot ${names} when convenient`), 'reboot', {
      needed: true,
    }),
  'channel-differs': ({ members, says }) => draftChannelSwitch(members, says.home),
  'channel-mismatch': ({ members, says }) => draftChannelSwitch(members, `${says.track}/stable`),
  'store-closed': ({ members, names, says: { opensAt, isOverdue } }) => {
    const unblock = buildPart('If the block is not intended, lift it', members, { of: 'unblock-store' });
    if (isOverdue) return draftFix('unblock-store', members, `Unblock the snap store on ${names}`, unblock.commands);
    return opensAt === null
      ? {
          ...draftManual('investigate', members, `Find out who blocked the snap store on ${names}`),
          choices: [unblock],
        }
      : draftManual('investigate', members, `Finish or roll back the upgrade before ${formatScheduledTime(opensAt)}`);
  },
  'auto-refresh-not-held': ({ members, names, says }) => ({
    ...draftFix('hold-refreshes', members, `Hold LXD refreshes on ${names}`, runOn(members, { of: 'hold-refreshes' })),
    operations: [buildRequest('hold')],
    // During an outage, the repair comes first.
    isOptional: says.of !== 'downgraded' || !says.allServe,
  }),
  'newer-in-channel': draftUpdate,
} satisfies Partial<StepRules<FindingData['kind']>>;

/** A channel name is member output, so it goes into a command only if it is well-formed. */
function draftChannelSwitch(members: readonly MemberName[], channel: string): StepDraft {
  const text = `Before any refresh, switch the snap channel on ${listTruncated(members)} (this restarts nothing)`;
  return /^\w[\w./-]*$/.test(channel)
    ? draftFix('switch-channel', members, text, runOn(members, { of: 'switch-channel', channel }))
    : draftManual('switch-channel', members, text);
}

/** An update of unknown direction gets an upgrade too, which measures the new binary before it asks for approval. */
function draftUpdate({ members, says }: Subject<'newer-in-channel'>, { input }: PlannerContext): StepDraft {
  const isUpgrade = ['same', 'more', 'newer-schema', 'unknown'].includes(says.direction);
  const command = isUpgrade
    ? buildNextCommand('upgrade', input.cluster.name)
    : buildNextCommand('check', input.cluster.name, { to: says.release ?? says.revision });
  const unheld = memberNames(says.behind.filter(({ isHeld }) => !isHeld));
  if (unheld.length > 0) {
    const text = `Hold refreshes on ${listTruncated(unheld)} before snapd installs the update, so that you can ${isUpgrade ? 'upgrade all members together' : 'check it first'}`;
    const hold = draftFix('hold-refreshes', unheld, text, runOn(unheld, { of: 'hold-refreshes' }));
    return { ...hold, lockstep: { role: 'follows', command } };
  }
  const text = isUpgrade
    ? 'Upgrade all members together (requires approval)'
    : 'Check what the update would do before any member installs it';
  const request = isUpgrade ? { request: buildRequest('upgrade') } : {};
  return { ...draftManual('investigate', members, text), lockstep: { role: 'typed', command, ...request } };
}
