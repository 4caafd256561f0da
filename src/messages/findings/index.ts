/**
 * Formats the title and the cause of a finding. Findings carry only data, and are turned into text when they are
 * displayed.
 */
import type { Finding } from '../../domain/finding/finding.ts';
import type { FindingData, FindingTitleData } from '../../domain/finding/finding-kinds.ts';
import { CERTIFICATE_FINDING_MESSAGES } from './certificates.ts';
import { DAEMON_HISTORY_MESSAGES } from './daemon-history.ts';
import { RESOURCE_FINDING_MESSAGES } from './resources.ts';
import { DAEMON_FINDING_MESSAGES } from './daemon.ts';
import { DEAD_MEMBER_FINDING_MESSAGES } from './dead-members.ts';
import { HOST_FINDING_MESSAGES } from './host.ts';
import { INCOMPLETE_FINDING_MESSAGES } from './incomplete-probe.ts';
import { LEFTOVER_FINDING_MESSAGES } from './leftovers.ts';
import { PROGRAM_FINDING_MESSAGES } from './member-program.ts';
import { MEMBERSHIP_FINDING_MESSAGES } from './membership.ts';
import { SERVICE_FINDING_MESSAGES } from './services.ts';
import { UPDATE_FINDING_MESSAGES } from './update-findings.ts';
import { QUORUM_FINDING_MESSAGES } from './quorum.ts';
import { CONNECTIVITY_FINDING_MESSAGES } from './connectivity.ts';
import { SCHEMA_FINDING_MESSAGES } from './schema.ts';
import { SNAP_FINDING_MESSAGES } from './snap.ts';
import { STORAGE_FINDING_MESSAGES } from './storage.ts';
import { STALE_COUNT_FINDING_MESSAGES } from './stale-count.ts';
import { VERSION_FINDING_MESSAGES } from './mixed-versions.ts';
import { STUCK_DAEMON_MESSAGES } from './stuck-daemon.ts';
import { FAILING_RELEASE_MESSAGES } from './failing-release.ts';
import { UNFINISHED_RECOVERY_MESSAGES } from './unfinished-recovery.ts';
import { UNFINISHED_WORK_MESSAGES } from './unfinished-work.ts';
import { HEALING_MESSAGES } from './healing.ts';
import { LOCK_FILES_MESSAGES } from './lock-files.ts';
import { INVENTORY_MESSAGES } from './inventory.ts';
import { DEAD_ROW_MESSAGES } from './dead-row.ts';
import { CLUSTER_IDENTITY_MESSAGES } from './cluster-identity.ts';
import { CONTRADICTIONS_MESSAGES } from './contradictions.ts';
import { ISOLATION_MESSAGES } from './isolation.ts';
import { SLOW_DATABASE_MESSAGES } from './slow-database.ts';
import { SNAP_CHANGES_MESSAGES } from './snap-changes.ts';
import { LATENT_SKEW_MESSAGES } from './latent-skew.ts';
import type { FindingText, FindingMessages } from './types.ts';
import { INSTANCE_FINDING_MESSAGES } from './instances.ts';
import { PACKAGE_FINDING_MESSAGES } from './packages.ts';
import type { Packaging } from '../../domain/observation/packaging.ts';

const FINDING_MESSAGES: FindingMessages<FindingData['kind']> = {
  ...VERSION_FINDING_MESSAGES,
  ...STALE_COUNT_FINDING_MESSAGES,
  ...SCHEMA_FINDING_MESSAGES,
  ...QUORUM_FINDING_MESSAGES,
  ...DAEMON_FINDING_MESSAGES,
  ...DAEMON_HISTORY_MESSAGES,
  ...CONNECTIVITY_FINDING_MESSAGES,
  ...PROGRAM_FINDING_MESSAGES,
  ...MEMBERSHIP_FINDING_MESSAGES,
  ...DEAD_MEMBER_FINDING_MESSAGES,
  ...LEFTOVER_FINDING_MESSAGES,
  ...SNAP_FINDING_MESSAGES,
  ...PACKAGE_FINDING_MESSAGES,
  ...HOST_FINDING_MESSAGES,
  ...CERTIFICATE_FINDING_MESSAGES,
  ...RESOURCE_FINDING_MESSAGES,
  ...STORAGE_FINDING_MESSAGES,
  ...SERVICE_FINDING_MESSAGES,
  ...INSTANCE_FINDING_MESSAGES,
  ...INCOMPLETE_FINDING_MESSAGES,
  ...STUCK_DAEMON_MESSAGES,
  ...FAILING_RELEASE_MESSAGES,
  ...UNFINISHED_RECOVERY_MESSAGES,
  ...UNFINISHED_WORK_MESSAGES,
  ...HEALING_MESSAGES,
  ...LOCK_FILES_MESSAGES,
  ...INVENTORY_MESSAGES,
  ...DEAD_ROW_MESSAGES,
  ...CLUSTER_IDENTITY_MESSAGES,
  ...CONTRADICTIONS_MESSAGES,
  ...ISOLATION_MESSAGES,
  ...SLOW_DATABASE_MESSAGES,
  ...SNAP_CHANGES_MESSAGES,
  ...LATENT_SKEW_MESSAGES,
  ...UPDATE_FINDING_MESSAGES,
};

function formatFindingText<K extends FindingData['kind']>(data: FindingData<K>, pkg: Packaging): FindingText {
  return FINDING_MESSAGES[data.kind](data, pkg);
}

/** The finding's one-line title, without the note that the cluster is otherwise healthy. */
export function formatPlainFindingTitle(finding: FindingData, pkg: Packaging): string {
  return formatFindingText(finding, pkg).title;
}

/** The finding's title. An advisory about a healthy cluster says so, so that it does not read like an alert. */
export function formatFindingTitle(finding: FindingTitleData & Pick<Finding, 'isAccepted'>, pkg: Packaging): string {
  const title = formatPlainFindingTitle(finding, pkg);
  if (finding.isAccepted === true) return `${title} (accepted)`;
  return finding.besides === 'in-step' ? `${title} (the cluster is otherwise healthy)` : title;
}

/** Explains what happened and what each member will do on its next restart. */
export function formatFindingCause(finding: Finding, pkg: Packaging): string {
  return formatFindingText(finding, pkg).cause;
}
