/**
 * Host-level verification of one member: there is no refresh that Lockstep did not start, the run has harmed no
 * instance and no LXCFS process, and no patch file remains.
 */
import type { MemberName } from '../common/ids.ts';
import type { MemberFacts, SnapChange } from '../observation/observation.ts';
import { checkInstances } from './instances.ts';
import { checkLxcfs } from './lxcfs.ts';
import type { VerificationInput, UnmetCondition } from './types.ts';

export function checkHost(input: VerificationInput, member: MemberName): readonly UnmetCondition[] {
  const facts = input.observation.members.find((one) => one.member === member)?.facts ?? null;
  if (facts === null) return [];
  return [
    ...checkLeftovers(member, facts),
    ...checkChanges(input, member, facts),
    ...(stopsInstances(input, member) ? [] : checkInstancesAlive(input, member, facts)),
  ];
}

function checkLeftovers(member: MemberName, { leftovers }: MemberFacts): readonly UnmetCondition[] {
  if (leftovers !== null && leftovers.patchGlobal === null) return [];
  return [{ code: 'left-over', member, isRead: leftovers !== null, lasting: false }];
}

function checkChanges(
  input: VerificationInput,
  member: MemberName,
  { changes, snap }: MemberFacts,
): readonly UnmetCondition[] {
  if (changes === null) return [{ code: 'changes-unknown', member, lasting: false }];
  const before = input.plan.baseline.changes.find((one) => one.member === member)?.ids;
  if (before === undefined) return [];
  const target = findTargetRevision(input, member);
  const refreshed = target !== null;
  const since = changes.filter(
    (change) => !before.includes(change.id) && !isRunSideEffect(change) && !(refreshed && isUndone(change)),
  );
  // An automatic refresh can get to the target before the run does.
  const revisionChanges = since.filter(
    ({ summary }) =>
      (refreshed && REVISION_CHANGE_SUMMARY.test(summary)) ||
      (snap?.revision === target && AUTO_REFRESH_SUMMARY.test(summary)),
  );
  // A run installs from a file if it can, whereas LXD's own refresh, which may come first, uses the snap store.
  const ours = revisionChanges.find(({ summary }) => summary.startsWith('Install')) ?? revisionChanges[0];
  const foreign = since.filter((change) => change !== ours);
  if (foreign.length === 0) return [];
  return [{ code: 'snap-change', member, changes: foreign.map(({ id }) => id), lasting: true }];
}

/** Matches the summary of a snapd change that installs another revision, from the snap store or from a file. */
const REVISION_CHANGE_SUMMARY = /^(?:Refresh "lxd"|Install "lxd" snap)/;

/** snapd names up to three snaps in it, and otherwise counts them. */
const AUTO_REFRESH_SUMMARY = /^Auto-refresh /;

/** Returns the revision to which the plan changes this member, in which case one new refresh or install is expected. */
function findTargetRevision({ plan }: VerificationInput, member: MemberName): string | null {
  const calls = plan.stages.flatMap(({ steps }) => steps).flatMap((step) => (step.member === member ? step.call : []));
  return calls.find((call) => call.kind === 'refresh' || call.kind === 'install-staged')?.revision ?? null;
}

/** Whether snapd itself reverted the revision change, after which the run's refresh or install step retries it. */
function isUndone({ status, summary }: SnapChange): boolean {
  const isRevisionChange = REVISION_CHANGE_SUMMARY.test(summary) || AUTO_REFRESH_SUMMARY.test(summary);
  return (status === 'Error' || status === 'Undone') && isRevisionChange;
}

/**
 * Whether the snapd change is a side effect of the run: setting or releasing a hold, stopping services, or switching
 * the channel or cohort.
 */
function isRunSideEffect({ summary }: SnapChange): boolean {
  if (/^Switch "lxd"/.test(summary)) return true;
  return /\bhold\b|\bservices?\b/i.test(summary) && !/\b(auto-)?refresh "|\brevert\b|\binstall\b/i.test(summary);
}

/** Whether the plan runs `snap stop` on this member, which also ends its instances and LXCFS. */
function stopsInstances({ plan }: VerificationInput, member: MemberName): boolean {
  return plan.stages.some(({ steps }) =>
    steps.some((step) => step.member === member && step.call.kind === 'stop-plain'),
  );
}

function checkInstancesAlive(
  { plan: { baseline }, observation, history, instanceRecord: record }: VerificationInput,
  member: MemberName,
  facts: MemberFacts,
): readonly UnmetCondition[] {
  const instances = checkInstances({ start: history.start, baseline, record, observation }, member);
  return facts.instances === null ? instances : [...checkLxcfs(baseline, member, facts), ...instances];
}
