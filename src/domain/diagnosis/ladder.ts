/**
 * Evaluates the fixed ladder of checks for every member. A check fails if a finding says so, and passes only on the
 * evidence that `check-evidence.ts` requires. Any other check is blocked by an earlier one, or unknown. An unknown check
 * that no finding accounts for gets a finding of its own.
 */
import { memberNames, type MemberName } from '../common/ids.ts';
import { CHECK_IDS, type CheckId } from '../finding/check-ids.ts';
import { type CheckResult, type MemberChecks, getFindingCheck, listAffectedChecks } from '../finding/checks.ts';
import { getFindingTraits } from '../finding/finding-kinds.ts';
import type { Finding } from '../finding/finding.ts';
import { CHECK_DEFINITIONS } from './shared/check-evidence.ts';
import type { DiagnosisContext } from './diagnosis-context.ts';
import { reportIfAny, partEvidence } from './shared/rule-helpers.ts';
import { isLive } from '../cluster/freshness.ts';

interface Cell {
  readonly member: MemberName;
  readonly result: CheckResult;
}

export interface LadderResult {
  readonly checks: readonly MemberChecks[];
  /** The findings for unknown checks that no other finding accounts for. */
  readonly incomplete: readonly Finding[];
}

export function evaluateChecks(context: DiagnosisContext, findings: readonly Finding[]): LadderResult {
  const cells: Cell[] = [];
  for (const check of CHECK_IDS) {
    const results = context.members.map(({ member }) => ({
      member,
      result: evaluateCheck({ context, findings, earlier: cells, member, check }),
    }));
    cells.push(...results);
  }
  return {
    checks: context.members.map(({ member }) => ({
      member,
      results: cells.filter((cell) => cell.member === member).map(({ result }) => result),
    })),
    incomplete: CHECK_IDS.flatMap((check) => reportIncomplete(context, check, cells)),
  };
}

interface CheckInput {
  readonly context: DiagnosisContext;
  readonly findings: readonly Finding[];
  /** The results of all earlier checks, for all members. */
  readonly earlier: readonly Cell[];
  readonly member: MemberName;
  readonly check: CheckId;
}

function evaluateCheck(input: CheckInput): CheckResult {
  const { context, findings, member, check } = input;
  const node = context.reached.find((one) => one.member === member);
  const ofCheck = findings.filter((finding) => listAffectedChecks(finding).includes(check));
  const own = ofCheck.filter((finding) => concerns(finding, member) && finding.severity !== 'info');
  const failures = own.filter(isConclusive);
  if (failures.length > 0) return toResult(check, 'failed', failures);
  if (own.length > 0) return toResult(check, 'unknown', own);
  if (node !== undefined && CHECK_DEFINITIONS[check].isProven(node, context)) return { check, state: 'passed' };
  const explanations = findings.filter((finding) => concerns(finding, member) && finding.severity !== 'info');
  const isDown = node?.phase === 'crash-looping' || node?.phase === 'stopped';
  if (check === 'daemon' && isDown && explanations.length > 0) return toResult(check, 'failed', explanations);
  const blocker = findBlocker(input);
  if (blocker !== null) return { check, state: 'blocked', ...blocker };
  const related = ofCheck.filter((finding) => concerns(finding, member) || finding.severity !== 'info');
  if (related.length > 0) return toResult(check, 'unknown', related);
  // A member that finds no leader cannot tell whether the fault is in its connections, so the later finding covers it.
  const later = explanations.filter((finding) => check !== 'host' && check !== 'snap' && isAfter(finding, check));
  if (later.length > 0 && !isLive(node?.facts.nodes)) return toResult(check, 'unknown', later);
  return { check, state: 'unknown', findings: ['check-incomplete'] };
}

function concerns({ members, covers = [] }: Finding, member: MemberName): boolean {
  return members.includes(member) || covers.includes(member);
}

function isConclusive({ kind }: Finding): boolean {
  return getFindingTraits(kind).inconclusive !== true;
}

function isAfter(finding: Finding, check: CheckId): boolean {
  const own = getFindingCheck(finding);
  return own !== null && CHECK_IDS.indexOf(own) > CHECK_IDS.indexOf(check);
}

function toResult(check: CheckId, state: 'failed' | 'unknown', findings: readonly Finding[]): CheckResult {
  return { check, state, findings: [...new Set(findings.map(({ kind }) => kind))] };
}

/** Returns the earliest check that this one depends on and that did not pass. The member's own checks come first. */
function findBlocker({ earlier, member, check }: CheckInput): { by: CheckId; on: MemberName } | null {
  const { needs, needsOfOthers = [] } = CHECK_DEFINITIONS[check];
  const own = earlier.filter((cell) => cell.member === member && needs.includes(cell.result.check));
  const others = earlier.filter((cell) => cell.member !== member && needsOfOthers.includes(cell.result.check));
  const cell =
    own.find(({ result }) => result.state === 'failed') ??
    own.find(({ result }) => result.state !== 'passed') ??
    others.find(({ result }) => result.state === 'failed' || result.state === 'unknown');
  if (cell === undefined) return null;
  const { result } = cell;
  return result.state === 'blocked' ? { by: result.by, on: result.on } : { by: result.check, on: cell.member };
}

function reportIncomplete(context: DiagnosisContext, check: CheckId, cells: readonly Cell[]): readonly Finding[] {
  const unaccounted = cells.filter(
    ({ result }) =>
      result.check === check && result.state === 'unknown' && result.findings.includes('check-incomplete'),
  );
  const affected = context.reached.filter(({ member }) => memberNames(unaccounted).includes(member));
  return reportIfAny(unaccounted, {
    kind: 'check-incomplete',
    says: { check },
    severity: 'warning',
    evidence: affected.flatMap((node) => partEvidence(node)),
  });
}
