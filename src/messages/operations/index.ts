/** Registry of the text of every operation. */
import { isOperation, type Operation } from '../../domain/enums/operation-names.ts';
import { CERTIFICATE_MESSAGES } from './certificate.ts';
import { EVACUATE_MESSAGES, RESTORE_MESSAGES } from './evacuation.ts';
import { HOLD_MESSAGES, UNHOLD_MESSAGES } from './hold.ts';
import { REMOVE_MESSAGES } from './removal.ts';
import { RESTART_MESSAGES } from './restart.ts';
import { REBOOT_MESSAGES } from './reboot.ts';
import { RECOVER_QUORUM_MESSAGES } from './recover-quorum.ts';
import { RESYNC_MESSAGES } from './resync.ts';
import type { OperationMessages } from './types.ts';

const OPERATION_MESSAGES: { readonly [N in Operation]: OperationMessages<N> } = {
  restart: RESTART_MESSAGES,
  hold: HOLD_MESSAGES,
  unhold: UNHOLD_MESSAGES,
  remove: REMOVE_MESSAGES,
  evacuate: EVACUATE_MESSAGES,
  restore: RESTORE_MESSAGES,
  reboot: REBOOT_MESSAGES,
  resync: RESYNC_MESSAGES,
  'renew-certificate': CERTIFICATE_MESSAGES,
  'recover-quorum': RECOVER_QUORUM_MESSAGES,
};

const UNKNOWN = 'Unknown to this Lockstep version.';

/** A run from a newer Lockstep must still be readable. */
const NEWER_OPERATION: OperationMessages<Operation> = {
  summary: 'an operation from a newer Lockstep version',
  refusalTitle: (cluster) => `Cannot change ${cluster}`,
  noun: ({ name }) => name,
  progress: ({ name }) => `running ${name}`,
  success: ({ name }) => `${name} succeeded`,
  describe: () => ({ action: UNKNOWN, downtime: UNKNOWN, instances: UNKNOWN, rollback: UNKNOWN }),
  verified: () => 'The result was verified.',
};

export function getOperationMessages<N extends Operation>({ name }: { readonly name: N }): OperationMessages<N> {
  return isOperation(name) ? OPERATION_MESSAGES[name] : NEWER_OPERATION;
}
