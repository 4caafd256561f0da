/**
 * Messages for findings about cluster membership, including mismatches between the configuration, the nodes table and
 * the hosts.
 */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { FindingData, InventoryMismatch, UnconfiguredMember } from '../../domain/message-params/finding-params.ts';
import { formatCounts, listTruncated, joinSentences, inflect, formatReported } from '../../text/grammar.ts';
import { formatDuration } from '../../text/time.ts';
import type { FindingMessages, FindingText } from './types.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

type MembershipFindingKind =
  | 'lxd-missing'
  | 'not-a-snap'
  | 'not-clustered'
  | 'member-removed'
  | 'member-evacuated'
  | 'member-pending'
  | 'inventory-mismatch'
  | 'own-row-missing'
  | 'raft-node-left-over'
  | 'name-outdated'
  | 'dead-row-blocks';

const MAX_MISMATCHES_SHOWN = 4;

export const MEMBERSHIP_FINDING_MESSAGES: FindingMessages<MembershipFindingKind> = {
  'lxd-missing': ({ members }, pkg) => ({
    title: `${pkg.product} is not installed on ${listTruncated(members)}`,
    cause:
      `${listTruncated(members)} ${inflect(members.length, 'is', 'are')} reachable, but neither LXD nor Incus is installed there. ` +
      `Either it was removed, or the configuration points to the wrong host.`,
  }),

  'not-a-snap': ({ members }) => ({
    title: `LXD on ${listTruncated(members)} is not installed from a package that Lockstep knows`,
    cause:
      `Lockstep knows only the file paths and services of the snap and of Debian's package, and this LXD was installed another way. ` +
      `Lockstep reports what it can read there but makes no changes.`,
  }),

  'not-clustered': ({ members, says }, pkg) => {
    const names = listTruncated(members);
    if (says.of === 'alone') {
      return {
        title: `${pkg.product} on ${names} is not part of a cluster`,
        cause:
          `${names} ${inflect(members.length, 'runs', 'run')} ${pkg.product} in standalone mode. ` +
          `Versions have to match only within a cluster, so there is nothing to compare. ` +
          `Either the member was removed from the cluster, or the configuration points to the wrong host.`,
      };
    }
    if (says.of === 'not-joined') {
      return {
        title: `${names} ${inflect(members.length, 'has', 'have')} not joined the cluster`,
        cause:
          `${pkg.product} on ${names} is not clustered, and the cluster does not list it. ` +
          `Either it has never joined, its join failed, or it was removed. Joining erases the instances and settings of the ${pkg.product} that joins. ${LEFTOVER_CERTIFICATE}`,
      };
    }
    return {
      title: `${pkg.product} on ${names} is a fresh install, but the cluster still lists the old member`,
      cause:
        `${pkg.product} was reinstalled on ${names} or lost its database, so it is no longer part of the cluster. ` +
        `The old member's row is still in the nodes table, and other members wait for it when they start. The Lockstep configuration is correct. ` +
        `Anything that only the old ${pkg.product} on ${names} knew about, especially its local instances, is lost to the cluster. Look for those instances before you remove the member.`,
    };
  },

  'member-removed': ({ members }, pkg) => {
    const names = listTruncated(members);
    const them = inflect(members.length, 'it', 'them');
    return {
      title: `${names} ${inflect(members.length, 'was', 'were')} removed from the cluster but still ${inflect(members.length, 'has', 'have')} the old cluster state`,
      cause:
        `The cluster no longer lists ${names} and rejects ${them}, so ${pkg.product} there cannot come back as a member by itself. ` +
        `The cluster has also forgotten the instances there, but their data is still on disk. Removed members that reach each other can form a second cluster.`,
    };
  },

  'member-evacuated': ({ members, says: { stuck, silentMs, healed } }, pkg) => {
    const names = listTruncated(members);
    const count = members.length;
    return {
      title:
        stuck.length > 0
          ? `${listTruncated(stuck)} ${inflect(stuck.length, 'is', 'are')} evacuated and ${silentMs === null ? 'not online' : `${inflect(stuck.length, 'has', 'have')} been offline for ${formatDuration(silentMs)}`}`
          : `${names} ${inflect(count, 'is', 'are')} evacuated`,
      cause:
        `${formatEvacuationCause(members, healed)} Until ${inflect(count, 'it is', 'they are')} restored, ` +
        `${pkg.product} starts no instance there and places no new ones there. ` +
        `Other members ignore an evacuated member when they compare versions, and ${pkg.product} lists it as evacuated even if it is stuck. ` +
        `An evacuated member still compares its version with all others when it starts.` +
        (stuck.length === 0
          ? ''
          : ` While it is offline, changes that need every member fail, such as creating a network or a storage pool.`),
    };
  },

  'member-pending': formatPending,
  'inventory-mismatch': formatInventoryMismatch,

  'own-row-missing': ({ members }, pkg) => ({
    title: `${listTruncated(members)} cannot find ${inflect(members.length, 'its own row', 'their own rows')} in the nodes table`,
    cause:
      `At startup, a member writes its version to the row that has its cluster address, and no such row exists for ${listTruncated(members)}. ` +
      `Either the address changed, or the row was removed while the member was offline. ` +
      `Every restart fails at this point, before versions are compared, so changing the recorded versions would not help.`,
  }),

  'raft-node-left-over': ({ says: { addresses, hasVote } }) => ({
    title: `The database still lists ${inflect(addresses.length, 'a raft node that is no longer a cluster member', `${addresses.length} raft nodes that are no longer cluster members`)}`,
    cause: joinSentences(
      `A member was removed from the cluster, but its entry in the database's raft configuration remains.`,
      hasVote
        ? `The stale node is a voter, so the cluster will lose quorum sooner than it should.`
        : `The stale node is not a voter, but it could be promoted to one.`,
      `The Lockstep configuration and the nodes table match and are correct. Lockstep makes no changes to this cluster until the entry is removed.`,
    ),
  }),

  'name-outdated': ({ members, says: { oldNames } }, pkg) => {
    const names = listTruncated(members);
    const count = members.length;
    return {
      title: `${names} ${inflect(count, 'was', 'were')} renamed, but ${pkg.product} there still uses the old ${inflect(count, 'name', 'names')}`,
      cause:
        `The nodes table and the Lockstep configuration both correctly have the new ${inflect(count, 'name', 'names')}. ` +
        `The running ${inflect(count, 'daemon keeps the old name', 'daemons keep the old names')} until restarted, so members look each other up by names that no longer exist. ` +
        `Creating an instance then fails with "Missing event connection with target cluster member". Do not change the configuration back to ${listTruncated(oldNames)}.`,
    };
  },

  'dead-row-blocks': ({ members, says: { recorded, extensions, held, isFatal, isDeclaredDead } }, pkg) => {
    const names = listTruncated(members);
    const outcome = isFatal ? 'considers itself outdated and exits' : 'waits for the unreachable member';
    return {
      title: `Version skew: ${names} ${inflect(members.length, 'is', 'are')} unreachable and recorded with ${formatCounts(recorded)} API extensions, but all reachable members have ${extensions}`,
      cause: joinSentences(
        `At startup, ${pkg.product} compares its version with every row in the nodes table, including the row of a dead member.`,
        held.length > 0
          ? `That row keeps ${listTruncated(held)} from coming online: ${inflect(held.length, 'it', 'each')} ${outcome}.`
          : `Any member that restarts now finds that row and ${outcome}.`,
        isDeclaredDead === true
          ? `${names} ${inflect(members.length, 'was', 'were')} declared dead, so the row will never be updated.`
          : `The proper fix is to bring ${names} back, or to put all members on the same version. An operator should decide to change that row only if ${names} will never return.`,
      ),
    };
  },
};

