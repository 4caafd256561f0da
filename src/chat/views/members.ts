/**
 * Builds the member table of the status card. Members in the same state share a row, and unhealthy members come first.
 */
import { getPackaging, type Packaging } from '../../domain/observation/packaging.ts';
import { listMemberStates, type MemberCondition } from '../../domain/diagnosis/member-states.ts';
import type { Diagnosis, MemberAssessment } from '../../domain/diagnosis/types.ts';
import { groupBy } from '../../domain/common/group-by.ts';
import { plural, shortVersion } from '../../text/grammar.ts';
import { CONDITION_LABELS, MEMBER_TABLE } from '../../messages/cards/status.ts';

/** Maximum number of rows. If there are more groups, the last row summarizes the rest. */
const MAX_ROWS = 4;
/** Maximum length of a row's name list, in characters, before names are collapsed into ranges. */
const MAX_NAMES_LENGTH = 16;

export function memberRows(diagnosis: Diagnosis): readonly (readonly string[])[] {
  const { members } = diagnosis;
  const pkg = getPackaging(diagnosis);
  const conditions = new Map(listMemberStates(diagnosis).map(({ member, condition }) => [member, condition]));
  const getCondition = (one?: MemberAssessment): MemberCondition => (one && conditions.get(one.member)) ?? 'unknown';
  const formatState = (member: MemberAssessment): string => CONDITION_LABELS[getCondition(member)];
  const getRank = (member?: MemberAssessment): number => Object.keys(CONDITION_LABELS).indexOf(getCondition(member));
  const answered = members.filter(({ reachable }) => reachable);
  const releasesDiffer = new Set(answered.map(formatRelease)).size > 1;
  const describe = (member: MemberAssessment): readonly string[] => [
    formatState(member),
    formatExtensionCounts(member, pkg),
    ...(releasesDiffer ? [formatRelease(member)] : []),
  ];
  const buildRow = (group: readonly MemberAssessment[]): readonly string[] => {
    const [first] = group;
    if (first === undefined) return [];
    return [formatGroupNames(group, members), ...(first.reachable ? describe(first) : [formatState(first)])];
  };
  const groups = groupBy(members, (member) => describe(member).join('\n'));
  const rows = groups.toSorted((a, b) => getRank(a[0]) - getRank(b[0]));
  const shown = rows.length > MAX_ROWS ? rows.slice(0, MAX_ROWS - 1) : rows;
  const rest = rows.slice(shown.length).flat();
  return [...shown.map(buildRow), ...(rest.length === 0 ? [] : [MEMBER_TABLE.others(rest.length)])];
}

function formatRelease({ version }: MemberAssessment): string {
  return version === null ? '?' : shortVersion(version);
}

/** Formats the API extension count of the installed LXD, and the count in the cluster database if it differs and matters. */
function formatExtensionCounts({ installed, row }: MemberAssessment, pkg: Packaging): string {
  const isSame =
    !pkg.comparesExtensionCount || row === null || installed === null || installed.extensions === row.apiExtensions;
  return MEMBER_TABLE.extensions(
    installed?.extensions ?? null,
    installed?.source === 'table',
    isSame ? null : row.apiExtensions,
  );
}

/**
 * Formats member names as `m1 m2 m3`, `lxd01 to lxd10` or `lxd11 lxd13 to lxd16`. Falls back to a count if that is
 * still too long.
 */
function formatGroupNames(group: readonly MemberAssessment[], all: readonly MemberAssessment[]): string {
  const names = group.map(({ member }) => member);
  const single = names.join(' ');
  if (single.length <= MAX_NAMES_LENGTH) return single;
  const ranges: string[][] = [];
  for (const member of names) {
    const before = ranges.at(-1);
    const at = all.findIndex((one) => one.member === member);
    if (before !== undefined && before.at(-1) === all[at - 1]?.member && isNumberedAfter(before.at(-1) ?? '', member))
      before.push(member);
    else ranges.push([member]);
  }
  const collapsed = ranges
    .flatMap((range) => (range.length > 2 ? [MEMBER_TABLE.range(range[0] ?? '', range.at(-1) ?? '')] : range))
    .join(' ');
  return collapsed.length <= 2 * MAX_NAMES_LENGTH ? collapsed : plural(names.length, 'member');
}

/** A range such as "m1 to m9" makes sense only for names that differ in a final number. */
function isNumberedAfter(earlier: string, name: string): boolean {
  return /\d$/.test(name) && earlier.replace(/\d+$/, '') === name.replace(/\d+$/, '');
}
