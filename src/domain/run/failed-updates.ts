/**
 * Advances the record of failed updates with a probe and the cluster's latest run.
 *
 * Invariant: a failure stays until a host has worked with that update, or no host can get it any more. Going back, an
 * abort and a step that was marked as done show neither.
 */
import type { MemberName } from '../common/ids.ts';
import { findPendingKernel, isNewerKernel, listNextKernels } from '../diagnosis/facts/kernels.ts';
import { findFailedKernels, hasRecovered, isRebootDue } from '../diagnosis/shared/failed-updates.ts';
import { type FailedUpdate, getUpdateSubject, type UpdateFault } from '../observation/failed-updates.ts';
import type { ClusterObservation, MemberFacts } from '../observation/observation.ts';
import { isKernelPackage, type StagedPackage } from '../plan/operations/host-updates.ts';
import { getSubject } from './host-progress.ts';
import { isEnded, type Run } from './run.ts';
import { listAffectedMembers, listRunSteps, mayHaveRun, mayHaveTakenEffect, type RunStep } from './steps.ts';

/** A host as it was before a run rebooted it, or found no reboot due. It is kept until the host's steps or the run have ended. */
interface Reboot {
  readonly run: string;
  readonly member: MemberName;
  readonly bootId: string | null;
  /** The kernel that ran, and the one that the reboot loads. */
  readonly from: string;
  readonly to: string;
  readonly aptStamp: string | null;
  /** Whether a reboot was due before the run installed anything there. */
  readonly wasDue: boolean;
}

export interface FailedUpdatesRecord {
  readonly reboots: readonly Reboot[];
  readonly failures: readonly FailedUpdate[];
}

/** A reboot with the steps that judge it, and what the probe has read there. */
interface Trial extends Reboot {
  readonly steps: readonly RunStep[];
  readonly packages: readonly StagedPackage[];
  readonly facts: MemberFacts | null;
}

interface RunProgress {
  readonly isRunOver: boolean;
}

export function advanceFailedUpdates(
  before: FailedUpdatesRecord,
  observation: ClusterObservation,
  run: Run | undefined,
): FailedUpdatesRecord {
  const trials = run === undefined ? [] : listTrials(before.reboots, observation, run);
  const isRunOver = run === undefined || isEnded(run.state);
  const finished = trials.filter((trial) => hasFinished(trial, observation));
  const open = isRunOver ? [] : trials.filter((trial) => !finished.includes(trial));

  let { failures } = before;
  for (const failure of trials.flatMap((trial) => findFailure(trial, observation, { isRunOver }) ?? []))
    failures = addRunFailure(failures, failure);
  for (const trial of finished) failures = failures.flatMap((failure) => subtractProven(failure, trial) ?? []);
  // The run that has found a fault judges it for as long as it works on that host.
  const isInTrial = ({ member, fault }: FailedUpdate): boolean =>
    fault.kind === 'step' && open.some((trial) => trial.member === member && trial.run === fault.run);
  const lasting = failures.filter(
    (failure) => isInTrial(failure) || !(hasRecovered(observation, failure) || isSuperseded(failure, observation)),
  );
  const seen = findFailedKernels(observation).filter((failure) => !lasting.some(isAboutSame(failure)));
  return {
    reboots: open.map(({ steps: _steps, packages: _packages, facts: _facts, ...reboot }) => reboot),
    failures: [...lasting, ...seen],
  };
}

function listTrials(reboots: readonly Reboot[], observation: ClusterObservation, run: Run): readonly Trial[] {
  if (reboots.length === 0 && isEnded(run.state)) return [];
  const all = listRunSteps(run);
  const { details } = run.plan.operation ?? {};
  const updates = details !== undefined && 'updates' in details ? details.updates : [];
  return observation.members.flatMap((host) => {
    const { member, facts } = host;
    const steps = listJudgingSteps(all, member);
    const [first] = steps;
    if (first === undefined) return [];
    let reboot = reboots.find((each) => each.run === run.id && each.member === member);
    // The gate probes the host just before each attempt.
    const isAhead = hasReboot(steps) && (!mayHaveRun(first.record) || facts?.bootId === reboot?.bootId);
    if (isAhead && facts?.kernels !== undefined) {
      const from = facts.kernels.running;
      const to = findPendingKernel(host)?.version ?? from;
      const isUpdated = listAffectedMembers(run, 'install-updates').includes(member);
      const wasDue = isUpdated ? reboot?.wasDue === true : isRebootDue(observation, host);
      reboot = {
        run: run.id,
        member,
        bootId: facts.bootId ?? null,
        from,
        to,
        aptStamp: facts.aptStamp ?? null,
        wasDue,
      };
    }
    if (reboot === undefined) return [];
    // The boot loader may have chosen another kernel.
    const { note } = first.record;
    const isRunsBoot = note?.code === 'answer' && note.values['boot'] === facts?.bootId;
    const to = (isRunsBoot ? facts?.kernels?.running : undefined) ?? reboot.to;
    const packages = updates.find((each) => each.member === member)?.packages ?? [];
    return [{ ...reboot, to, steps, packages, facts }];
  });
}

