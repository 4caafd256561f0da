/**
 * Builds a cluster's one ordered remediation list from one snapshot. Each finding drafts its steps, equal steps are
 * merged, and every step is placed after the steps that establish what it needs.
 */
import type { RemediationAction } from '../domain/remediation/remediation-actions.ts';
import type { Finding } from '../domain/finding/finding.ts';
import type { RemediationStep } from '../domain/remediation/remediation-step.ts';
import type { PlannerContext } from '../procedures/shared/planner-context.ts';
import { deferUntilSettled, stateDowntime } from './disruptive-steps.ts';
import { draftFindingSteps } from './finding-advice.ts';
import { explain } from './shared/guard-steps.ts';
import { holdRestarts } from './shared/held-restarts.ts';
import { type ListedStep, offerOperations } from './shared/offer-operations.ts';
import { draftIdleSnapd, draftWait, getStepCommand, type StepDraft } from './shared/step-drafts.ts';
import { type EvaluatedNeed, evaluateNeeds } from './shared/step-needs.ts';
import { applyWaitLimit } from './shared/wait-limits.ts';

/** A step while the list is being built. */
interface Entry extends StepDraft {
  readonly findings: readonly Finding[];
  readonly isOptional: boolean;
}

export function buildRemediationList(
  context: PlannerContext,
  findings: readonly Finding[],
): readonly RemediationStep[] {
  const drafted = findings.flatMap((finding) =>
    draftFindingSteps(context, finding).map(
      (draft): Entry => ({
        ...stateDowntime(context, applyWaitLimit(context, finding, deferUntilSettled(context, finding, draft))),
        findings: [finding],
        isOptional: draft.isOptional ?? finding.severity === 'info',
      }),
    ),
  );
  const entries = mergeEntries(dropSymptoms(dropUnknownInstallations(context, drafted))).toSorted(
    (a, b) => getPriority(a) - getPriority(b),
  );
  return offerOperations(
    context,
    startWithReadyStep(context, placeEntries(context, waitBeforeVersionChanges(entries))),
  );
}

/** Every repair assumes a packaging's paths and units, and so do the facts that call for it. */
function dropUnknownInstallations({ input }: PlannerContext, entries: readonly Entry[]): readonly Entry[] {
  const unknown = input.diagnosis.findings.find(({ kind }) => kind === 'not-a-snap');
  if (unknown === undefined) return entries;
  return entries.filter(({ action, findings, members, commands }) => {
    if (findings.includes(unknown) || action === 'fix-access') return true;
    const touched = [...members, ...commands.map(({ member }) => member)];
    return !unknown.members.some((member) => touched.includes(member));
  });
}

/** These repair nothing that could cause another finding. */
const FOLLOW_UPS: ReadonlySet<RemediationAction> = new Set([
  'wait',
  'remove-member',
  'restore-member',
  'revert-setting',
  'correct-instance-record',
  'stop-instance-copy',
  'recover-instance-disk',
  'start-instance',
  'follow-run',
]);

/** While there is a cause to act on, neither a symptom nor waiting needs a step of its own. */
function dropSymptoms(entries: readonly Entry[]): readonly Entry[] {
  const hasCause = entries.some(
    ({ isSymptom, isOptional, blockedBy, action }) =>
      isSymptom !== true && !isOptional && blockedBy === undefined && !FOLLOW_UPS.has(action),
  );
  return hasCause ? entries.filter(({ isSymptom, action }) => isSymptom !== true && action !== 'wait') : entries;
}

/** Two steps with one of these actions can be different work, even on the same member. */
const NEVER_MERGED: ReadonlySet<RemediationAction> = new Set([
  'fix-access',
  'remove-leftover',
  'fix-membership',
  'edit-configuration',
  'switch-channel',
  'revert-setting',
  'change-version',
  'investigate',
  'stop-instance-copy',
  'recover-instance-disk',
  'fix-storage-pool',
  'fix-network',
]);

function mergeEntries(entries: readonly Entry[]): readonly Entry[] {
  const merged: Entry[] = [];
  for (const entry of entries) {
    const index = merged.findIndex((earlier) => isSameWork(earlier, entry));
    const earlier = merged[index];
    if (earlier === undefined) {
      merged.push(entry);
      continue;
    }
    const isBetter =
      entry.action === 'recover'
        ? earlier.blockedBy !== undefined && entry.blockedBy === undefined
        : !includesMembers(earlier, entry) || (entry.isPreferred === true && includesMembers(entry, earlier));
    const [kept, other] = isBetter ? [entry, earlier] : [earlier, entry];
    merged[index] = {
      ...kept,
      findings: [...new Set([...kept.findings, ...other.findings])],
      operations: [...(earlier.operations ?? []), ...(entry.operations ?? [])],
      isOptional: earlier.isOptional && entry.isOptional,
    };
  }
  return merged;
}

function isSameWork(a: Entry, b: Entry): boolean {
  if (a.action !== b.action) return false;
  if (a.action === 'recover') return JSON.stringify(a.lockstep) === JSON.stringify(b.lockstep);
  if (NEVER_MERGED.has(a.action)) return JSON.stringify([a.text, a.commands]) === JSON.stringify([b.text, b.commands]);
  return includesMembers(a, b) || includesMembers(b, a);
}

function includesMembers(outer: Entry, inner: Entry): boolean {
  return inner.members.every((member) => outer.members.includes(member));
}

