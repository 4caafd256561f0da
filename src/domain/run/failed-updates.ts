/**
 * Advances the record of failed updates with a probe and the cluster's latest run.
 *
 * Invariant: a failure stays until a host has worked with that update, or no host can get it any more. Going back, an
 * abort, a step that was marked as done and a host without instances show neither.
 */
import { type MemberName, memberNames } from '../common/ids.ts';
import { isNewerKernel, listNextKernels } from '../diagnosis/facts/kernels.ts';
import { findFailedKernels, hasRecovered } from '../diagnosis/shared/failed-updates.ts';
import { type FailedUpdate, getUpdateSubject, type HostBoot, type UpdateFault } from '../observation/failed-updates.ts';
import type { ClusterObservation, MemberFacts } from '../observation/observation.ts';
import { isKernelPackage, type StagedPackage } from '../plan/operations/host-updates.ts';
import { advanceBoots, hasTimedOut } from './host-boots.ts';
import { getSubject } from './host-progress.ts';
import { isEnded, type Run } from './run.ts';
import { listRunSteps, mayHaveRun, mayHaveTakenEffect, type RunStep } from './steps.ts';

export interface FailedUpdatesRecord {
  /** Null unless the latest run is open and reboots hosts. */
  readonly open: RunBoots | null;
  readonly failures: readonly FailedUpdate[];
}

interface RunBoots {
  readonly run: string;
  readonly boots: readonly HostBoot[];
  /** The hosts whose steps are done and have been judged. */
  readonly finished: readonly MemberName[];
}

/** A host's boot with the run's steps that judge it, the packages that it gets, and what the probe has read there. */
interface Trial extends HostBoot {
  readonly run: Run;
  readonly steps: readonly RunStep[];
  readonly packages: readonly StagedPackage[];
  readonly facts: MemberFacts | null;
}

export function advanceFailedUpdates(
  before: FailedUpdatesRecord,
  observation: ClusterObservation,
  run: Run | undefined,
): FailedUpdatesRecord {
  const { open, failures } = run === undefined ? { ...before, open: null } : judgeRun(before, observation, run);
  // The run that has found a fault judges it for as long as it works on that host.
  const isInTrial = ({ member, fault }: FailedUpdate): boolean =>
    fault.kind === 'step' && fault.run === open?.run && !open.finished.includes(member);
  const lasting = failures.filter(
    (failure) => isInTrial(failure) || !(hasRecovered(observation, failure) || isSuperseded(failure, observation)),
  );
  const seen = findFailedKernels(observation).filter((failure) => !lasting.some(isAboutSame(failure)));
  return { open, failures: [...lasting, ...seen] };
}

/** Adds the updates that have failed in the run, and removes those that have worked. An ended run is judged once. */
function judgeRun(before: FailedUpdatesRecord, observation: ClusterObservation, run: Run): FailedUpdatesRecord {
  const known = before.open?.run === run.id ? before.open : null;
  let { failures } = before;
  if (known === null && isEnded(run.state)) return { open: null, failures };

  const boots = advanceBoots(known?.boots ?? [], run, observation);
  const finished = known?.finished ?? [];
  const trials = boots
    .filter(({ member }) => !finished.includes(member))
    .map((boot) => buildTrial(boot, observation, run));
  for (const failure of trials.flatMap((trial) => findFailure(trial, observation) ?? []))
    failures = addRunFailure(failures, failure);
  const done = trials.filter((trial) => hasFinished(trial, observation));
  for (const trial of done) failures = failures.flatMap((failure) => subtractProven(failure, trial) ?? []);

  if (isEnded(run.state) || boots.length === 0) return { open: null, failures };
  return { open: { run: run.id, boots, finished: [...finished, ...memberNames(done)] }, failures };
}

function buildTrial(boot: HostBoot, { members }: ClusterObservation, run: Run): Trial {
  const { details } = run.plan.operation ?? {};
  const updates = details !== undefined && 'updates' in details ? details.updates : [];
  return {
    ...boot,
    run,
    steps: listJudgingSteps(run, boot.member),
    packages: updates.find(({ member }) => member === boot.member)?.packages ?? [],
    facts: members.find(({ member }) => member === boot.member)?.facts ?? null,
  };
}

/** Lists the host's steps from its reboot on or, if that was skipped, after its installation. */
function listJudgingSteps(run: Run, member: MemberName): readonly RunStep[] {
  const own = listRunSteps(run).filter((step) => getSubject(step) === member);
  const start = own.findIndex(({ call }) => call.kind === 'reboot');
  if (start !== -1) return own.slice(start);
  const installation = own.findIndex(({ call }) => call.kind === 'install-updates');
  return installation === -1 ? [] : own.slice(installation + 1);
}

function hasReboot(steps: readonly RunStep[]): boolean {
  return steps[0]?.call.kind === 'reboot';
}

function findFailure(trial: Trial, { cluster, endedAt: at }: ClusterObservation): FailedUpdate | null {
  const { run, member, kernels, aptStamp, wasDue, steps } = trial;
  const fault = findRunFault(trial);
  if (fault === null) return null;
  const failure = { cluster, member, fault, at };
  if (kernels !== null) {
    const kernel = kernels.booted ?? kernels.expected;
    if (isNewerKernel(kernel, kernels.before) && !hasFailedOnOldKernel(trial, kernels.before, at))
      return { ...failure, update: { kind: 'kernel', kernel, previous: kernels.before } };
  }
  const packages = trial.packages
    .filter((each) => !isKernelPackage(each))
    .map(({ name, version }) => ({ name, version }));
  if (packages.length === 0 && !wasDue) return null;
  const wasRebooted = hasReboot(steps);
  return { ...failure, update: { kind: 'packages', run: run.id, packages, aptStamp, wasRebooted, wasDue } };
}

