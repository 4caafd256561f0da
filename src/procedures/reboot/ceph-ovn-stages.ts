/** The stages for Ceph and OVN around the reboot of one host. There are none for a host that runs neither. */
import type { RunId } from '../../domain/common/ids.ts';
import type { StepParams } from '../../domain/enums/step-kinds.ts';
import type { MaintenanceFacts, OvnDatabaseName } from '../../domain/observation/maintenance-facts.ts';
import type { ReachedMember } from '../shared/planner-context.ts';
import type { StageDraft } from '../shared/stage-drafts.ts';

/** Timeouts in seconds. Ceph has to copy what was written while the OSDs were down. */
const CEPH_TIMEOUT_S = 1800;
const OVN_TIMEOUT_S = 300;

export function buildBeforeRebootStages(
  member: ReachedMember,
  run: RunId,
  facts: MaintenanceFacts,
): readonly StageDraft[] {
  return hasOsds(facts) ? [{ members: [member], paramsFor: () => ({ kind: 'set-noout', run }) }] : [];
}

export function buildAfterRebootStages(
  member: ReachedMember,
  run: RunId,
  facts: MaintenanceFacts,
): readonly StageDraft[] {
  const databases: readonly OvnDatabaseName[] = facts.ovn.ok ? facts.ovn.value.map(({ name }) => name) : [];
  const steps: StepParams[] = [];
  if (hasOsds(facts)) steps.push({ kind: 'unset-noout', run });
  if (facts.ceph.ok && facts.ceph.value !== null) steps.push({ kind: 'await-ceph', waitS: CEPH_TIMEOUT_S });
  if (databases.length > 0) steps.push({ kind: 'await-ovn', databases, waitS: OVN_TIMEOUT_S });
  return steps.map((params) => ({ members: [member], paramsFor: () => params }));
}

function hasOsds({ ceph }: MaintenanceFacts): boolean {
  return ceph.ok && ceph.value !== null && ceph.value.osds.length > 0;
}
