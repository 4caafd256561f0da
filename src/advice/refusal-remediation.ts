/**
 * Selects the next step of a refusal. If the state of the cluster is the reason, it is the first step of the remediation
 * list that `status` shows. Only a problem with the request itself has a next step of its own.
 */
import { buildNextCommand } from '../domain/remediation/next-command.ts';
import {
  type RefusalAdvice,
  type Advice,
  findNextStep,
  findRequest,
  findRequiredStep,
} from '../domain/remediation/remediation-step.ts';
import type { RefusalCode } from '../domain/finding/refusal-codes.ts';
import type { OperationRequest } from '../domain/plan/operations/requests.ts';
import type { ClusterAccess } from '../domain/policy/member-access.ts';
import type { Suggestion } from '../procedures/procedure.ts';
import type { PlannerContext } from '../procedures/shared/planner-context.ts';
import type { Reason } from '../procedures/shared/reasons.ts';
import { diagnose } from './triage.ts';
import { adaptAdvice, toManualStep } from './adapt-advice.ts';
import { type RefusalDetails, draftGuardStep } from './shared/guard-steps.ts';
import { getStepCommand } from './shared/step-drafts.ts';

/** Refusals that a different request or target avoids. No finding reports them, so the list has no step for them. */
const ABOUT_THE_REQUEST: ReadonlySet<RefusalCode> = new Set([
  'confirm-stop',
  'not-staged',
  'base-missing',
  'snapd-too-old',
  'local-buckets',
  'zfs-unsupported',
]);

const ABOUT_THE_TARGET: ReadonlySet<Reason['says']['of']> = new Set([
  'build-already',
  'staged-differs',
  'target-schema-older',
  'target-local-schema-older',
  'target-track-unknown',
  'track-no-lts',
]);

/** `refused` is the operation that was requested, which the advice must not offer again. */
export function selectRefusalAdvice(
  context: PlannerContext,
  cluster: ClusterAccess,
  details: RefusalDetails,
  refused: OperationRequest | null = null,
): RefusalAdvice {
  const guard = draftGuardStep(context, details);
  // Without a problem to name, the guards fall back to a plain `recover`, which is no answer to a refused operation.
  const isFallback = guard === null || (refused !== null && guard.action === 'recover');
  const fallback: Suggestion =
    guard === null && refused !== null
      ? { hint: 'fix', command: { ...refused, cluster: cluster.name } }
      : { hint: 'none', command: buildNextCommand('status', cluster.name) };
  const own = isFallback ? toAdvice(fallback) : { ...guard, lockstep: getStepCommand(context, guard) };
  const isAboutRequest = details.reasons.every(
    ({ code, says }) => ABOUT_THE_REQUEST.has(code) || ABOUT_THE_TARGET.has(says.of),
  );
  if (isAboutRequest && guard?.blockedBy === undefined) return { next: own };
  const { observation, releases } = context.input;
  const diagnosis = diagnose(observation, releases);
  const { remediation } = adaptAdvice({ cluster, observation, releases, diagnosis }, null);
  const cause = diagnosis.findings.find(({ kind }) => kind === guard?.blockedBy?.[0]?.kind);
  const first = findRequiredStep(remediation) ?? (cause && findNextStep(remediation, cause));
  // If the step is the recommended recovery, the guards' step is the same one and also names its strategy.
  if (!first || (first.action === 'recover' && details.possible !== null)) return { next: own, remediation };
  const request = findRequest(first);
  if (refused === null || request?.name !== refused.name || request.members.join() !== refused.members.join()) {
    return { next: first, remediation };
  }
  // The refusal knows more than a status probe, so the same repair by hand is no safer.
  const fix = first.lockstep.role === 'last-resort' ? first : { ...own, text: HINTS.fix, commands: [] };
  return { next: toManualStep(context, fix), remediation };
}

const HINTS: Readonly<Record<Suggestion['hint'], string>> = {
  none: '',
  nothing: 'Nothing to do. To confirm, run',
  'no-member': 'No member was removed. To check the cluster, run',
  missing: 'See which data is missing',
  wait: 'Wait a minute',
  fence: 'If the member is lost for good, power its host off or fence it',
  fix: 'Resolve the reason above',
  'stop-in-place': 'To stop the instances in place instead of moving them, run',
  'package-names': 'Correct the name. To list the pending updates, run',
  'left-out': 'Remove what keeps those packages back, or update them separately. To check afterward, run',
  'keep-held': 'Keep the update that has failed on a host held until a newer version is out. To see which, run',
  except: 'To install only the other updates, run',
  hold: 'To install only the other updates, hold those packages with apt-mark hold, and run',
  'by-name': 'To reboot anyway, run',
};

export function toAdvice({ hint, command }: Suggestion): Advice {
  const role = hint === 'wait' || hint === 'fence' || hint === 'fix' ? 'follows' : 'typed';
  return { text: HINTS[hint], commands: [], lockstep: { role, command } };
}
