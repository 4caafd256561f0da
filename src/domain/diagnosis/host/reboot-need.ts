/** Decides whether a host needs a reboot, for the finding `reboot-due` and for `reboot --needed`. */
import { getMemberTime } from '../../cluster/freshness.ts';
import type { Finding } from '../../finding/finding.ts';
import type { MemberObservation, SnapChange } from '../../observation/observation.ts';
import type { DiagnosisContext } from '../diagnosis-context.ts';
import { affectsLxd, changeEvidence } from '../packaging/snap-changes.ts';
import { hostEvidence, reportIfAny } from '../rule-helpers.ts';

/** Null if nothing asks for a reboot but the running kernel is not among the installed ones, or they are unknown. */
export function needsReboot(observation: MemberObservation): boolean | null {
  const { isRebootRequired, kernels } = observation.facts ?? {};
  if (
    isRebootRequired === true ||
    findPendingKernel(observation) !== null ||
    listWaitingChanges(observation).length > 0
  )
    return true;
  return kernels?.installed.some(({ version }) => version === kernels.running) === true ? false : null;
}

export function checkRebootDue({ reached }: DiagnosisContext): readonly Finding[] {
  const affected = reached.filter(({ observation }) => needsReboot(observation) === true);
  const kernels = affected.flatMap(({ observation }) => findPendingKernel(observation) ?? []);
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

/**
 * Returns the newest kernel that was installed since the boot and is not older than the running one. A kernel that was
 * already there at the boot does not count: the boot loader passed it over, so the host is pinned to an older one.
 */
function findPendingKernel(observation: MemberObservation): string | null {
  const { kernels, uptimeMs } = observation.facts ?? {};
  if (kernels === undefined) return null;
  const compare = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true });
  const pending = kernels.installed.filter(({ version, installedAt }) =>
    uptimeMs === undefined
      ? compare(version, kernels.running) > 0
      : compare(version, kernels.running) >= 0 && installedAt > getMemberTime(observation) - uptimeMs,
  );
  return (
    pending
      .map(({ version }) => version)
      .toSorted(compare)
      .at(-1) ?? null
  );
}

function listWaitingChanges({ facts }: MemberObservation): readonly SnapChange[] {
  return (facts?.changes ?? []).filter((change) => change.status === 'Wait' && affectsLxd(change));
}
