/** Lets hosts with the same text share a sentence. */
import { groupBy } from '../../domain/common/group-by.ts';
import { memberNames, type MemberName } from '../../domain/common/ids.ts';
import { listTruncated } from '../../text/grammar.ts';

interface HostGroup {
  readonly members: readonly MemberName[];
  readonly text: string;
}

export function groupHosts<Host extends { readonly member: MemberName }>(
  hosts: readonly Host[],
  format: (host: Host) => string,
): readonly HostGroup[] {
  const described = hosts
    .map((host) => ({ member: host.member, text: format(host) }))
    .toSorted((a, b) => a.member.localeCompare(b.member, 'en', { numeric: true }));
  return groupBy(described, ({ text }) => text).map((same) => ({
    members: memberNames(same),
    text: same[0]?.text ?? '',
  }));
}

/** Names the members, which are among `all`. */
export function formatHosts(
  members: readonly MemberName[],
  all: readonly unknown[],
  formatList = listTruncated,
): string {
  return members.length === all.length && all.length > 2 ? `all ${all.length} hosts` : formatList(members);
}