/**
 * Steps of equal priority keep the order of their findings, which is by severity and cause. A split brain or a second copy
 * gets worse with every write, and another Lockstep's run may change anything. A recovery that the planner accepts has passed every
 * guard. Waiting, a restore and the removal of a dead member delay no other work. Checking a problem that is out of sight
 * comes after all of these, because it repairs nothing, and such a problem may end only with a dead member's removal.
 */
function getPriority({ action, isOptional, blockedBy, findings }: Entry): number {
  if (isOptional) return 6;
  if (findings.some(({ kind, says }) => kind === 'source-unreadable' && says.of === 'problem')) return 5;
  if (findings.some(isAboutUncheckedUpdate)) return 5;
  if (action === 'revert-setting' || action === 'correct-instance-record') return 5;
  if (action === 'resolve-split' || action === 'fence-member' || action === 'restore-backup') return 0;
  if (action === 'stop-instance-copy') return 0;
  if (action === 'release-lock') return 1;
  if (action === 'recover' && blockedBy === undefined) return 2;
  return action === 'wait' || action === 'remove-member' || action === 'restore-member' ? 4 : 3;
}

/** Its host has no instances to check until it is restored. */
function isAboutUncheckedUpdate({ kind, says }: Finding): boolean {
  if (kind === 'update-failed') return says.fault.kind === 'unchecked';
  return kind === 'reboot-unsafe' && 'failure' in says && says.failure.fault.kind === 'unchecked';
}

/** A refresh in progress changes the versions from which a change of version was chosen, even on another member. */
function waitBeforeVersionChanges(entries: readonly Entry[]): readonly Entry[] {
  const first = entries.findIndex(({ action }) => action === 'change-version');
  if (first === -1) return entries;
  const waits = entries.slice(first).filter(({ action }) => action === 'wait-for-snapd');
  return entries.filter((entry) => !waits.includes(entry)).toSpliced(first, 0, ...waits);
}

/** Orders the entries depth-first, so that each one follows those that establish its unmet needs. */
function placeEntries(context: PlannerContext, entries: readonly Entry[]): readonly ListedStep[] {
  const required = entries.filter(({ isOptional }) => !isOptional);
  const placed: ListedStep[] = [];
  const visited = new Set<Entry>();
  const place = (entry: Entry): void => {
    if (visited.has(entry)) return;
    visited.add(entry);
    const others = required.filter((other) => other !== entry);
    const needs = listNeeds(context, entry, others);
    const establishing = needs.flatMap((need) =>
      need.isMet || need.establishedBy.length > 0 ? need.establishedBy : draftMissingEntry(context, entry, need),
    );
    for (const other of establishing) place(other);
    placed.push(toStep(context, holdRestarts(context, entry, others), needs));
  };
  for (const entry of entries) place(entry);
  return placed;
}

function listNeeds(context: PlannerContext, entry: Entry, others: readonly Entry[]): readonly EvaluatedNeed<Entry>[] {
  if (entry.action !== 'recover') return evaluateNeeds(context, entry, others);
  const { blockedBy } = entry;
  const causes = blockedBy === undefined ? [] : [...blockedBy, ...entry.findings];
  const establishedBy = others.filter(({ findings }) => causes.some((finding) => findings.includes(finding)));
  return [{ need: 'recovery-checks', members: [], isMet: blockedBy === undefined, establishedBy }];
}

/** A snapd change that waits for LXD, and a heartbeat that is due, have no step until another step needs them. */
function draftMissingEntry(
  context: PlannerContext,
  entry: Entry,
  { need, members }: EvaluatedNeed<Entry>,
): readonly Entry[] {
  const { isOptional, findings } = entry;
  const [finding] = findings;
  if (need !== 'heartbeat' && (need !== 'idle-snapd' || isOptional)) return [];
  const draft = need === 'heartbeat' ? draftWait(members) : draftIdleSnapd(context, members);
  const limited = finding === undefined ? draft : applyWaitLimit(context, finding, draft);
  return [{ ...limited, findings: [], isOptional }];
}

function toStep(context: PlannerContext, entry: Entry, needs: readonly EvaluatedNeed<Entry>[]): ListedStep {
  return {
    ...entry,
    lockstep: getStepCommand(context, entry),
    needs: needs.map(({ need, members, isMet }) => ({ need, members, isMet })),
    isReady: needs.every(({ isMet }) => isMet),
  };
}

/**
 * The first step is not ready if steps need each other, or if no step establishes a need. Any step that is ready then
 * goes first. If there is none, a person has to look at the findings.
 */
function startWithReadyStep(context: PlannerContext, steps: readonly ListedStep[]): readonly ListedStep[] {
  const [first] = steps;
  if (first === undefined || first.isReady) return steps;
  const { isOptional, members } = first;
  const ready = steps.find((step) => step.isReady && step.isOptional === isOptional);
  if (ready !== undefined) return [ready, ...steps.filter((step) => step !== ready)];
  const look = explain('Review the findings, because no step can be done yet')(context);
  // The step's own sentence states the downtime.
  const isCostly = first.needs.every(({ need, isMet }) => isMet || need === 'majority') && first.commands.length > 0;
  const choices = isCostly ? [{ text: `If there is no other way: ${first.text}`, commands: first.commands }] : [];
  return [toStep(context, { ...look, members, findings: [], isOptional, choices }, []), ...steps];
}
