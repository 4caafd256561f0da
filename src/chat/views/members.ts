/** The members of a cluster in a few rows: those that are alike in one, the troubled first. Pure. */
import type { DaemonStateData } from '../../domain/json-output.ts';
import type { MemberAssessment } from '../../domain/diagnosis/types.ts';
import { parseReleaseVersion } from '../../domain/observation/release.ts';
import { DAEMON_LABELS } from '../../messages/cards/values.ts';
import { plural } from '../../messages/grammar.ts';
import { STATUS_CARD } from '../../messages/cards/status.ts';

/** Beyond that the rest is one row. */
const MAX_ROWS = 4;
/** Names that stand in a row one by one, in characters. */
const MAX_NAMES_LENGTH = 16;

const STATE_ORDER: readonly (DaemonStateData | 'silent')[] = [
  'crash-looping',
  'stopped',
  'silent',
  'unknown',
  'waiting',
  'serving',
];

export function memberRows(members: readonly MemberAssessment[]): readonly (readonly string[])[] {
  const answered = members.filter(({ reachable }) => reachable);
  const releasesDiffer = new Set(answered.map(formatRelease)).size > 1;
  const groups = new Map<string, MemberAssessment[]>();
  for (const member of members) {
    const key = [getState(member), formatExtensionCounts(member), releasesDiffer ? formatRelease(member) : ''].join(
      '\n',
    );
    groups.set(key, [...(groups.get(key) ?? []), member]);
  }
  const rows = [...groups.values()].toSorted((a, b) => getRank(a[0]) - getRank(b[0]));
  const shown = rows.length > MAX_ROWS ? rows.slice(0, MAX_ROWS - 1) : rows;
  const rest = rows.slice(shown.length).flat();
  return [
    ...shown.map((group) => buildRow(group, members, releasesDiffer)),
    ...(rest.length === 0 ? [] : [[plural(rest.length, 'other'), STATUS_CARD.otherStates()]]),
  ];
}

function buildRow(
  group: readonly MemberAssessment[],
  all: readonly MemberAssessment[],
  releasesDiffer: boolean,
): readonly string[] {
  const [first] = group;
  if (first === undefined) return [];
  if (!first.reachable) return [formatGroupNames(group, all), '? no answer'];
  return [
    formatGroupNames(group, all),
    DAEMON_LABELS[first.phase],
    formatExtensionCounts(first),
    ...(releasesDiffer ? [formatRelease(first)] : []),
  ];
}

function getState({ reachable, phase }: MemberAssessment): DaemonStateData | 'silent' {
  return reachable ? phase : 'silent';
}

function getRank(member: MemberAssessment | undefined): number {
  return member === undefined ? STATE_ORDER.length : STATE_ORDER.indexOf(getState(member));
}

function formatRelease({ version }: MemberAssessment): string {
  return version === null ? '?' : (parseReleaseVersion(version) ?? version);
}

/** `387 ≠ 402`: what the installed LXD has, and what the database records. */
function formatExtensionCounts({ installed, row }: MemberAssessment): string {
  const has = installed === null ? '?' : `${installed.extensions}${installed.source === 'table' ? ' (assumed)' : ''}`;
  const isSame = row === null || installed === null || installed.extensions === row.apiExtensions;
  return isSame ? has : `${has} ≠ ${row.apiExtensions}`;
}

/** `m1 m2 m3`, `lxd01 to lxd10`, `lxd11 lxd13 to lxd16`; too many of them are a number. */
function formatGroupNames(group: readonly MemberAssessment[], all: readonly MemberAssessment[]): string {
  const names = group.map(({ member }) => member);
  const single = names.join(' ');
  if (single.length <= MAX_NAMES_LENGTH) return single;
  const ranges: string[][] = [];
  for (const member of names) {
    const before = ranges.at(-1);
    const at = all.findIndex((one) => one.member === member);
    if (before !== undefined && before.at(-1) === all[at - 1]?.member) before.push(member);
    else ranges.push([member]);
  }
  const collapsed = ranges
    .flatMap((range) => (range.length > 2 ? [`${range[0] ?? ''} to ${range.at(-1) ?? ''}`] : range))
    .join(' ');
  return collapsed.length <= 2 * MAX_NAMES_LENGTH ? collapsed : plural(names.length, 'member');
}
