/**
 * The names of the operations, which are also their commands. They are public and stored with each run. The rules are in
 * `procedures`.
 */
import { STRATEGIES, type Strategy } from './strategy-names.ts';

export const OPERATIONS = [
  // Routine maintenance
  'restart',
  'hold',
  'unhold',
  'evacuate',
  'restore',
  'reboot',
  'update-hosts',
  // Disaster recovery
  'resync',
  'renew-certificate',
  'remove',
  'recover-quorum',
] as const;

export type Operation = (typeof OPERATIONS)[number];

/** What a run does. Stored data, the JSON output and the metrics have it in the field `strategy`. */
export type RunType = Strategy | Operation;

export const RUN_TYPES = [...STRATEGIES, ...OPERATIONS] as const;

/** Whether this version knows the operation. A stored run may have one from a newer Lockstep. */
export function isOperation(name: string): name is Operation {
  return OPERATIONS.some((operation) => operation === name);
}

const DECLARES_DEAD: Readonly<Record<Operation, boolean>> = {
  restart: false,
  hold: false,
  unhold: false,
  evacuate: false,
  restore: false,
  reboot: false,
  'update-hosts': false,
  resync: false,
  'renew-certificate': false,
  remove: true,
  'recover-quorum': true,
};

/** Whether runs of this type give members up as dead, which cannot be undone. */
export function declaresDead(type: string): boolean {
  return isOperation(type) && DECLARES_DEAD[type];
}

/** Whether runs of this type go through the hosts one at a time, and may reboot them. */
export function isHostMaintenance(type: string | undefined): boolean {
  return type === 'reboot' || type === 'update-hosts';
}

export const STAGING_TYPES = ['upgrade', 'update-hosts'] as const;
/** The run types whose request downloads files to the members before it is planned. */
export type StagingType = (typeof STAGING_TYPES)[number];