function formatEvacuationCause(members: readonly string[], healed: readonly string[] | undefined): string {
  const subject = `${listTruncated(members)} ${inflect(members.length, 'was', 'were')} evacuated`;
  if (healed === undefined) return `${subject} for maintenance.`;
  if (healed.length === 0) return `${subject}, either by an administrator or by automatic healing.`;
  return `Automatic healing probably evacuated ${listTruncated(healed)}, because the cluster had no heartbeat for longer than cluster.healing_threshold. Healing starts the instances on shared storage elsewhere, even if they are still running there.`;
}

function formatInventoryMismatch({ members, says }: FindingData<'inventory-mismatch'>): FindingText {
  const unconfigured = listUnconfigured(says.misfits);
  const noChanges = 'Lockstep makes no changes to this cluster until the mismatch is resolved.';
  if (members.length === 0 && unconfigured.length > 0) {
    const count = unconfigured.length;
    return {
      title: `${listTruncated(unconfigured.map(({ name }) => formatReported(name)))} ${inflect(count, 'is', 'are')} in the cluster but not in the configuration`,
      cause: joinSentences(formatMismatches(says), noChanges),
    };
  }
  return {
    title: `The configured members do not match the cluster's member list${members.length > 0 ? `: check ${listTruncated(members)}` : ''}`,
    cause: joinSentences(
      `Lockstep cannot tell for certain which host is which cluster member.`,
      formatMismatches(says),
      noChanges,
    ),
  };
}

