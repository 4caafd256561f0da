/** Decides whether a host needs a reboot, for the finding `reboot-due` and for `reboot --needed`. */
import { findKnownProblem } from '../../observation/known-problems.ts';
import type { ClusterObservation, MemberObservation, SnapChange } from '../../observation/observation.ts';
import { findPendingKernel } from '../facts/kernels.ts';
import { affectsLxd } from './snap-state.ts';

export const REBOOT_CAUSES = ['kernel', 'flag', 'services', 'snap'] as const;

/** `names` are the kernel, the packages that have asked for the reboot, or the services. Untrusted member output. */
export interface RebootCause {
  readonly kind: (typeof REBOOT_CAUSES)[number];
  readonly names: readonly string[];
  /** Beside a kernel, the services that run replaced files. */
  readonly services?: readonly string[];
}

/** Returns the strongest reason for a reboot. */
export function findRebootCause(host: MemberObservation, outdatedServices: readonly string[]): RebootCause | undefined {
  const kernel = findPendingKernel(host);
  if (kernel !== undefined)
    return {
      kind: 'kernel',
      names: [kernel.version],
      ...(outdatedServices.length > 0 && { services: outdatedServices }),
    };
  if (outdatedServices.length > 0) return { kind: 'services', names: outdatedServices };
  if (host.facts?.isRebootRequired === true) return { kind: 'flag', names: host.facts.rebootRequiredBy ?? [] };
  return listWaitingChanges(host).length > 0 ? { kind: 'snap', names: [] } : undefined;
}

/** Null if nothing asks for a reboot but the running kernel is not among the installed ones, or they are unknown. */
export function needsReboot(observation: MemberObservation, outdatedServices: readonly string[] = []): boolean | null {
  if (findRebootCause(observation, outdatedServices) !== undefined) return true;
  const kernels = observation.facts?.kernels;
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
