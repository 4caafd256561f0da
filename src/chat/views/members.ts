/** The members of a cluster in a few rows: those that are alike in one, the troubled first. Pure. */
import type { DaemonWord } from '../../domain/json-output.ts';
import type { MemberAssessment } from '../../domain/diagnosis/types.ts';
import { releaseOf } from '../../domain/observation/release.ts';
import { DAEMON_SIGN } from '../../messages/cards/values.ts';
import { plural } from '../../messages/grammar.ts';
import { STATUS_CARD } from '../../messages/cards/status.ts';

/** Beyond that the rest is one row. */
const MOST_ROWS = 4;
/** Names that stand in a row one by one, in characters. */
const LONGEST_NAMES = 16;

const RANK: readonly (DaemonWord | 'silent')[] = [
  'crash-looping',
  'stopped',
  'silent',
  'unknown',
  'waiting',
  'serving',
];

export function memberRows(members: readonly MemberAssessment[]): readonly (readonly string[])[] {
  const answered = members.filter(({ reachable }) => reachable);
  const differ = new Set(answered.map(releaseWord)).size > 1;
  const groups = new Map<string, MemberAssessment[]>();
  for (const member of members) {
    const key = [stateOf(member), countsOf(member), differ ? releaseWord(member) : ''].join('\n');
    groups.set(key, [...(groups.get(key) ?? []), member]);
  }
  const rows = [...groups.values()].toSorted((a, b) => rankOf(a[0]) - rankOf(b[0]));
  const shown = rows.length > MOST_ROWS ? rows.slice(0, MOST_ROWS - 1) : rows;
  const rest = rows.slice(shown.length).flat();
  return [
    ...shown.map((group) => rowOf(group, members, differ)),
    ...(rest.length === 0 ? [] : [[plural(rest.length, 'other'), STATUS_CARD.otherStates()]]),
  ];
}

function rowOf(
  group: readonly MemberAssessment[],
  all: readonly MemberAssessment[],
  differ: boolean,
): readonly string[] {
  const [first] = group;
  if (first === undefined) return [];
  if (!first.reachable) return [groupWords(group, all), '? no answer'];
  return [groupWords(group, all), DAEMON_SIGN[first.phase], countsOf(first), ...(differ ? [releaseWord(first)] : [])];
}

function stateOf({ reachable, phase }: MemberAssessment): DaemonWord | 'silent' {
  return reachable ? phase : 'silent';
}

function rankOf(member: MemberAssessment | undefined): number {
  return member === undefined ? RANK.length : RANK.indexOf(stateOf(member));
}

function releaseWord({ version }: MemberAssessment): string {
  return version === null ? '?' : (releaseOf(version) ?? version);
}

/** `387 ≠ 402`: what the installed LXD has, and what the database records. */
function countsOf({ installed, row }: MemberAssessment): string {
  const has = installed === null ? '?' : `${installed.extensions}${installed.source === 'table' ? ' (assumed)' : ''}`;
  const isSame = row === null || installed === null || installed.extensions === row.apiExtensions;
  return isSame ? has : `${has} ≠ ${row.apiExtensions}`;
}

/** `m1 m2 m3`, `lxd01 to lxd10`, `lxd11 lxd13 to lxd16`; too many of them are a number. */
function groupWords(group: readonly MemberAssessment[], all: readonly MemberAssessment[]): string {
  const names = group.map(({ member }) => member);
  const single = names.join(' ');
  if (single.length <= LONGEST_NAMES) return single;
  const spans: string[][] = [];
  for (const member of names) {
    const before = spans.at(-1);
    const at = all.findIndex((one) => one.member === member);
    if (before !== undefined && before.at(-1) === all[at - 1]?.member) before.push(member);
    else spans.push([member]);
  }
  const words = spans
    .flatMap((span) => (span.length > 2 ? [`${span[0] ?? ''} to ${span.at(-1) ?? ''}`] : span))
    .join(' ');
  return words.length <= 2 * LONGEST_NAMES ? words : plural(names.length, 'member');
}
