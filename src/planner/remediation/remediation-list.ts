/**
 * Builds a cluster's one ordered remediation list from one snapshot. Each finding drafts its steps, equal steps are
 * merged, and every step is placed after the steps that establish what it needs. The findings' own next steps are then
 * taken from that list, so that none of them can contradict it.
 */
import type { RemediationAction } from '../../domain/enums/remediation-actions.ts';
import type { Finding, FindingRemediation } from '../../domain/finding/finding.ts';
import type { RemediationStep } from '../../domain/finding/remediation-step.ts';
import { buildNextCommand } from '../../domain/finding/remediation.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { draftFindingSteps } from './finding-steps.ts';
import { draftAbortChanges, draftFix, draftManual, type StepDraft, withOwnInstructions } from './step-drafts.ts';
import { type EvaluatedNeed, evaluateNeeds } from './step-needs.ts';

export interface RemediationList {
  readonly steps: readonly RemediationStep[];
  /** The findings of the diagnosis, each with a next step that agrees with `steps`. */
  readonly findings: readonly Finding[];
}

/** A step while the list is being built. */
interface Entry extends StepDraft {
  readonly way: FindingRemediation;
  /** The findings that the step resolves, each with its own instructions for the step. */
  readonly sources: ReadonlyMap<Finding, FindingRemediation>;
  readonly isOptional: boolean;
}

interface PlacedEntry {
  readonly entry: Entry;
  readonly step: RemediationStep;
  /** The steps that this one waits for, directly or indirectly, in list order. */
  readonly after: readonly PlacedEntry[];
}

export function buildRemediationList(context: PlannerContext): RemediationList {
  const { findings } = context.input.diagnosis;
  const drafted = findings.flatMap((finding) => draftEntries(context, finding));
  const entries = mergeEntries(dropSymptoms(drafted)).toSorted((a, b) => getPriority(a) - getPriority(b));
  const placed = startWithReadyStep(context, placeEntries(context, entries));
  return {
    steps: placed.map(({ step }) => step),
    findings: findings.map((finding) => {
      const draft = drafted.find(({ sources }) => sources.has(finding));
      return draft === undefined ? finding : { ...finding, way: selectFindingRemediation(finding, draft, placed) };
    }),
  };
}

function draftEntries(context: PlannerContext, finding: Finding): readonly Entry[] {
  return draftFindingSteps(context, finding).map((draft) => {
    const way = draft.way ?? finding.way;
    const isOptional = draft.isOptional ?? finding.severity === 'info';
    return { ...draft, way, sources: new Map([[finding, way]]), isOptional };
  });
}

/** These repair nothing that could cause another finding. */
const FOLLOW_UPS: ReadonlySet<RemediationAction> = new Set([
  'wait',
  'remove-member',
  'restore-member',
  'stop-instance-copy',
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
  'change-version',
  'investigate',
  'stop-instance-copy',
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
    merged[index] = {
      ...(isBetter ? entry : earlier),
      sources: new Map([...earlier.sources, ...entry.sources]),
      isOptional: earlier.isOptional && entry.isOptional,
    };
  }
  return merged;
}

function isSameWork(a: Entry, b: Entry): boolean {
  if (a.action !== b.action) return false;
  if (a.action === 'recover') return a.lockstep?.options['strategy'] === b.lockstep?.options['strategy'];
  if (NEVER_MERGED.has(a.action)) return JSON.stringify(a.way) === JSON.stringify(b.way);
  return includesMembers(a, b) || includesMembers(b, a);
}

function includesMembers(outer: Entry, inner: Entry): boolean {
  return inner.members.every((member) => outer.members.includes(member));
}

/**
 * Steps of equal priority keep the order of their findings, which is by severity and cause. A split brain or a second copy
 * gets worse with every write, and another Lockstep's run may change anything. A recovery that the planner accepts has passed every
 * guard. Waiting, a restore and the removal of a dead member delay no other work.
 */
function getPriority({ action, isOptional, blockedBy }: Entry): number {
  if (isOptional) return 5;
  if (action === 'resolve-split' || action === 'fence-member' || action === 'restore-backup') return 0;
  if (action === 'stop-instance-copy') return 0;
  if (action === 'release-lock') return 1;
  if (action === 'recover' && blockedBy === undefined) return 2;
  return action === 'wait' || action === 'remove-member' || action === 'restore-member' ? 4 : 3;
}

