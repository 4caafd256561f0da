/** The title of each step type, which a procedure may replace with a more specific one. */
import type { StepParams } from '../../domain/plan/step-kinds.ts';
import type { RunType } from '../../domain/common/operation-names.ts';
import type { PlanStage } from '../../domain/plan/step.ts';
import { formatUnknownCode } from '../../text/unknown-code.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

/** Older plans store the title. */
export function formatDefaultStageTitle(
  strategy: RunType,
  { title, steps: [first] }: PlanStage,
  pkg: Packaging,
): string {
  return title ?? (first === undefined ? 'No action' : formatStepTypeTitle(strategy, first.call, pkg));
}

export function formatStepTypeTitle(strategy: RunType, call: StepParams, pkg: Packaging): string {
  switch (call.kind) {
    case 'hold-refreshes':
      return 'Hold snap refreshes';
    case 'release-hold':
      return 'Release the snap refresh hold';
    case 'set-hold':
      return call.isHeld ? 'Hold snap refreshes' : 'Release the snap refresh hold';
    case 'back-up':
      return call.consistent
        ? `Check that ${pkg.product} is stopped, and back up the database directory`
        : 'Back up the database directory';
    case 'stop-serving':
    case 'stop-not-ready':
    case 'stop-plain':
      return `Stop ${pkg.product} and its sockets`;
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
      return `Wait for ${pkg.product} to apply the patch`;
    case 'remove-patch':
      return 'Remove any leftover patch file';
    case 'run-sql':
      return 'Correct the API extension counts in the live database';
    case 'end-change':
      return 'Abort the snap change that is waiting for LXD';
    case 'ask-snapd':
      return 'Check that snapd can refresh each member';
    case 'refresh':
      return `Refresh ${pkg.product} on the members in parallel`;
    case 'check-refreshed':
      return 'Check that the refresh finished and no member is online';
    case 'check-staged':
      return pkg.hasSnapd
        ? 'Check that snapd can install the downloaded snap'
        : 'Check that apt can install the packages';
    case 'prepare-upgrade':
      return `Prepare the members${pkg.hasSnapd ? ' and block snap store access' : ''}`;
    case 'install-staged':
      return `Install the new ${pkg.product}`;
    case 'check-upgraded':
      return `Check the upgraded ${pkg.product} and its instances`;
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
      return `${pkg.hasSnapd ? 'Unblock snap store access and clean' : 'Clean'} up (after verification)`;
    case 'start':
      return 'Start all members together';
    case 'reload':
      return call.kills ? `Replace the unresponsive ${pkg.product}` : `Restart ${pkg.product}`;
    case 'receive-file':
      return `Copy the ${call.file} from ${call.from}`;
    case 'stage-certificate':
      return call.origin === 'generated'
        ? 'Generate the new certificate'
        : `Check the ${call.origin} certificate and key`;
    case 'prepare-certificate':
      return 'Verify the certificate and back up the old one';
    case 'update-certificate':
      return `Update the certificate through ${pkg.product}'s API`;
    case 'install-certificate':
      return 'Replace the certificate files';
    case 'await-certificate':
      return `Check that ${pkg.product} has loaded the certificate`;
    case 'restart-snapd':
      return 'Restart snapd';
    case 'await-ready':
      return strategy === 'sql-live' ? `Wait for ${pkg.product} to be ready` : 'Wait for all members to be ready';
    case 'verify-updates':
      return 'Check the hashes of the downloaded packages';
    case 'install-updates':
      return 'Install the updates';
    case 'restart-services':
      return 'Restart the outdated services';
    case 'check-login':
      return 'Check that a new SSH connection works';
    case 'tidy-updates':
      return 'Count what is still pending, and remove the downloaded packages';
    case 'site-check':
      return `Run the site check ${call.name}`;
    case 'evacuate':
      return 'Evacuate the member';
    case 'reboot':
      return 'Reboot the host and wait for it to return';
    case 'await-online':
      return `Wait for ${pkg.product}, its storage pools and its networks`;
    case 'await-peer':
      return `Wait for the other members to reconnect to ${call.peer}${call.ifMoved ? ', if instances must move back' : ''}`;
    case 'restore':
      return 'Restore the member';
    case 'settle':
      return 'Wait for the settle time and check the instances';
    case 'record-instances':
      return "Record the instances' addresses, connectivity and ports";
    case 'compare-instances':
      return 'Compare the instances with their earlier state';
    case 'healing-off':
      return 'Disable automatic healing';
    case 'dump-database':
      return 'Save a dump of the cluster database';
    case 'rescue-instances':
      return 'Move the instances on shared storage';
    case 'remove-member':
      return 'Remove the member by force';
    case 'delete-pending-row':
      return 'Delete the pending row';
    case 'remove-raft-entry':
      return 'Remove any leftover raft entry';
    case 'healing-back':
      return 'Restore automatic healing (after verification)';
    default:
      return formatUnknownCode(call satisfies never);
  }
}
