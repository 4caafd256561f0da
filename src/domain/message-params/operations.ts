/**
 * What a user requests of an operation, and what its plan stores for the card and the verification. Both are covered by
 * the plan's digest and stay in the database, so fields may only be added.
 */
import type { MemberName } from '../common/ids.ts';
import type { Operation } from '../enums/operation-names.ts';
import type { CertificateTypes } from './certificate.ts';
import type { EvacuateTypes, RebootTypes, RestoreTypes } from './evacuation.ts';
import type { HoldTypes } from './hold.ts';
import type { RemoveTypes } from './removal.ts';
import type { RecoverQuorumTypes } from './recover-quorum.ts';
import type { RestartTypes } from './restart.ts';
import type { ResyncTypes } from './resync.ts';

/** For each operation, `options` are the options of its command, and `details` is what the planner worked out. */
interface OperationTypes {
  restart: RestartTypes;
  hold: HoldTypes;
  unhold: HoldTypes;
  remove: RemoveTypes;
  evacuate: EvacuateTypes;
  restore: RestoreTypes;
  reboot: RebootTypes;
  resync: ResyncTypes;
  'renew-certificate': CertificateTypes;
  'recover-quorum': RecoverQuorumTypes;
}

/** The options of a command as typed: `true` for a flag. An omitted option is absent. */
type CommandOptions = { readonly [name: string]: string | true };

export interface OperationRequest<N extends Operation = Operation> {
  readonly name: N;
  /** The members that the user named. Empty if the operation selects them. */
  readonly members: readonly MemberName[];
  readonly options: OperationTypes[N]['options'] & CommandOptions;
}

export interface PlannedOperation<N extends Operation = Operation> extends OperationRequest<N> {
  readonly details: OperationTypes[N]['details'];
  /** Unreachable members that the run neither locks nor changes. Absent if there are none. */
  readonly skipped?: readonly MemberName[];
}

/** Formats the command that requests the operation, as typed after `/lxd`. */
export function formatOperationCommand(cluster: string, { name, members, options }: OperationRequest): string {
  if (name === 'recover-quorum') return `recover ${cluster} --dead ${members.join(',')}`;
  const flags = Object.entries(options).map(([key, value]) => (value === true ? `--${key}` : `--${key} ${value}`));
  return [name, cluster, ...members, ...flags].join(' ');
}
