/**
 * Step groups are the unit in which a member grants permissions in `restricted` access mode. The member enforces them.
 * Lockstep uses this table only to refuse a plan before it is approved, and a test compares it with `lockstep-member`.
 */
import type { StepKind } from './step-kinds.ts';

export const STEP_GROUPS = ['service', 'instances', 'database', 'snap', 'packages', 'reboot', 'disaster'] as const;
export type StepGroup = (typeof STEP_GROUPS)[number];

/** The groups that amount to root access, or that interrupt instances or hosts, must be allowed explicitly. */
export const DEFAULT_GROUPS: readonly StepGroup[] = ['service', 'database'];

export const ROOT_GROUPS: readonly StepGroup[] = ['snap', 'packages', 'disaster'];

/** The choices that `init` offers. None has `disaster`, which is meant to be allowed only while it is needed. */
export const ACCESS_LEVELS: ReadonlyMap<string, readonly StepGroup[]> = new Map([
  ['watch', []],
  ['repair', DEFAULT_GROUPS],
  ['maintain', STEP_GROUPS.filter((group) => group !== 'disaster')],
]);

/**
 * `any` marks what every run needs, such as locks and backups. It is allowed as soon as one group is. A member
 * with Debian packages requires `packages` wherever this table has `snap`.
 */
export const GROUP_BY_STEP: Readonly<Record<StepKind, StepGroup | 'any'>> = {
  'back-up': 'any',
  'await-ready': 'any',
  'stop-serving': 'service',
  'stop-not-ready': 'service',
  start: 'service',
  reload: 'service',
  'restart-snapd': 'service',
  'stop-plain': 'instances',
  'set-noout': 'service',
  'unset-noout': 'service',
  'await-ceph': 'any',
  'await-ovn': 'any',
  evacuate: 'instances',
  restore: 'instances',
  'site-check': 'instances',
  reboot: 'reboot',
  'verify-updates': 'packages',
  'install-updates': 'packages',
  'tidy-updates': 'packages',
  'receive-file': 'disaster',
  'reset-database': 'disaster',
  'stage-certificate': 'disaster',
  'prepare-certificate': 'disaster',
  'update-certificate': 'disaster',
  'install-certificate': 'disaster',
  'await-certificate': 'any',
  'rewrite-raft': 'disaster',
  'publish-raft-log': 'disaster',
  'replace-raft-log': 'disaster',
  'defer-healing': 'service',
  'await-online': 'any',
  'await-peer': 'any',
  settle: 'any',
  'record-instances': 'any',
  'compare-instances': 'any',
  'write-patch': 'database',
  'await-patch-consumed': 'database',
  'remove-patch': 'database',
  'run-sql': 'database',
  'healing-off': 'database',
  'healing-back': 'database',
  'hold-refreshes': 'snap',
  'release-hold': 'snap',
  'set-hold': 'snap',
  'end-change': 'snap',
  'ask-snapd': 'snap',
  refresh: 'snap',
  'check-refreshed': 'snap',
  'check-staged': 'snap',
  'prepare-upgrade': 'snap',
  'install-staged': 'snap',
  'check-upgraded': 'snap',
  'check-resources': 'snap',
  'tidy-upgrade': 'snap',
  'dump-database': 'any',
  'rescue-instances': 'disaster',
  'remove-member': 'disaster',
  'delete-pending-row': 'disaster',
  'remove-raft-entry': 'disaster',
};
