/** Decides whether a host needs a reboot, for the finding `reboot-due` and for `reboot --needed`. */
import { findKnownProblem } from '../../observation/known-problems.ts';
import type { ClusterObservation, MemberObservation, SnapChange } from '../../observation/observation.ts';
import { findPendingKernel } from '../facts/kernels.ts';
import { affectsLxd } from './snap-state.ts';

/** Null if nothing asks for a reboot but the running kernel is not among the installed ones, or they are unknown. */
export function needsReboot(observation: MemberObservation, outdatedServices: readonly string[] = []): boolean | null {
  const { isRebootRequired, kernels } = observation.facts ?? {};
  if (
    isRebootRequired === true ||
    outdatedServices.length > 0 ||
    findPendingKernel(observation) !== undefined ||
    listWaitingChanges(observation).length > 0
  )
    return true;
  return kernels?.installed.some(({ version }) => version === kernels.running) === true ? false : null;
}

/** Returns the earliest time at which the reboot is known to have been due: by the record, or by the kernel's file. */
export function findRebootDueSince({ known }: ClusterObservation, host: MemberObservation): number | null {
  const kernel = findPendingKernel(host);
  const times = [
    findKnownProblem(known, { kind: 'reboot-due', member: host.member, subject: null })?.since,
    kernel && Math.min(host.at, kernel.installedAt - (host.facts?.clockOffsetMs ?? 0)),
  ].filter((time) => time !== undefined);
  return times.length === 0 ? null : Math.min(...times);
}

export function listWaitingChanges({ facts }: MemberObservation): readonly SnapChange[] {
  return (facts?.changes ?? []).filter((change) => change.status === 'Wait' && affectsLxd(change));
}