/** Lists the host's steps from its reboot on or, if that was skipped, after its installation. */
function listJudgingSteps(all: readonly RunStep[], member: MemberName): readonly RunStep[] {
  const own = all.filter((step) => getSubject(step) === member);
  const start = own.findIndex(({ call }) => call.kind === 'reboot');
  if (start !== -1) return own.slice(start);
  const installation = own.findIndex(({ call }) => call.kind === 'install-updates');
  return installation === -1 ? [] : own.slice(installation + 1);
}

function hasReboot(steps: readonly RunStep[]): boolean {
  return steps[0]?.call.kind === 'reboot';
}

/** Only a probe that began after the last step can show what the host ran in the end. */
function hasFinished({ steps, facts }: Trial, { startedAt }: ClusterObservation): boolean {
  const isDone = steps.every(({ record }) => record.state === 'done' && (record.endedAt ?? 0) <= startedAt);
  return isDone && facts?.kernels !== undefined;
}

/** An abort leaves a step unknown too, but not at its time limit. A reboot that has failed did not take place. */
function hasFailed({ call, record }: RunStep): boolean {
  if (record.state === 'unknown') return record.note?.code === 'limit';
  return record.state === 'failed' && call.kind !== 'reboot' && mayHaveRun(record);
}

/** Whether someone has booted the host into another kernel since the run did, so that its later steps judge that one. */
function hasLeftKernel({ from, to, steps, facts }: Trial): boolean {
  const note = steps[0]?.record.note;
  const runsBoot = note?.code === 'answer' ? note.values['boot'] : undefined;
  if (runsBoot === undefined || facts?.kernels === undefined) return false;
  return from !== to && facts.bootId !== runsBoot && facts.kernels.running !== to;
}

function findRunFault(trial: Trial, { isRunOver }: RunProgress): UpdateFault | null {
  const { run, bootId, steps, facts } = trial;
  const step = steps.find(hasFailed)?.call.kind;
  if (step !== undefined) return hasReboot(steps) && facts?.bootId === bootId ? null : { kind: 'step', run, step };
  const isRebooted = steps.some(({ call, record }) => call.kind === 'reboot' && mayHaveTakenEffect(record));
  const isUnchecked = isRunOver && isRebooted && steps.some(({ record }) => record.state !== 'done');
  return isUnchecked || hasLeftKernel(trial) ? { kind: 'unchecked', run } : null;
}

function findFailure(
  trial: Trial,
  { cluster, endedAt: at }: ClusterObservation,
  progress: RunProgress,
): FailedUpdate | null {
  const { run, member, from, to, aptStamp, wasDue, steps } = trial;
  const fault = findRunFault(trial, progress);
  if (fault === null) return null;
  const wasRebooted = hasReboot(steps);
  const failure = { cluster, member, fault, at };
  if (isNewerKernel(to, from) && !hasFailedOnOldKernel(trial, at))
    return { ...failure, update: { kind: 'kernel', kernel: to, previous: from } };
  const packages = trial.packages
    .filter((each) => !isKernelPackage(each))
    .map(({ name, version }) => ({ name, version }));
  if (packages.length === 0 && !wasDue) return null;
  return { ...failure, update: { kind: 'packages', run, packages, aptStamp, wasRebooted, wasDue } };
}

/** Whether the step has failed again since the host went back, which points to the other packages. */
function hasFailedOnOldKernel({ from, steps, facts }: Trial, now: number): boolean {
  const step = steps.find(hasFailed);
  if (step === undefined || step.call.kind === 'reboot' || facts?.kernels?.running !== from) return false;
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

/** These compare a host with how it was before the reboot, so they also pass if it was already broken. */
const COMPARING_STEPS: ReadonlySet<string> = new Set(['await-online', 'restore', 'settle', 'compare-instances']);

/** Returns what is left of the failure after a host has finished its steps, or null if that host has proven all of it. */
function subtractProven(failure: FailedUpdate, trial: Trial): FailedUpdate | null {
  const { update, fault } = failure;
  const { from, to, aptStamp, steps, packages, facts } = trial;
  if (steps.some(({ record }) => record.takenBy !== undefined)) return failure;
  if (update.kind === 'packages') {
    if (facts?.aptStamp !== aptStamp || (update.wasRebooted && !hasReboot(steps))) return failure;
    // Only the first reboot is compared with the host as it was without the unknown packages.
    if (update.wasDue === true && trial.run !== update.run) return failure;
    const untried = update.packages.filter(({ name }) => !packages.some((tried) => tried.name === name));
    return untried.length === 0 ? null : { ...failure, update: { ...update, packages: untried } };
  }
  if (!hasReboot(steps) || to !== update.kernel || facts?.kernels?.running !== to) return failure;
  return from !== to || (fault.kind === 'step' && !COMPARING_STEPS.has(fault.step)) ? null : failure;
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