function findRunFault(trial: Trial): UpdateFault | null {
  const { run, bootId, steps, facts } = trial;
  const step = steps.find(hasFailed)?.call.kind;
  if (step !== undefined)
    return hasReboot(steps) && facts?.bootId === bootId ? null : { kind: 'step', run: run.id, step };
  const isRebooted = steps.some(({ call, record }) => call.kind === 'reboot' && mayHaveTakenEffect(record));
  const isUnchecked = isEnded(run.state) && isRebooted && steps.some(({ record }) => record.state !== 'done');
  return isUnchecked || hasLeftKernel(trial) ? { kind: 'unchecked', run: run.id } : null;
}

/** A reboot that has failed did not take place. */
function hasFailed(step: RunStep): boolean {
  const { call, record } = step;
  return hasTimedOut(step) || (record.state === 'failed' && call.kind !== 'reboot' && mayHaveRun(record));
}

/** Whether someone has booted the host into another kernel since the run did, so that its later steps judge that one. */
function hasLeftKernel({ kernels, facts }: Trial): boolean {
  if (kernels?.booted == null || kernels.booted === kernels.before || facts?.kernels === undefined) return false;
  return facts.kernels.running !== kernels.booted;
}

/** Whether the step has failed again since the host went back, which points to the other packages. */
function hasFailedOnOldKernel({ steps, facts }: Trial, before: string, now: number): boolean {
  const step = steps.find(hasFailed);
  if (step === undefined || step.call.kind === 'reboot' || facts?.kernels?.running !== before) return false;
  return now - (facts.uptimeMs ?? 0) < (step.record.endedAt ?? 0);
}

function isAboutSame({ update }: FailedUpdate): (other: FailedUpdate) => boolean {
  return (other) => getUpdateSubject(other.update) === getUpdateSubject(update);
}

/** A failure keeps its time, and so its acceptance, unless it is on another host or in another run. */
function addRunFailure(failures: readonly FailedUpdate[], failure: FailedUpdate): readonly FailedUpdate[] {
  const earlier = failures.find(isAboutSame(failure));
  if (earlier !== undefined && failure.fault.kind === 'unchecked') return failures;
  const isRepeated = earlier?.member === failure.member && findRun(earlier) === findRun(failure);
  return [...failures.filter((other) => other !== earlier), isRepeated ? { ...failure, at: earlier.at } : failure];
}

function findRun({ fault }: FailedUpdate): string | null {
  return 'run' in fault ? fault.run : null;
}

/** Only a probe that began after the last step can show what the host ran in the end. */
function hasFinished({ kernels, steps, facts }: Trial, { startedAt }: ClusterObservation): boolean {
  const isDone = steps.every(({ record }) => record.state === 'done' && (record.endedAt ?? 0) <= startedAt);
  return isDone && facts !== null && (kernels === null || facts.kernels !== undefined);
}

/** Passed steps show that an update works only if none was marked as done, and an instance is as it was before. */
function isEvidence(steps: readonly RunStep[]): boolean {
  if (steps.some(({ record }) => record.takenBy !== undefined)) return false;
  return steps.some(
    ({ record: { note } }) => note?.code === 'compared' && note.comparison.compared > note.comparison.lacking,
  );
}

/** These compare a host with how it was before the reboot, so they also pass if it was already broken. */
const COMPARING_STEPS: ReadonlySet<string> = new Set(['await-online', 'restore', 'settle', 'compare-instances']);

/** Returns what is left of the failure after a host has finished its steps, or null if that host has proven all of it. */
function subtractProven(failure: FailedUpdate, trial: Trial): FailedUpdate | null {
  const { update, fault } = failure;
  const { kernels, aptStamp, steps, packages, facts } = trial;
  if (!isEvidence(steps)) return failure;
  if (update.kind === 'packages') {
    if (facts?.aptStamp !== aptStamp || (update.wasRebooted && !hasReboot(steps))) return failure;
    // Only the first reboot is compared with the host as it was without the unknown packages.
    if (update.wasDue === true && trial.run.id !== update.run) return failure;
    const untried = update.packages.filter(({ name }) => !packages.some((tried) => tried.name === name));
    return untried.length === 0 ? null : { ...failure, update: { ...update, packages: untried } };
  }
  if (kernels?.booted !== update.kernel || facts?.kernels?.running !== update.kernel) return failure;
  return kernels.before !== update.kernel || (fault.kind === 'step' && !COMPARING_STEPS.has(fault.step))
    ? null
    : failure;
}

/** Whether a host runs a newer kernel, and no host has this one ahead of it. apt then no longer offers it either. */
function isSuperseded({ update }: FailedUpdate, { members }: ClusterObservation): boolean {
  if (update.kind !== 'kernel') return false;
  const running = members.flatMap(({ facts }) => facts?.kernels?.running ?? []);
  const ahead = members.flatMap(listNextKernels).map(({ version }) => version);
  return (
    running.length === members.length &&
    running.some((kernel) => isNewerKernel(kernel, update.kernel)) &&
    ![...running, ...ahead].includes(update.kernel)
  );
}
