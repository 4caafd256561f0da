/**
 * What a user requests of an operation, and what its plan stores for the card and the verification. Both are covered by
 * the plan's digest and stay in the database, so fields may only be added.
 */
import type { MemberName } from '../../common/ids.ts';
import type { Operation, RunType } from '../../common/operation-names.ts';
import type { CertificateTypes, CertificateRefusals } from './certificate.ts';
import type { EvacuateTypes, RebootTypes, RestoreTypes, EvacuationRefusals } from './evacuation.ts';
import type { HoldTypes, HoldRefusals } from './hold.ts';
import type { HostUpdateRefusals, UpdateHostsTypes } from './host-updates.ts';
import type { RemoveTypes, RemovalRefusals } from './removal.ts';
import type { RecoverQuorumTypes, RecoverQuorumRefusals } from './recover-quorum.ts';
import type { RestartTypes, RestartRefusals } from './restart.ts';
import type { ResyncTypes, ResyncRefusals } from './resync.ts';
import { type Strategy, isRecovery } from '../../common/strategy-names.ts';

/**
 * For each operation, `options` are the options of its command, and `details` is what the planner worked out. A
 * strategy has neither, because its plan has fields for them.
 */
interface ProcedureTypes extends Record<Strategy, { readonly options: object; readonly details: null }> {
  restart: RestartTypes;
  hold: HoldTypes;
  unhold: HoldTypes;
  remove: RemoveTypes;
  evacuate: EvacuateTypes;
  restore: RestoreTypes;
  reboot: RebootTypes;
  'update-hosts': UpdateHostsTypes;
  resync: ResyncTypes;
  'renew-certificate': CertificateTypes;
  'recover-quorum': RecoverQuorumTypes;
}

export type OperationRefusals = RemovalRefusals &
  EvacuationRefusals &
  CertificateRefusals &
  HoldRefusals &
  HostUpdateRefusals &
  RestartRefusals &
  ResyncRefusals &
  RecoverQuorumRefusals;

/** The options of a command as typed: `true` for a flag. An omitted option is absent. */
type CommandOptions = { readonly [name: string]: string | true };

export interface ProcedureRequest<N extends RunType = RunType> {
  readonly name: N;
  /** The members that the user named. Empty if the operation selects them. */
  readonly members: readonly MemberName[];
  readonly options: ProcedureTypes[N]['options'] & CommandOptions;
}

export interface PlannedProcedure<N extends RunType = RunType> extends ProcedureRequest<N> {
  readonly details: ProcedureTypes[N]['details'];
  /** Unreachable members that the run neither locks nor changes. Absent if there are none. */
  readonly skipped?: readonly MemberName[];
}

export type OperationRequest<N extends Operation = Operation> = ProcedureRequest<N>;
export type PlannedOperation<N extends Operation = Operation> = PlannedProcedure<N>;

export function buildRequest<N extends RunType>(name: N, members: readonly MemberName[] = []): ProcedureRequest<N> {
  return { name, members, options: {} };
}

/** Formats the command that requests the procedure, as typed after `/lxd`. */
export function formatRequestCommand(cluster: string, { name, members, options }: ProcedureRequest): string {
  if (isRecovery(name)) return `recover ${cluster} --strategy ${name}`;
  const flags = Object.entries(options).map(([key, value]) => (value === true ? `--${key}` : `--${key} ${value}`));
  return [name, cluster, ...members, ...flags].join(' ');
}
