/** The steps for a host's disk, clock, address, storage and networks, and for what was left behind on it. */
import { formatLockPath } from '../../../text/shell-commands.ts';
import type { MemberName } from '../../../domain/common/ids.ts';
import { buildNextCommand } from '../../../domain/finding/remediation.ts';
import type { FindingData, UnavailableResource } from '../../../domain/message-params/finding-params.ts';
import type { Inspection } from '../../../domain/message-params/shell-command.ts';
import { listForeignLocks } from '../../../procedures/shared/guard-members.ts';
import type { PlannerContext } from '../../../procedures/shared/planner-context.ts';
import { inflect, listTruncated, quoteOutput } from '../../../text/grammar.ts';
import { formatScheduledTime } from '../../../text/time.ts';
import { buildPart, draftManual, draftSymptom, type StepDraft, type StepRules, type Subject } from '../step-drafts.ts';

export const HOST_STEPS = {
  'disk-low': ({ members }, context) => draftFreeSpace(context, members),
  'clock-skew': ({ members, names }) =>
    draftManual('sync-clocks', members, `Synchronize the clock on ${names} with NTP`, 'clock'),
  'address-missing': ({ members, says }) =>
    says.of === 'missing' ? draftAddressRepair(members) : draftNameRepair(members),
  'lxcfs-dead': ({ members, names }) =>
    draftManual('restart-containers', members, `Schedule a restart of the containers on ${names}`),

  'pool-unavailable': (finding) => draftResourceRepair(finding, 'fix-storage-pool', advisePool),
  'network-unavailable': (finding) => draftResourceRepair(finding, 'fix-network', adviseNetwork),
  'ceph-unhealthy': ({ says: { via } }) =>
    draftManual('investigate', [via], `See what Ceph reports on ${via}, and repair that`, 'ceph'),
  'ovn-degraded': ({ says: { via } }) =>
    draftManual(
      'investigate',
      [via],
      'Start the OVN database servers that are down, and check the network between them',
    ),
  'microcloud-skew': ({ members, says: { snap } }) =>
    draftManual(
      'investigate',
      members,
      `Refresh ${snap} to the same version on all members, one at a time. The order of the snaps is MicroCeph, MicroOVN, LXD, MicroCloud`,
    ),
  'lxd-warning': ({ members, says }) =>
    draftManual(
      'investigate',
      members,
      `Fix that error, ${says.type === 'autostart-failed' ? `start the ${inflect(Math.max(says.entities.length, 1), 'instance', 'instances')}` : 'renew the certificate while all members are online'}, and acknowledge the warning`,
      'warnings',
    ),
  'healing-on': ({ members }) => draftSymptom(members, 'Resolve the other findings first'),
  'healing-stopped-networks': ({ members, names, product }) => ({
    ...draftManual('fix-network', members, `Check whether the networks on ${names} are up`, 'networks'),
    choices: [
      buildPart(`If any is down, restart ${product} there, which starts it (instances keep running)`, members, {
        of: 'reload',
      }),
    ],
  }),

  'patch-left-over': ({ members, names }, { pkg }) =>
    draftManual(
      'remove-leftover',
      members,
      `Review the patch file in ${pkg.dataDir}/database on ${names}, and remove it if it is no longer needed`,
    ),
  'recovery-tarball': ({ members, product, says }) => ({
    ...draftManual(
      'remove-leftover',
      members,
      'Find out who started the recovery, and finish or undo it as a whole, never by removing just one file',
    ),
    choices: [
      says.isIdle
        ? buildPart(
            `To finish it, check that every other member has the tarball, and start ${product} on all members at the same time`,
            members,
            { of: 'start', isReset: false },
          )
        : buildPart('To finish it, check that every other member has the tarball, and restart them', []),
      buildPart(
        `To undo it, stop ${product} on all members, and restore each database directory from the db_backup archive that ${product} created`,
        [],
      ),
    ],
  }),
  'lxd-debug': ({ members, names }, { pkg }) =>
    draftManual('remove-leftover', members, `Remove ${pkg.commonDir}/lxd.debug on ${names} if it is no longer needed`),
  'extension-bump-env': ({ members, names }) =>
    draftManual('remove-leftover', members, `Remove the variable from the service's environment on ${names}`),
  'held-elsewhere': ({ members }, context) => draftUnlock(context, members),
  'marker-unreadable': ({ members, names }) => ({
    ...draftManual('release-lock', members, `Find out who created the lock file on ${names}`),
    choices: [buildPart('If nothing uses it, remove it', members, { of: 'remove-lock' })],
  }),
} satisfies Partial<StepRules<FindingData['kind']>>;

