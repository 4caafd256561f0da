/** Registry of the rules of every operation. */
import type { Operation } from '../enums/operation-names.ts';
import { type UnmetCondition, type VerificationInput, verifyFinalState } from '../verification/index.ts';
import { renewCertificate } from './certificate/index.ts';
import { evacuate } from './evacuate.ts';
import { hold, unhold } from './hold.ts';
import { reboot } from './reboot.ts';
import { remove } from './remove/index.ts';
import { recoverQuorum } from './recover-quorum/index.ts';
import { restore } from './restore.ts';
import type { OperationRules } from './operation.ts';
import type { OperationRequest } from '../message-params/operations.ts';
import { restart } from './restart/index.ts';
import { resync } from './resync.ts';

const OPERATION_RULES: { readonly [N in Operation]: OperationRules<N> } = {
  restart,
  hold,
  unhold,
  remove,
  evacuate,
  restore,
  reboot,
  resync,
  'renew-certificate': renewCertificate,
  'recover-quorum': recoverQuorum,
};

export function getOperationRules<N extends Operation>({ name }: { readonly name: N }): OperationRules<N> {
  return OPERATION_RULES[name];
}

/** Returns the unmet conditions of any plan's final state. */
export function listUnmetConditions(input: VerificationInput): readonly UnmetCondition[] {
  const { operation } = input.plan;
  return operation === undefined
    ? verifyFinalState(input).unmet
    : getOperationRules(operation).verify(input, operation);
}

export function needsMaintenanceFacts(request: OperationRequest | undefined): boolean {
  return request !== undefined && getOperationRules(request).needsMaintenanceFacts?.(request) === true;
}
