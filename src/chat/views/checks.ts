/** The check matrix of the explanation: every check on every member, with equal members folded into one column. */
import { CHECK_IDS } from '../../domain/finding/check-ids.ts';
import type { CheckResult, MemberChecks } from '../../domain/finding/checks.ts';
import type { MemberChecksData } from '../../json/data.ts';
import { getCheckLabels, CHECK_MATRIX } from '../../messages/cards/status.ts';
import { listTruncated } from '../../text/grammar.ts';
import { note, table, text } from '../build.ts';
import type { Block } from '../message.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

export function checksData(checks: readonly MemberChecks[]): readonly MemberChecksData[] {
  return checks.map(({ member, results }) => ({
    member,
    results: results.map((result) => ({
      check: result.check,
      state: result.state,
      findings: result.state === 'failed' || result.state === 'unknown' ? result.findings : [],
      blockedBy: result.state === 'blocked' ? { check: result.by, member: result.on } : null,
    })),
  }));
}

interface MemberGroup {
  readonly members: string[];
  readonly results: readonly CheckResult[];
}

/** More groups than this do not fit side by side, and get one row each instead. */
const MAX_COLUMNS = 4;
const MAX_ROWS = 12;

export function checkMatrixBlocks(checks: readonly MemberChecks[], pkg: Packaging): readonly Block[] {
  const groups = foldEqualMembers(checks);
  const [first] = groups;
  if (first === undefined) return [];
  if (groups.length === 1 && first.results.every(({ state }) => state === 'passed')) {
    const labels = CHECK_IDS.map((check) => getCheckLabels(pkg)[check]);
    return [text(CHECK_MATRIX.allPassed(listTruncated(first.members), labels))];
  }
  return [
    ...(groups.length <= MAX_COLUMNS ? [matrixTable(groups, pkg)] : groupRows(groups, pkg)),
    ...blockerNote(checks, pkg),
  ];
}

function foldEqualMembers(checks: readonly MemberChecks[]): readonly MemberGroup[] {
  const groups = new Map<string, MemberGroup>();
  for (const { member, results } of checks) {
    const key = results.map(({ state }) => state).join();
    const group = groups.get(key) ?? { members: [], results };
    group.members.push(member);
    groups.set(key, group);
  }
  return [...groups.values()];
}

function matrixTable(groups: readonly MemberGroup[], pkg: Packaging): Block {
  return table(
    [CHECK_MATRIX.check(), ...groups.map(({ members }) => CHECK_MATRIX.members(members))],
    CHECK_IDS.map((check, index) => [
      getCheckLabels(pkg)[check],
      ...groups.map(({ results }) => CHECK_MATRIX.state(results[index]?.state ?? 'unknown')),
    ]),
    [0, ...groups.map((_, index) => index + 1)],
  );
}

function groupRows(groups: readonly MemberGroup[], pkg: Packaging): readonly Block[] {
  const rows = groups.slice(0, MAX_ROWS).map(({ members, results }) => {
    const inState = (state: CheckResult['state']) => results.filter((result) => result.state === state);
    const listChecks = (state: CheckResult['state']) => inState(state).map(({ check }) => getCheckLabels(pkg)[check]);
    return [
      CHECK_MATRIX.members(members),
      listChecks('failed').join(', ') || '-',
      listChecks('unknown').join(', ') || '-',
      String(inState('blocked').length),
      String(inState('passed').length),
    ];
  });
  const more = groups.slice(MAX_ROWS).flatMap(({ members }) => members).length;
  return [table(CHECK_MATRIX.groupColumns(), rows), ...(more === 0 ? [] : [note(CHECK_MATRIX.moreMembers(more))])];
}

/** Names the checks that block others, each with the members on which it is failed or unknown. */
function blockerNote(checks: readonly MemberChecks[], pkg: Packaging): readonly Block[] {
  const blocked = checks.flatMap(({ results }) => results.flatMap((one) => (one.state === 'blocked' ? [one] : [])));
  const blockers = CHECK_IDS.flatMap((check) => {
    const members = [...new Set(blocked.filter(({ by }) => by === check).map(({ on }) => on))];
    return members.length === 0 ? [] : [{ check: getCheckLabels(pkg)[check], members: listTruncated(members) }];
  });
  return blockers.length === 0 ? [] : [note(CHECK_MATRIX.blockedBy(blockers))];
}