/** Describes the differences between the configuration and the cluster, one sentence each. */
export function formatMismatches({ misfits, isOldCopy }: FindingData<'inventory-mismatch'>['says']): string {
  return joinSentences(
    ...misfits.slice(0, MAX_MISMATCHES_SHOWN).map((mismatch) => formatMismatch(mismatch, isOldCopy)),
  );
}

function listUnconfigured(mismatches: readonly InventoryMismatch[]): readonly UnconfiguredMember[] {
  return mismatches.flatMap((mismatch) => (mismatch.of === 'unknown-rows' ? mismatch.rows : []));
}

/** Returns the entries for clusters.yaml that would add the unconfigured members, or null if there are none. */
export function formatMissingMembersYaml(finding: FindingData): string | null {
  const unconfigured = finding.kind === 'inventory-mismatch' ? listUnconfigured(finding.says.misfits) : [];
  const lines = unconfigured.map(
    ({ name, host, port }) =>
      `- {name: ${toYamlString(name)}, host: ${toYamlString(host)}${port === null ? '' : `, port: ${port}`}}`,
  );
  return lines.length === 0 ? null : lines.join('\n');
}

/** Quotes every value that YAML could read as something other than that string. */
function toYamlString(value: string): string {
  const isPlain = /^(?:[A-Za-z][\w.-]*|\d+(?:\.\d+){3})$/.test(value) && !/^(?:true|false|null)$/i.test(value);
  return isPlain ? value : JSON.stringify(value);
}

function formatMismatch(mismatch: InventoryMismatch, isOldCopy: boolean): string {
  const sourceNote = isOldCopy ? ' (according to an older copy on disk)' : '';
  if (mismatch.of === 'unknown-rows') {
    const listed = listTruncated(
      mismatch.rows.map(({ name, address }) => `${formatReported(name)} (${formatReported(address)})`),
    );
    return `The cluster also has ${listed}, which the configuration does not list${sourceNote}.`;
  }
  const names = listTruncated(mismatch.members);
  const count = mismatch.members.length;
  switch (mismatch.of) {
    case 'same-host':
      return `${names} are configured with the same host and port.`;
    case 'same-address':
      return `${names} point to the same host: they report the same cluster address.`;
    case 'other-name':
      return `The host configured as ${names} is named ${formatReported(mismatch.name)} in the cluster.`;
    case 'other-address':
      return `The host configured as ${names} has a cluster address that the nodes table assigns to another member.`;
    case 'no-row':
      return `${names} ${inflect(count, 'is', 'are')} configured but ${inflect(count, 'has', 'have')} no row in the nodes table${sourceNote}, as after a removal from the cluster.`;
    case 'separate-clusters':
      return `${names} belong to different clusters.`;
    case 'other-cluster':
      return `${names} ${inflect(count, 'belongs', 'belong')} to a different cluster than the other members.`;
    default:
      return assertNever(mismatch);
  }
}

const LEFTOVER_CERTIFICATE =
  "A failed join can leave the host's server certificate in the trust store, and every later join fails until it is removed.";

function formatPending({ members, says: { failed } }: FindingData<'member-pending'>, pkg: Packaging): FindingText {
  const effects =
    `${pkg.product} ignores that row when it compares versions, and Lockstep does not change the table while the row is pending. ` +
    `${pkg.product} does not list a pending member, and rejects another join with the same name or address.`;
  if (failed === undefined) {
    return {
      title: `${members.length > 0 ? listTruncated(members) : 'A member that is not in the configuration'} ${inflect(Math.max(members.length, 1), 'is', 'are')} still joining the cluster`,
      cause: `A row in the nodes table is marked as pending, which means that a join is in progress or was interrupted. ${effects}`,
    };
  }
  const { rows } = failed;
  const names = listTruncated(rows.map(({ name }) => formatReported(name)));
  return {
    title: `The join of ${names} has failed: ${inflect(rows.length, 'its row has', 'their rows have')} been pending for ${formatDuration(Math.min(...rows.map(({ ageMs }) => ageMs)))}`,
    cause: `The nodes table still has a row for ${names}, from a join that never finished. ${effects} ${LEFTOVER_CERTIFICATE}`,
  };
}
