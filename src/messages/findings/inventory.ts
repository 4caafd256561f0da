/** Messages for findings about mismatches between the configuration, the nodes table and the raft configuration. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import type { InventoryMismatch, UnconfiguredMember } from '../../domain/finding/kinds/inventory.ts';
import { listTruncated, joinSentences, inflect, formatReported } from '../../text/grammar.ts';
import type { FindingMessages, FindingText } from './types.ts';

export const INVENTORY_MESSAGES: FindingMessages<'inventory-mismatch' | 'own-row-missing' | 'raft-node-left-over'> = {
  'inventory-mismatch': formatInventoryMismatch,

  'own-row-missing': ({ members }) => ({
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
};

const MAX_MISMATCHES_SHOWN = 4;

function formatInventoryMismatch({ members, says }: FindingData<'inventory-mismatch'>): FindingText {
  const unconfigured = listUnconfigured(says.misfits);
  const noChanges = 'Lockstep makes no changes to this cluster until the mismatch is resolved.';
  const offline = unconfigured.flatMap(({ name, isOffline }) => (isOffline ? formatReported(name) : []));
  if (offline.length > 0) {
    return {
      title: `${listTruncated(offline)} ${inflect(offline.length, 'is', 'are')} offline, and not in the configuration`,
      cause: joinSentences(`Instances on ${listTruncated(offline)} may be down.`, formatMismatches(says), noChanges),
    };
  }
  if (members.length === 0 && unconfigured.length > 0) {
    const count = unconfigured.length;
    return {
      title: `${listTruncated(unconfigured.map(({ name }) => formatReported(name)))} ${inflect(count, 'is', 'are')} in the cluster but not in the configuration`,
      cause: joinSentences(formatMismatches(says), noChanges),
    };
  }
  const renames = says.misfits.flatMap((one) =>
    one.of === 'other-name' && one.isRenamed === true
      ? [`${listTruncated(one.members)} is named ${formatReported(one.name)}`]
      : [],
  );
  if (renames.length === says.misfits.length) {
    return {
      title: `${listTruncated(renames)} in the cluster`,
      cause: joinSentences('The address is the same, so only the name in the configuration has to change.', noChanges),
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
