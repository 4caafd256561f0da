/**
 * Whether the remaining steps of a partly executed plan still fit the cluster. Planning again cannot answer that, because the run has
 * changed the cluster itself. So the plan's facts are compared with a fresh probe, allowing for what its own steps explain.
 */
import type { MemberAssessment } from '../diagnosis/types.ts';
import { changedFacts, factsOf, planFacts } from '../plan/plan-facts.ts';
import type { PatchParams, StepKind } from '../plan/step.ts';
import type { Run } from '../run/run.ts';
import { type RunStep, stepsOf } from '../run/steps.ts';
import type { MisfitSays } from '../message-params/misfit.ts';
import type { PlanFact } from '../message-params/plan-fact.ts';
import type { ProbeResult } from './inconclusive.ts';

interface Situation extends ProbeResult {
  readonly run: Run;
  readonly steps: readonly RunStep[];
  /** Without a member that the plan gives up. */
  readonly members: readonly MemberAssessment[];
  readonly isLeaseLost: boolean;
}

/** No step changes these. */
const FIXED_FACTS: ReadonlySet<PlanFact['of']> = new Set([
  'address',
  'architecture',
  'installation',
  'local-patch-file',
  'recovery-tarball',
  'lxd-debug',
  'rows',
]);
/** Only a step that installs another revision changes these. */
const BUILD_FACTS: ReadonlySet<PlanFact['of']> = new Set(['build', 'extensions', 'schema', 'extension-names']);

const INSTALLS: ReadonlySet<StepKind> = new Set(['refresh', 'install-staged']);
const STOPS: ReadonlySet<StepKind> = new Set(['stop-serving', 'stop-not-ready', 'stop-plain']);

/** Null if the steps fit. `isLeaseLost`: another installation or an operator may have changed the cluster since the last step. */
export function findMisfit(
  run: Run,
  probe: ProbeResult,
  { isLeaseLost }: { readonly isLeaseLost: boolean },
): MisfitSays | null {
  const members = probe.diagnosis.members.filter(({ member }) => member !== run.plan.givenUp?.member);
  const situation = { ...probe, run, steps: stepsOf(run), members, isLeaseLost };
  return checkMembers(situation) ?? checkFacts(situation) ?? checkRevisions(situation) ?? checkPatch(situation);
}

/**
 * Under an unbroken lease the run may continue without a member that has failed, or the others could never be started again. That
 * member's own steps then fail or are marked as done by an approver.
 */
function checkMembers({ members, isLeaseLost }: Situation): MisfitSays | null {
  const unreachable = members.find(({ reachable }) => !reachable);
  if (unreachable !== undefined && (isLeaseLost || !members.some(({ reachable }) => reachable))) {
    return { of: 'unreachable', member: unreachable.member };
  }
  const unknown = isLeaseLost ? members.find(({ installed }) => installed === null) : undefined;
  return unknown === undefined ? null : { of: 'unknown-build', member: unknown.member };
}

function checkFacts({ run, steps, observation, diagnosis }: Situation): MisfitSays | null {
  const moving = new Set<string>(steps.filter(({ call }) => INSTALLS.has(call.kind)).map(({ member }) => member));
  const expected = factsOf(run.plan).filter(
    ({ of, about }) => FIXED_FACTS.has(of) || (BUILD_FACTS.has(of) && !moving.has(about)),
  );
  const [changed] = changedFacts(expected, planFacts(observation, diagnosis));
  return changed === undefined ? null : { of: 'fact', ...changed };
}

/** A member that the plan moves has the target revision, or still its original one if its step is not done. */
function checkRevisions({ run, steps, members }: Situation): MisfitSays | null {
  for (const { call, member, record } of steps) {
    if (call.kind !== 'refresh' && call.kind !== 'install-staged') continue;
    const found = members.find((one) => one.member === member)?.revision ?? null;
    if (found === null || found === call.revision) continue;
    if (record.state === 'done') return { of: 'revision', member, expected: call.revision, found };
    // Ending a stuck change makes snapd go back to a revision that the plan does not know.
    if (steps.some((step) => step.member === member && step.call.kind === 'end-change')) continue;
    const build = factsOf(run.plan).find((fact) => fact.of === 'build' && fact.about === member);
    const original = build?.of === 'build' ? build.is.revision : null;
    if (found !== original) return { of: 'revision', member, expected: original ?? call.revision, found };
  }
  return null;
}

/** A patch file runs at LXD's next start. On a cluster that does not need it, it would cause the outage that it is meant to end. */
function checkPatch(situation: Situation): MisfitSays | null {
  const { steps, members, isLeaseLost } = situation;
  const writes = steps.filter(({ call }) => call.kind === 'write-patch');
  const call = writes[0]?.call;
  if (call?.kind !== 'write-patch' || hasRemaining(steps, INSTALLS)) return null;
  const expected = call.patch.target;
  for (const { member, installed } of members) {
    const found = installed?.extensions ?? expected;
    if (found !== expected) return { of: 'extensions', member, expected, found };
  }
  if (writes.every(({ record }) => record.state === 'done')) return null;
  // The run's own file explains corrected rows and serving members.
  if (!isLeaseLost && writes.some(({ record }) => record.state !== 'pending' && record.state !== 'failed')) return null;
  const serving = hasRemaining(steps, STOPS) ? undefined : members.find(({ phase }) => phase === 'serving');
  return serving === undefined ? checkRows(situation, call.patch) : { of: 'serving', member: serving.member };
}

function checkRows({ diagnosis }: Situation, { rowIds, oldCounts }: PatchParams): MisfitSays | null {
  if (diagnosis.rows === null) return { of: 'rows-unknown' };
  const { rows } = diagnosis.rows;
  const isUnchanged = rowIds.every((id) => rows.some((row) => row.id === id && oldCounts.includes(row.apiExtensions)));
  return isUnchanged ? null : { of: 'rows-changed' };
}

function hasRemaining(steps: readonly RunStep[], kinds: ReadonlySet<StepKind>): boolean {
  return steps.some(({ call, record }) => kinds.has(call.kind) && record.state !== 'done');
}