/** Orders the entries depth-first, so that each one follows those that establish its unmet needs. */
function placeEntries(context: PlannerContext, entries: readonly Entry[]): readonly PlacedEntry[] {
  const required = entries.filter(({ isOptional }) => !isOptional);
  const placed = new Map<Entry, PlacedEntry>();
  const visited = new Set<Entry>();
  const place = (entry: Entry): void => {
    if (visited.has(entry)) return;
    visited.add(entry);
    const needs = listNeeds(
      context,
      entry,
      required.filter((other) => other !== entry),
    );
    const establishing = needs.flatMap((need) =>
      need.isMet || need.establishedBy.length > 0 ? need.establishedBy : draftMissingEntry(context, entry, need),
    );
    for (const other of establishing) place(other);
    const direct = establishing.flatMap((other) => placed.get(other) ?? []);
    const waitsFor = new Set(direct.flatMap((one) => [...one.after, one]));
    const after = [...placed.values()].filter((one) => waitsFor.has(one));
    placed.set(entry, { entry, step: toStep(entry, needs), after });
  };
  for (const entry of entries) place(entry);
  return [...placed.values()];
}

function listNeeds(context: PlannerContext, entry: Entry, others: readonly Entry[]): readonly EvaluatedNeed<Entry>[] {
  if (entry.action !== 'recover') return evaluateNeeds(context, entry, others);
  const { blockedBy } = entry;
  const causes = blockedBy === undefined ? [] : [...blockedBy, ...entry.sources.keys()];
  const establishedBy = others.filter(({ sources }) => causes.some((finding) => sources.has(finding)));
  return [{ need: 'recovery-checks', members: [], isMet: blockedBy === undefined, establishedBy }];
}

/** A snapd change that waits for LXD, and a heartbeat that is due, have no step until another step needs them. */
function draftMissingEntry(
  context: PlannerContext,
  entry: Entry,
  { need, members }: EvaluatedNeed<Entry>,
): readonly Entry[] {
  const { isOptional } = entry;
  if (need !== 'heartbeat' && (need !== 'idle-snapd' || isOptional)) return [];
  const draft = withOwnInstructions(
    context,
    need === 'heartbeat' ? draftFix('wait', members, []) : draftAbortChanges(context, members),
  );
  return [{ ...draft, way: draft.way ?? entry.way, sources: new Map(), isOptional }];
}

function toStep(entry: Entry, needs: readonly EvaluatedNeed<Entry>[]): RemediationStep {
  const { action, members, commands, isManual, isOptional, lockstep = null, way, sources } = entry;
  return {
    action,
    members,
    commands,
    findings: [...new Set([...sources.keys()].map(({ kind }) => kind))],
    needs: needs.map(({ need, members: on, isMet }) => ({ need, members: on, isMet })),
    isReady: needs.every(({ isMet }) => isMet),
    isOptional,
    isManual,
    lockstep,
    way,
  };
}

/**
 * The first step is not ready if steps need each other, or if no step establishes a need. Any step that is ready then
 * goes first. If there is none, a person has to look at the findings.
 */
function startWithReadyStep(context: PlannerContext, placed: readonly PlacedEntry[]): readonly PlacedEntry[] {
  const [first] = placed;
  if (first === undefined || first.step.isReady) return placed;
  const { isOptional } = first.step;
  const ready = placed.find(({ step }) => step.isReady && step.isOptional === isOptional);
  if (ready !== undefined) return [ready, ...placed.filter((one) => one !== ready)];
  const way = { act: { of: 'see-why' }, command: buildNextCommand('explain', context.input.cluster.name) } as const;
  const entry = { ...draftManual('investigate', first.step.members), way, sources: new Map(), isOptional };
  return [{ entry, step: toStep(entry, []), after: [] }, ...placed];
}

/** A step that is not ready is named only after the steps that it waits for. A symptom gets the list's first step. */
function selectFindingRemediation(finding: Finding, draft: Entry, placed: readonly PlacedEntry[]): FindingRemediation {
  const own = placed.find(({ entry }) => entry.sources.has(finding));
  const way = own?.entry.sources.get(finding);
  if (own === undefined || way === undefined)
    return (draft.isSymptom === true ? placed[0]?.step.way : undefined) ?? draft.way;
  if (own.step.isReady) return way;
  const first = own.after[0]?.step.isReady === true ? own.after : placed.slice(0, 1);
  // A recovery that would be refused is not named at all.
  if (own.step.action === 'recover') return first[0]?.step.way ?? way;
  return { ...way, first: first.map(({ step: { action, members, commands } }) => ({ action, members, commands })) };
}
