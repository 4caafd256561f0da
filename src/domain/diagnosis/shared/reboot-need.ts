/** Decides whether a host needs a reboot, for the finding `reboot-due` and for `reboot --needed`. */
import type { MemberObservation, SnapChange } from '../../observation/observation.ts';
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

export function listWaitingChanges({ facts }: MemberObservation): readonly SnapChange[] {
  return (facts?.changes ?? []).filter((change) => change.status === 'Wait' && affectsLxd(change));
}
