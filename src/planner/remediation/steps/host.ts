/** The steps for a host's disk, clock, address and networks, and for what was left behind on it. */
import { formatLockPath } from '../../../text/shell-commands.ts';
import type { MemberName } from '../../../domain/common/ids.ts';
import { buildNextCommand } from '../../../domain/remediation/next-command.ts';
import type { FindingData } from '../../../domain/finding/finding-kinds.ts';
import type { ResourceFailure, UnavailableResource } from '../../../domain/finding/shared-params.ts';
import type { Inspection } from '../../../domain/remediation/shell-command.ts';
import { listForeignLocks } from '../../../procedures/shared/guard-members.ts';
import type { PlannerContext } from '../../../procedures/shared/planner-context.ts';
import { inflect, listTruncated, formatReported } from '../../../text/grammar.ts';
import { formatScheduledTime } from '../../../text/time.ts';
import { buildPart, draftManual, draftSymptom, type StepDraft, type StepRules, type Subject } from '../step-drafts.ts';
import { runOn } from '../../../procedures/shared/manual-commands.ts';

export const HOST_STEPS = {
  'disk-low': ({ members }, context) => draftFreeSpace(context, members),
  'disk-read-only': ({ members, names }) =>
    draftManual(
      'repair-disk',
      members,
      `Read the kernel log on ${names} and check the disk. Then repair the file system with fsck, which usually takes a reboot`,
      'file-system',
    ),
  'clock-skew': ({ members, names }) =>
    draftManual('sync-clocks', members, `Synchronize the clock on ${names} with NTP`, 'clock'),
  'address-missing': ({ members, says }, context) =>
    says.of === 'missing' ? draftAddressRepair(context, members) : draftNameRepair(members),
  'lxcfs-dead': ({ members, names }) =>
    draftManual('restart-containers', members, `Schedule a restart of the containers on ${names}`),

  'network-unavailable': (finding) => draftResourceRepair(finding, finding.says, 'fix-network', adviseNetwork),
  'ceph-unhealthy': draftCephRepair,
  'ovn-degraded': ({ says: { via, databases } }) =>
    draftManual(
      'investigate',
      [via],
      `Check that all of OVN's ${listTruncated(databases)} database servers are running and can reach each other`,
    ),
  'microcloud-skew': ({ members, says: { snap } }) =>
    draftManual(
      'investigate',
      members,
      `Refresh ${snap} to the same version on all members, one at a time. The order of the snaps is MicroCeph, MicroOVN, LXD, MicroCloud`,
    ),
  'lxd-warning': draftWarningRepair,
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
    draftManual(
      'remove-leftover',
      members,
      `Remove LXD_ARTIFICIALLY_BUMP_API_EXTENSIONS from the service's environment on ${names}`,
    ),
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

export function draftAddressRepair(context: PlannerContext, members: Members): StepDraft {
  const text = `Restore the cluster address${formatRecordedAddresses(context, members)} on ${listTruncated(members)}, and make it static`;
  return draftManual('restore-address', members, text, 'addresses');
}

/** Returns the members' addresses from the nodes table in parentheses, or nothing if any is unknown. */
export function formatRecordedAddresses(context: PlannerContext, members: Members): string {
  const addresses = context.members.flatMap(({ member, row }) =>
    members.includes(member) ? (row?.address ?? []) : [],
  );
  return addresses.length < members.length ? '' : ` (${listTruncated(addresses.map(formatReported))})`;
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

/** A muted check is hidden from Lockstep too, so muting is never offered for one that puts data at risk. */
function draftCephRepair({ says: { via, checks } }: Subject<'ceph-unhealthy'>): StepDraft {
  if (checks.length === 0)
    return draftManual(
      'investigate',
      [via],
      `On ${via}, check that Ceph's monitors can be reached and have a quorum`,
      'ceph',
    );
  if (checks.some(({ risksData }) => risksData))
    return draftManual('investigate', [via], `See what Ceph reports on ${via}, and repair that`, 'ceph');
  const codes = checks.map(({ code }) => code).filter((code) => /^[A-Z][A-Z0-9_]*$/.test(code));
  return {
    ...draftManual('investigate', [via], `See what Ceph reports on ${via}`, 'ceph'),
    choices: codes.map((code) =>
      buildPart(`If you accept ${code}, mute it on ${via}`, [via], { of: 'mute-ceph-check', code }),
    ),
  };
}

function draftWarningRepair({ members, says: { type, entities, instance } }: Subject<'lxd-warning'>): StepDraft {
  if (type === 'certificate-update-failed') {
    const text = 'Fix that error, renew the certificate while all members are online, and acknowledge the warning';
    return draftManual('investigate', members, text, 'warnings');
  }
  const text = `Find the cause in the instance's log, fix it, and start the ${entities.length > 1 ? 'instances' : 'instance'}`;
  return instance === undefined
    ? draftManual('investigate', members, text, 'warnings')
    : draftInstanceLog(members, text, instance);
}

export function draftInstanceLog(
  members: Members,
  text: string,
  { member, name }: { readonly member: MemberName; readonly name: string },
): StepDraft {
  return { ...draftManual('investigate', members, text), commands: runOn([member], { of: 'show-instance-log', name }) };
}

/** What to check, as a clause that follows "On m1,", and the command that shows it. */
export type Hint = readonly [clause: string, inspection: Inspection];

export function draftResourceRepair(
  { members, names, product }: Pick<Subject, 'members' | 'names' | 'product'>,
  says: ResourceFailure,
  action: 'fix-storage-pool' | 'fix-network',
  advise: (resource: UnavailableResource) => Hint,
): StepDraft {
  const hints = new Map(says.resources.map(advise));
  const checks = `On ${names}, ${[...hints.keys()].join(', ')}`;
  const noun = `${action === 'fix-network' ? 'network' : 'storage pool'}${inflect(says.resources.length, '', 's')}`;
  if (says.resources.every(({ isErrored }) => isErrored)) {
    const them = inflect(says.resources.length, 'it', 'them');
    const retry =
      action === 'fix-network'
        ? `delete the ${noun} and create ${them} again`
        : `create the ${noun} again, after deleting ${them} if ${product} refuses`;
    return draftManual(action, members, `${checks}. After that, ${retry}`, ...new Set(hints.values()));
  }
  // Deleting a pool destroys its volumes, so that is never advised.
  const recreate =
    says.lasting?.isEverywhere === true && action === 'fix-network'
      ? `. If that is in order, save the configuration, and delete and recreate the ${noun}`
      : '';
  const repair = draftManual(action, members, `${checks}${recreate}`, ...new Set(hints.values()));
  if (says.lasting !== undefined) return repair;
  return { ...repair, text: `${checks}, and wait a minute for ${product} to retry`, limit: { instead: repair } };
}

const NAMES_OVN = /\bov[ns]\b|openvswitch/i;

function adviseNetwork({ said, isOvn }: UnavailableResource): Hint {
  const error = said ?? '';
  if (/\b(?:parent|uplink)\b/i.test(error) && !NAMES_OVN.test(error))
    return [`check that the network's ${isOvn ? '' : 'parent interface or '}uplink exists and is up`, 'networks'];
  if (isOvn || NAMES_OVN.test(error))
    return ['check that OVN and Open vSwitch are running and can reach the OVN database', 'ovn'];
  return /dnsmasq|address already in use/i.test(error)
    ? ["check whether another DNS or DHCP server holds the bridge's ports", 'listeners']
    : ["check the network's configuration, and any host interface that it names", 'networks'];
}
