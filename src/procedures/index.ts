/** The registry of all procedures, with their rules and their text. */
import type { UnmetCondition, VerificationInput } from '../domain/verification/index.ts';
import { checkPlacement } from '../domain/verification/placement.ts';
import { renewCertificate } from './renew-certificate/rules.ts';
import { evacuate, restore } from './evacuate/rules.ts';
import { hold, unhold } from './hold/rules.ts';
import { reboot } from './reboot/rules.ts';
import { remove } from './remove/rules.ts';
import { recoverQuorum } from './recover-quorum/rules.ts';
import type { ProcedureRules, ProcedureMessages } from './procedure.ts';
import { restart } from './restart/rules.ts';
import { resync } from './resync/rules.ts';
import { CERTIFICATE_MESSAGES, getCertificateReasons, CERTIFICATE_REFUSALS } from './renew-certificate/messages.ts';
import { EVACUATE_MESSAGES, RESTORE_MESSAGES } from './evacuate/messages.ts';
import { HOLD_MESSAGES, UNHOLD_MESSAGES, HOLD_REFUSALS } from './hold/messages.ts';
import { REMOVE_MESSAGES, getRemovalReasons, REMOVAL_REFUSALS } from './remove/messages.ts';
import { RESTART_MESSAGES, RESTART_REFUSALS } from './restart/messages.ts';
import { REBOOT_MESSAGES } from './reboot/messages.ts';
import {
  RECOVER_QUORUM_MESSAGES,
  getRecoverQuorumReasons,
  RECOVER_QUORUM_REFUSALS,
} from './recover-quorum/messages.ts';
import { RESYNC_MESSAGES, RESYNC_REFUSALS } from './resync/messages.ts';
import { EVACUATION_REFUSALS, NEWER_OPERATION_MESSAGES } from './shared/messages.ts';
import {
  RECOVERY_MESSAGES,
  STRATEGY_MESSAGES,
  DEAD_ROW_REFUSALS,
  ROLLBACK_REFUSALS,
  STRATEGY_REFUSALS,
} from './recover/messages.ts';
import { RECOVERY_RULES } from './recover/rules.ts';
import type { Recovery } from '../domain/common/strategy-names.ts';
import type { RunType } from '../domain/common/operation-names.ts';
import { UPGRADE_MESSAGES, UPGRADE_REFUSALS } from './upgrade/messages.ts';
import { readProcedure } from '../domain/plan/plan.ts';
import { UPDATE_HOSTS_MESSAGES, UPDATE_HOSTS_REFUSALS } from './update-hosts/messages.ts';
import { updateHosts } from './update-hosts/rules.ts';
import { upgrade } from './upgrade/rules.ts';
import { guardStops } from './shared/plan-stops.ts';
import type { PlannerContext } from './shared/planner-context.ts';
import type { ProcedureRequest } from '../domain/plan/operations/requests.ts';
import type { Reason } from './shared/reasons.ts';
import type { Packaging } from '../domain/observation/packaging.ts';

interface Procedure<N extends RunType> {
  readonly rules: ProcedureRules<N>;
  readonly messages: ProcedureMessages<N>;
}

const PROCEDURES: { readonly [N in RunType]: Procedure<N> } = {
  'sql-live': buildRecovery('sql-live'),
  'patch-in-place': buildRecovery('patch-in-place'),
  'stop-patch-start': buildRecovery('stop-patch-start'),
  'align-revision': buildRecovery('align-revision'),
  'planned-downgrade': buildRecovery('planned-downgrade'),
  rollback: buildRecovery('rollback'),
  'unblock-dead-row': buildRecovery('unblock-dead-row'),
  upgrade: { rules: upgrade, messages: UPGRADE_MESSAGES },
  restart: { rules: restart, messages: RESTART_MESSAGES },
  hold: { rules: hold, messages: HOLD_MESSAGES },
  unhold: { rules: unhold, messages: UNHOLD_MESSAGES },
  evacuate: { rules: evacuate, messages: EVACUATE_MESSAGES },
  restore: { rules: restore, messages: RESTORE_MESSAGES },
  reboot: { rules: reboot, messages: REBOOT_MESSAGES },
  'update-hosts': { rules: updateHosts, messages: UPDATE_HOSTS_MESSAGES },
  resync: { rules: resync, messages: RESYNC_MESSAGES },
  'renew-certificate': { rules: renewCertificate, messages: CERTIFICATE_MESSAGES },
  remove: { rules: remove, messages: REMOVE_MESSAGES },
  'recover-quorum': { rules: recoverQuorum, messages: RECOVER_QUORUM_MESSAGES },
};

export const PROCEDURE_REFUSALS = {
  ...STRATEGY_REFUSALS,
  ...DEAD_ROW_REFUSALS,
  ...ROLLBACK_REFUSALS,
  ...UPGRADE_REFUSALS,
  ...RESTART_REFUSALS,
  ...HOLD_REFUSALS,
  ...EVACUATION_REFUSALS,
  ...UPDATE_HOSTS_REFUSALS,
  ...RESYNC_REFUSALS,
  ...CERTIFICATE_REFUSALS,
  ...REMOVAL_REFUSALS,
  ...RECOVER_QUORUM_REFUSALS,
};

/** Explains the values of `reason=` that only one procedure's steps print. */
export function getProcedureReasons(pkg: Packaging): Readonly<Record<string, string>> {
  return {
    ...getCertificateReasons(pkg),
    ...getRecoverQuorumReasons(pkg),
    ...getRemovalReasons(pkg),
  };
}

function buildRecovery<N extends Recovery>(name: N): Procedure<N> {
  return { rules: RECOVERY_RULES[name], messages: { ...RECOVERY_MESSAGES, ...STRATEGY_MESSAGES[name] } };
}

export function getRules<N extends RunType>({ name }: { readonly name: N }): ProcedureRules<N> {
  return PROCEDURES[name].rules;
}

/** Every plan passes here, when it is requested and again when its run starts. */
export function findBlockers<N extends RunType>(
  context: PlannerContext,
  request: ProcedureRequest<N>,
): readonly Reason[] {
  // Every other guard would judge facts that were read from the wrong paths.
  const unknown = context.input.diagnosis.findings.find(({ kind }) => kind === 'not-a-snap');
  if (unknown !== undefined) return [{ code: 'not-a-snap', says: { of: 'not-the-snap', members: unknown.members } }];
  const rules = getRules(request);
  const trait = rules.requires?.(request).find((one) => !context.pkg[one]);
  if (trait !== undefined) return [{ code: 'not-a-snap', says: { of: 'packaging-lacks', trait } }];
  const blockers = rules.findBlockers(context, request);
  return blockers.length > 0 ? blockers : guardStops(context, rules.stages(context, request), rules.declaresOutage);
}

/** A run from a newer Lockstep must still be readable. Only an operation has details. */
export function getMessages<N extends RunType>({
  name,
  details = null,
}: {
  readonly name: N;
  readonly details?: unknown;
}): ProcedureMessages<N> {
  if (Object.hasOwn(PROCEDURES, name)) return PROCEDURES[name].messages;
  return details === null ? RECOVERY_MESSAGES : NEWER_OPERATION_MESSAGES;
}

/** Returns the unmet conditions of a plan's final state. */
export function listUnmetConditions(input: VerificationInput): readonly UnmetCondition[] {
  const procedure = readProcedure(input.plan);
  return [...checkPlacement(input), ...getRules(procedure).verify(input, procedure)];
}