type Members = readonly MemberName[];

export function draftFreeSpace({ pkg }: PlannerContext, members: Members): StepDraft {
  const text = `Free up disk space on ${listTruncated(members)}, but delete nothing in ${pkg.dataDir}/database`;
  return draftManual('free-disk-space', members, text, 'disk');
}

export function draftAddressRepair(members: Members): StepDraft {
  const text = `Restore the cluster address on ${listTruncated(members)}, and make it static`;
  return draftManual('restore-address', members, text, 'addresses');
}

export function draftNameRepair(members: Members): StepDraft {
  const text = `Fix DNS on ${listTruncated(members)}, or add the members' names to /etc/hosts there`;
  return draftManual('fix-name-resolution', members, text);
}

export function draftUnlock(context: PlannerContext, members: Members): StepDraft {
  const locks = listForeignLocks(context);
  const [first] = locks;
  const run = first === undefined ? 'the run on the other installation' : `run ${first.run} on ${first.installation}`;
  const end = first === undefined ? '' : ` at ${formatScheduledTime(Math.max(...locks.map(({ until }) => until)))}`;
  const text = `Finish or abort ${run}, or wait until its lock (${formatLockPath(context.pkg)}) expires${end}. Only if that host is gone for good, take over`;
  const command = buildNextCommand('recover', context.input.cluster.name, { 'take-over': true });
  return { ...draftManual('release-lock', members, text), lockstep: { role: 'typed', command } };
}

/** What to check, as a clause that follows "On m1,", and the command that shows it. */
type Hint = readonly [clause: string, inspection: Inspection];

function draftResourceRepair(
  { members, names, product, says }: Subject<'pool-unavailable' | 'network-unavailable'>,
  action: 'fix-storage-pool' | 'fix-network',
  advise: (resource: UnavailableResource) => Hint,
): StepDraft {
  const hints = new Map(says.resources.filter(({ isErrored }) => !isErrored).map(advise));
  const noun = `${action === 'fix-network' ? 'network' : 'storage pool'}${inflect(says.resources.length, '', 's')}`;
  if (hints.size === 0) {
    const source = action === 'fix-network' ? 'parent interface' : 'source';
    return draftManual(
      action,
      members,
      `Fix the ${source} on ${names}, and create the ${noun} again, after deleting ${inflect(says.resources.length, 'it', 'them')} if ${product} refuses`,
    );
  }
  const wait = says.lasting === undefined ? `, and wait a minute for ${product} to retry` : '';
  // Deleting a pool destroys its volumes, so that is never advised.
  const recreate =
    says.lasting?.isEverywhere === true && action === 'fix-network'
      ? `. If that is in order, save the configuration, and delete and recreate the ${noun}`
      : '';
  return draftManual(
    action,
    members,
    `On ${names}, ${[...hints.keys()].join(', ')}${wait}${recreate}`,
    ...new Set(hints.values()),
  );
}

/** Each hint is selected by the pool's driver or, if that was not measured, by the tool that the error names. */
const POOL_HINTS: readonly (readonly [RegExp, Hint])[] = [
  [/\bz(?:fs|pool)\b/i, ['check that the ZFS module is loaded and the zpool can be imported', 'zfs']],
  [/\bceph|\brbd\b|placeholder volume/i, ['check that Ceph is reachable and has the pool', 'ceph']],
  [/\blvm\b|volume group|thin ?pool/i, ['check that the volume group is present and active', 'lvm']],
];

export function advisePool({ driver, source, said }: Pick<UnavailableResource, 'driver' | 'source' | 'said'>): Hint {
  const what = source === null ? 'disk, directory or server behind the pool' : `pool's source, ${quoteOutput(source)}`;
  return POOL_HINTS.find(([pattern]) => pattern.test(driver ?? said ?? ''))?.[1] ?? [`restore the ${what}`, 'storage'];
}

function adviseNetwork({ said }: UnavailableResource): Hint {
  if (/\bov[ns]\b|openvswitch/i.test(said ?? '')) {
    return ['check that OVN and Open vSwitch are running and can reach the OVN database', 'ovn'];
  }
  return /dnsmasq|address already in use/i.test(said ?? '')
    ? ["check whether another DNS or DHCP server holds the bridge's ports", 'listeners']
    : ["check that the network's parent interface or uplink exists and is up", 'networks'];
}
