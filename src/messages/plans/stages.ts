/** Titles of the stages of a plan. Cards present each stage as a numbered step. */
import type { StepParams } from '../../domain/enums/step-kinds.ts';
import type { RunType } from '../../domain/enums/operation-names.ts';
import type { Plan } from '../../domain/plan/plan.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { formatUnknownCode } from '../unknown-code.ts';
import { formatCertificateStepTitle } from '../operations/certificate.ts';
import { formatRemovalStepTitle } from '../operations/removal.ts';
import { getOperationMessages } from '../operations/index.ts';

export function formatStageTitle(
  { strategy, operation }: Pick<Plan, 'strategy' | 'operation'>,
  stage: PlanStage,
): string {
  const [first] = stage.steps;
  const title = operation === undefined ? stage.title : getOperationMessages(operation).stageTitle?.(operation, stage);
  return title ?? (first === undefined ? 'No action' : formatStepTypeTitle(strategy, first.call));
}

/** Returns the title of the stage that contains the step, or the step ID if the plan has no such step. */
export function formatStepTitle(plan: Pick<Plan, 'strategy' | 'operation' | 'stages'>, id: string): string {
  const stage = plan.stages.find(({ steps }) => steps.some((step) => step.id === id));
  return stage === undefined ? id : formatStageTitle(plan, stage);
}

export function formatStepTypeTitle(strategy: RunType, call: StepParams): string {
  switch (call.kind) {
    case 'hold-refreshes':
      return 'Hold snap refreshes';
    case 'release-hold':
      return 'Release the snap refresh hold';
    case 'set-hold':
      return call.isHeld ? 'Hold snap refreshes' : 'Release the snap refresh hold';
    case 'back-up':
      return call.consistent
        ? 'Check that LXD is stopped, and back up the database directory'
        : 'Back up the database directory';
    case 'stop-serving':
    case 'stop-not-ready':
    case 'stop-plain':
      return 'Stop LXD and its sockets';
    case 'write-patch':
      return 'Write the database patch';
    case 'reset-database':
      return "Discard the member's copy of the database";
    case 'rewrite-raft':
      return 'Make the member the only voter';
    case 'publish-raft-log':
      return 'Archive the rewritten database';
    case 'replace-raft-log':
      return 'Replace the database with the copy';
    case 'defer-healing':
      return 'Keep automatic healing from evacuating the returning members';
    case 'await-patch-consumed':
      return 'Wait for LXD to apply the patch';
    case 'remove-patch':
      return 'Remove any leftover patch file';
    case 'run-sql':
      return 'Correct the API extension counts in the live database';
    case 'end-change':
      return 'Abort the snap change that is waiting for LXD';
    case 'ask-snapd':
      return 'Check that snapd can refresh each member';
    case 'refresh':
      return 'Refresh LXD on the members in parallel';
    case 'check-refreshed':
      return 'Check that the refresh finished and no member is online';
    case 'check-staged':
      return 'Check that snapd can install the staged snap';
    case 'prepare-upgrade':
      return 'Prepare the members and block snap store access';
    case 'install-staged':
      return 'Install the new LXD';
    case 'check-upgraded':
      return 'Check the upgraded LXD and its instances';
    case 'check-resources':
      return 'Check storage pools and networks';
    case 'set-noout':
      return "Set noout on the host's OSDs";
    case 'unset-noout':
      return "Clear noout on the host's OSDs";
    case 'await-ceph':
      return 'Wait for Ceph to recover';
    case 'await-ovn':
      return 'Wait for the OVN databases';
    case 'tidy-upgrade':
      return 'Unblock snap store access and clean up (after verification)';
    case 'start':
      return 'Start all members together';
    case 'reload':
      return call.kills ? 'Replace the unresponsive LXD' : 'Reload LXD';
    case 'receive-file':
      return `Copy the ${call.file} from ${call.from}`;
    case 'stage-certificate':
    case 'prepare-certificate':
    case 'update-certificate':
    case 'install-certificate':
    case 'await-certificate':
      return formatCertificateStepTitle(call);
    case 'restart-snapd':
      return 'Restart snapd';
    case 'await-ready':
      return strategy === 'sql-live' ? 'Wait for LXD to be ready' : 'Wait for all members to be ready';
    case 'evacuate':
      return 'Evacuate the member';
    case 'reboot':
      return 'Reboot the host and wait for it to return';
    case 'await-online':
      return 'Wait for LXD, its storage pools and its networks';
    case 'await-peer':
      return `Wait for the other members to reconnect to ${call.peer}`;
    case 'restore':
      return 'Restore the member';
    case 'settle':
      return 'Wait for the settle time and check the instances';
    case 'healing-off':
      return 'Disable automatic healing';
    case 'dump-database':
    case 'rescue-instances':
    case 'remove-member':
    case 'remove-raft-entry':
      return formatRemovalStepTitle(call);
    case 'healing-back':
      return 'Restore automatic healing (after verification)';
    default:
      return formatUnknownCode(call satisfies never);
  }
}
