/** Describes how the configuration differs from the cluster, and writes the missing entries. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { FindingData } from '../../domain/finding/finding-kinds.ts';
import type { InventoryMismatch, UnconfiguredMember } from '../../domain/finding/kinds/inventory.ts';
import { formatReported, inflect, joinSentences, listTruncated } from '../../text/grammar.ts';

const MAX_MISMATCHES_SHOWN = 4;

/** Describes the differences between the configuration and the cluster, one sentence each. */
export function formatMismatches({ misfits, isOldCopy }: FindingData<'inventory-mismatch'>['says']): string {
  return joinSentences(
    ...misfits.slice(0, MAX_MISMATCHES_SHOWN).map((mismatch) => formatMismatch(mismatch, isOldCopy)),
  );
}

export function listUnconfigured(mismatches: readonly InventoryMismatch[]): readonly UnconfiguredMember[] {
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
