/**
 * Checks whether the remaining steps of a partially executed plan are still valid for the cluster. Replanning cannot
 * answer this, because the run has already changed the cluster. Instead, the plan's facts are compared with a fresh
 * probe, ignoring differences that the run's own steps explain.
 */
import type { PatchParams, StepKind } from '../domain/plan/step-kinds.ts';
import type { MemberAssessment } from '../domain/diagnosis/types.ts';
import type { PlanFact } from '../domain/plan/plan-params.ts';
import type { StepMismatchParams } from '../domain/timeline/run-details.ts';
import { getStoredFacts, listChangedPlanFacts } from '../domain/plan/plan-facts.ts';
import type { Run } from '../domain/run/run.ts';
import { type RunStep, listRunSteps } from '../domain/run/steps.ts';
import type { ProbeResult } from './inconclusive.ts';
import { getRules } from '../procedures/index.ts';
import { listSkippedMembers, readProcedure } from '../domain/plan/plan.ts';
import { buildPlannerContext, type StrategyInput } from '../procedures/shared/planner-context.ts';
import { declaresDead } from '../domain/common/operation-names.ts';

interface RemainingStepsContext extends ProbeResult {
  readonly run: Run;
  readonly steps: readonly RunStep[];
  /** The cluster's members, except those that the plan skips. */
  readonly members: readonly MemberAssessment[];
  readonly isLeaseLost: boolean;
}

/** Plan facts that no step changes. */
const FIXED_FACTS: ReadonlySet<PlanFact['of']> = new Set([
  'address',
  'architecture',
  'installation',
  'local-patch-file',
  'recovery-tarball',
  'lxd-debug',
  'rows',
]);
/** Plan facts that change only when a step installs another revision. */
const BUILD_FACTS: ReadonlySet<PlanFact['of']> = new Set(['build', 'extensions', 'schema', 'extension-names']);

const INSTALLS: ReadonlySet<StepKind> = new Set(['refresh', 'install-staged']);
const STOPS: ReadonlySet<StepKind> = new Set(['stop-serving', 'stop-not-ready', 'stop-plain']);

/**
 * Returns the first mismatch, or null if the remaining steps are still valid. `isLeaseLost` means that another
 * installation or an operator may have changed the cluster since the last step.
 */
export function findPlanMismatch(
  run: Run,
  probe: ProbeResult,
  { isLeaseLost }: { readonly isLeaseLost: boolean },
): StepMismatchParams | null {
  const skipped = listSkippedMembers(run.plan);
  const members = probe.diagnosis.members.filter(({ member }) => !skipped.includes(member));
  const context = { ...probe, run, steps: listRunSteps(run), members, isLeaseLost };
  return checkMembers(context) ?? checkFacts(context) ?? checkRevisions(context) ?? checkPatch(context);
}

/** Returns the procedure's own reason against the remaining steps. It is checked in addition to `findPlanMismatch`. */
export function findProcedureMismatch(run: Run, input: StrategyInput): StepMismatchParams | null {
  const procedure = readProcedure(run.plan);
  const reason = getRules(procedure).findMismatch?.(buildPlannerContext(input), run, procedure) ?? null;
  return reason === null ? null : { of: 'refused', says: reason.says };
}

/**
 * While the run still holds its locks on the members, it may continue without an unreachable member. Otherwise the
 * other members could never be restarted. The steps on the unreachable member then fail, or an approver marks them as
 * done.
 */
function checkMembers({ members, isLeaseLost }: RemainingStepsContext): StepMismatchParams | null {
  const unreachable = members.find(({ reachable }) => !reachable);
  if (unreachable !== undefined && (isLeaseLost || !members.some(({ reachable }) => reachable))) {
    return { of: 'unreachable', member: unreachable.member };
  }
  const unknown = isLeaseLost ? members.find(({ installed }) => installed === null) : undefined;
  return unknown === undefined ? null : { of: 'unknown-build', member: unknown.member };
}

function checkFacts({ run, steps, observation, diagnosis }: RemainingStepsContext): StepMismatchParams | null {
  const changingMembers = new Set<string>(
    steps.filter(({ call }) => INSTALLS.has(call.kind)).map(({ member }) => member),
  );
  // `remove` deletes a row, and a quorum recovery is planned from a dump of the nodes table, which may be old.
  const mayRowsDiffer = declaresDead(run.strategy);
  const expected = getStoredFacts(run.plan)
    .filter(({ of, about }) => FIXED_FACTS.has(of) || (BUILD_FACTS.has(of) && !changingMembers.has(about)))
    .filter(({ of }) => of !== 'rows' || !mayRowsDiffer);
  const [changed] = listChangedPlanFacts(run.plan, expected, { observation, diagnosis });
  return changed === undefined ? null : { of: 'fact', ...changed };
}

/**
 * A member whose version the plan changes must have the target revision, or its original revision if its step is not
 * done yet.
 */
function checkRevisions({ run, steps, members }: RemainingStepsContext): StepMismatchParams | null {
  for (const { call, member, record } of steps) {
    if (call.kind !== 'refresh' && call.kind !== 'install-staged') continue;
    const found = members.find((one) => one.member === member)?.revision ?? null;
    if (found === null || found === call.revision) continue;
    if (record.state === 'done') return { of: 'revision', member, expected: call.revision, found };
    // Aborting a stuck snapd change makes snapd revert to a revision that the plan does not know.
    if (steps.some((step) => step.member === member && step.call.kind === 'end-change')) continue;
    const build = getStoredFacts(run.plan).find((fact) => fact.of === 'build' && fact.about === member);
    const original = build?.of === 'build' ? build.is.revision : null;
    if (found !== original) return { of: 'revision', member, expected: original ?? call.revision, found };
  }
  return null;
}

/**
 * Checks that the planned patch file is still needed. LXD applies a patch file at its next start, and on a cluster that
 * does not need it the patch would cause the downtime that it is meant to fix.
 */
function checkPatch(context: RemainingStepsContext): StepMismatchParams | null {
  const { steps, members, isLeaseLost } = context;
  const writes = steps.filter(({ call }) => call.kind === 'write-patch');
  const call = writes[0]?.call;
  if (call?.kind !== 'write-patch' || hasRemaining(steps, INSTALLS)) return null;
  const expected = call.patch.target;
  for (const { member, installed } of members) {
    const found = installed?.extensions ?? expected;
    if (found !== expected) return { of: 'extensions', member, expected, found };
  }
  if (writes.every(({ record }) => record.state === 'done')) return null;
  // This run's own patch file explains any corrected rows in the nodes table and online members.
  if (!isLeaseLost && writes.some(({ record }) => record.state !== 'pending' && record.state !== 'failed')) return null;
  const serving = hasRemaining(steps, STOPS) ? undefined : members.find(({ phase }) => phase === 'serving');
  return serving === undefined ? checkRows(context, call.patch) : { of: 'serving', member: serving.member };
}

function checkRows(
  { diagnosis }: RemainingStepsContext,
  { rowIds, oldCounts }: PatchParams,
): StepMismatchParams | null {
  if (diagnosis.rows === null) return { of: 'rows-unknown' };
  const { rows } = diagnosis.rows;
  const isUnchanged = rowIds.every((id) => rows.some((row) => row.id === id && oldCounts.includes(row.apiExtensions)));
  return isUnchanged ? null : { of: 'rows-changed' };
}

function hasRemaining(steps: readonly RunStep[], kinds: ReadonlySet<StepKind>): boolean {
  return steps.some(({ call, record }) => kinds.has(call.kind) && record.state !== 'done');
}
