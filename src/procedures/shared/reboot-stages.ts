/** The stages that evacuate, reboot and restore one host, and those around all hosts of a run. */
import { memberNames, type RunId } from '../../domain/common/ids.ts';
import { findMaintenanceFacts } from '../../domain/maintenance/stop-checks/gate-input.ts';
import type { MaintenanceFacts, OvnDatabaseName } from '../../domain/observation/maintenance-facts.ts';
import type { EvacuationOptions } from '../../domain/plan/operations/evacuation.ts';
import type { StepParams } from '../../domain/plan/step-kinds.ts';
import { withComparison } from './comparison-stages.ts';
import { buildReconnectStage, buildStateStage, GATE_WAIT_S, getRebootSettings, isEvacuated } from './evacuation.ts';
import { withHealingDisabled } from './healing.ts';
import type { PlannerContext, ReachedMember } from './planner-context.ts';
import { buildSiteCheckStages } from './site-checks.ts';
import { getPlanRunId, type StageDraft } from './stage-drafts.ts';

export function findRevision({ facts, revision }: ReachedMember): string | null {
  return facts.package?.version ?? revision;
}

/** snapd may refresh LXD right after a boot, which would leave that member waiting for the others. */
export function withRebootProtection(context: PlannerContext, drafts: readonly StageDraft[]): readonly StageDraft[] {
  const unheld = context.reached.filter(({ facts }) => context.pkg.hasSnapd && facts.snap?.held !== true);
  return withHealingDisabled(context, [
    { members: unheld, paramsFor: () => ({ kind: 'hold-refreshes' }) },
    ...drafts,
    { members: unheld, paramsFor: () => ({ kind: 'release-hold' }) },
  ]);
}

/** Makes the stages depend on a reboot being due on one of the hosts. The gate of the first one decides that. */
export function ifRebootDue(hosts: readonly ReachedMember[], drafts: readonly StageDraft[]): readonly StageDraft[] {
  const members = memberNames(hosts);
  const stages = drafts.filter((draft) => draft.members.length > 0);
  return stages.map((stage, index) => ({
    ...(index === 0 && members[0] && { gate: { check: 'cluster-healthy', member: members[0], waitS: GATE_WAIT_S } }),
    ifRebootDue: members,
    ...stage,
  }));
}

interface RebootChoices {
  readonly options: EvacuationOptions;
  readonly isConditional: boolean;
  readonly changes?: readonly StageDraft[];
}

/**
 * An unconditional reboot is bound to the boot that the plan saw. A conditional one is not, because its host may reboot
 * and become due again before the start. `changes` come before the reboot, and the comparison covers them too.
 */
export function buildRebootStages(
  context: PlannerContext,
  host: ReachedMember,
  { options, isConditional, changes = [] }: RebootChoices,
): readonly StageDraft[] {
  const { member } = host;
  const revision = findRevision(host);
  const facts = findMaintenanceFacts(context.input.maintenance ?? [], member);
  const bootId = facts?.bootId ?? null;
  if (facts === null || bootId === null || revision === null) throw new Error(`the host of ${member} is unknown`);
  const run = getPlanRunId(context);
  const { returnTimeoutS: waitS, settleS } = getRebootSettings(context);
  const members = [host];
  const gate = { check: 'ok-to-stop', member, waitS: GATE_WAIT_S };
  const evacuating = [
    ...buildSiteCheckStages(context, host, 'before-stop'),
    buildStateStage(context, 'evacuate', host, options),
  ];
  const stopping: readonly StageDraft[] = [
    ...(isEvacuated(host) ? [] : evacuating),
    ...buildBeforeRebootStages(host, run, facts),
    { members, paramsFor: () => ({ kind: 'reboot', run, ...(!isConditional && { bootId }), waitS }) },
  ];
  // Instances that have stayed on the host start without the other members, which take up to a heartbeat to reconnect.
  const restoring: readonly StageDraft[] = [
    buildReconnectStage(context, host, { ifMoved: true }),
    {
      ...buildStateStage(context, 'restore', host),
      ...(options['move-instances'] && { gate: { ...gate, check: 'ok-to-restore' } }),
    },
    buildReconnectStage(context, host),
    ...buildSiteCheckStages(context, host, 'after-start'),
    { members: settleS === 0 ? [] : members, paramsFor: () => ({ kind: 'settle', run, settleS }) },
  ];
  const stages: readonly StageDraft[] = [
    ...stopping.map((stage, index) => ({
      ...stage,
      gate: index === 0 ? { ...gate, isCheckpoint: true as const } : gate,
    })),
    {
      members,
      paramsFor: () => ({
        kind: 'await-online',
        ...(!context.pkg.hasSnapd && { isPackage: true }),
        ...(!isEvacuated(host) && { ifMoved: true }),
        run,
        revision,
        waitS,
      }),
    },
    ...buildAfterRebootStages(host, run, facts),
    ...(isEvacuated(host) ? [] : restoring),
  ];
  const all = [...changes, ...(isConditional ? ifRebootDue(members, stages) : stages)];
  return isEvacuated(host) ? all : withComparison(host, all, settleS);
}

/** Timeouts in seconds. Ceph has to copy what was written while the OSDs were down. */
const CEPH_TIMEOUT_S = 1800;
const OVN_TIMEOUT_S = 300;

/** The stages for Ceph and OVN around the reboot of one host. There are none for a host that runs neither. */
function buildBeforeRebootStages(member: ReachedMember, run: RunId, facts: MaintenanceFacts): readonly StageDraft[] {
  return hasOsds(facts) ? [{ members: [member], paramsFor: () => ({ kind: 'set-noout', run }) }] : [];
}

function buildAfterRebootStages(member: ReachedMember, run: RunId, facts: MaintenanceFacts): readonly StageDraft[] {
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
