/** Decides whether a host needs a reboot, for the finding `reboot-due` and for `reboot --needed`. */
import type { Finding } from '../../finding/finding.ts';
import type { MemberObservation, SnapChange } from '../../observation/observation.ts';
import type { DiagnosisContext } from '../diagnosis-context.ts';
import { findPendingKernel } from '../facts/kernels.ts';
import { affectsLxd, changeEvidence } from '../packaging/snap-changes.ts';
import { hostEvidence, reportIfAny } from '../rule-helpers.ts';
import { assessZfsAtBoot } from '../storage/zfs-module.ts';

/** Null if nothing asks for a reboot but the running kernel is not among the installed ones, or they are unknown. */
export function needsReboot(observation: MemberObservation): boolean | null {
  const { isRebootRequired, kernels } = observation.facts ?? {};
  if (
    isRebootRequired === true ||
    findPendingKernel(observation) !== undefined ||
    listWaitingChanges(observation).length > 0
  )
    return true;
  return kernels?.installed.some(({ version }) => version === kernels.running) === true ? false : null;
}

/** A host that would lose its ZFS pools has a finding of its own instead. */
export function checkRebootDue({ reached }: DiagnosisContext): readonly Finding[] {
  const affected = reached.filter(
    ({ observation }) => needsReboot(observation) === true && assessZfsAtBoot(observation).kind !== 'missing',
  );
  const kernels = affected.flatMap(({ observation }) => findPendingKernel(observation)?.version ?? []);
  const isFlagged = affected.some(({ facts }) => facts.isRebootRequired === true);
  return reportIfAny(affected, {
    kind: 'reboot-due',
    says: { kernels: [...new Set(kernels)], isFlagged },
    severity: 'info',
    evidence: affected.flatMap((node) => [
      ...(node.facts.kernels === undefined
        ? []
        : [hostEvidence(node, { shows: 'kernel', running: node.facts.kernels.running })]),
      ...listWaitingChanges(node.observation).map((change) => changeEvidence(node, change)),
    ]),
  });
}

function listWaitingChanges({ facts }: MemberObservation): readonly SnapChange[] {
  return (facts?.changes ?? []).filter((change) => change.status === 'Wait' && affectsLxd(change));
}
