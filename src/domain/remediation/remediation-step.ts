/** One step of a cluster's remediation list. `src/advice` builds and orders the list. */
import type { MemberName } from '../common/ids.ts';
import { declaresDead, isHostMaintenance, isOperation } from '../common/operation-names.ts';
import { type FindingKind, getFindingTraits, getProblemTraits } from '../finding/finding-kinds.ts';
import { type Finding, risksSecondCopy } from '../finding/finding.ts';
import type { ActiveRun, NextCommand } from '../plan/actions.ts';
import type { AccessProblem } from '../plan/member-access.ts';
import type { ProcedureRequest } from '../plan/operations/requests.ts';
import type { RefusalParams } from '../plan/refusal-params.ts';
import type { Need, RemediationAction } from './remediation-actions.ts';
import type { ManualStep } from './shell-command.ts';

/** The one Lockstep command of a step. `request` is the run that it would plan. */
export type StepCommand =
  /** Lockstep does the step, and the shell commands are the alternative. Only this role gets a button. */
  | { readonly role: 'performs'; readonly command: NextCommand; readonly request?: ProcedureRequest }
  /** The step is to type this command: it only shows something, or it gives up members that are already declared dead. */
  | { readonly role: 'typed'; readonly command: NextCommand; readonly request?: ProcedureRequest }
  /** It gives members up, and applies only if the step does not bring them back. */
  | {
      readonly role: 'last-resort';
      readonly command: NextCommand;
      readonly request: ProcedureRequest;
      readonly byHand?: readonly ManualStep[];
    }
  /** A person does the step, and runs this afterward. */
  | { readonly role: 'follows'; readonly command: NextCommand }
  | { readonly role: 'open-run'; readonly run: ActiveRun };

export interface Choice extends ManualStep {
  /** The run that does the same as `commands`. */
  readonly lockstep?: { readonly command: NextCommand; readonly request: ProcedureRequest };
}

/** What to do next, after a finding or a refusal. */
export interface Advice extends ManualStep {
  /** `commands`, divided into parts that each need a sentence of their own. */
  readonly byHand?: readonly ManualStep[];
  /** What to do only under the condition in its sentence. These commands are never in `commands`. */
  readonly choices?: readonly Choice[];
  readonly lockstep: StepCommand;
  /** Why the members do not allow Lockstep to do the step. */
  readonly denied?: readonly AccessProblem[];
  /** Why Lockstep would refuse the only operation that does the step. */
  readonly refused?: readonly RefusalParams[];
}

export interface NeedResult {
  readonly need: Need;
  /** The members on which the need does not hold. Empty if it is met, or if it concerns the whole cluster. */
  readonly members: readonly MemberName[];
  readonly isMet: boolean;
}

export interface RemediationStep extends Advice {
  readonly action: RemediationAction;
  readonly members: readonly MemberName[];
  /** The findings that this step resolves, starting with the one that words it. Empty if only a later step needs it. */
  readonly findings: readonly Finding[];
  readonly needs: readonly NeedResult[];
  /** Every need is met in this snapshot. Always true for the first step. */
  readonly isReady: boolean;
  /** The step follows an advisory, and the cluster works without it. */
  readonly isOptional: boolean;
  /** `commands` alone do not complete the step: a person has to decide or repair something. */
  readonly isManual: boolean;
}

/** Returns the step to do now, or null if the list is empty or has only optional steps. */
export function findRequiredStep([first]: readonly RemediationStep[]): RemediationStep | null {
  return first === undefined || first.isOptional ? null : first;
}

/** Returns the finding's own step if it is ready, and otherwise the first one, which that step or its cause waits for. */
export function findNextStep(steps: readonly RemediationStep[], finding: Finding): RemediationStep | null {
  const own = steps.find(({ findings }) => findings.includes(finding));
  return own?.isReady === true ? own : (steps[0] ?? null);
}

export function findPerformingCommand({ lockstep }: Advice): NextCommand | null {
  return lockstep.role === 'performs' ? lockstep.command : null;
}

/** Returns the command with which the step's text ends. */
export function findLastCommand(advice: Advice | null): NextCommand | null {
  return advice === null || advice.lockstep.role === 'open-run' ? null : advice.lockstep.command;
}

export function findRequest({ lockstep }: Advice): ProcedureRequest | null {
  return 'request' in lockstep ? lockstep.request : null;
}

export function listResolvedKinds({ findings }: RemediationStep): readonly FindingKind[] {
  return [...new Set(findings.map(({ kind }) => kind))];
}

export function unblocksRuns({ findings }: RemediationStep): boolean {
  return findings.some(({ kind }) => getFindingTraits(kind).blocksRuns === true);
}

export interface RefusalAdvice {
  readonly next: Advice;
  /** The remediation list that `status` shows for the same snapshot. Absent if only the request is at fault. */
  readonly remediation?: readonly RemediationStep[];
}

type StartedRun = Pick<ActiveRun, 'strategy' | 'isPaused' | 'interrupted'>;

/** Fencing a host, stopping a second copy and repairing what the run depends on come before a run that has started. */
export function cannotWaitForRun(step: RemediationStep, run: StartedRun): boolean {
  return (
    step.findings.some((finding) => finding.kind === 'dead-member-running' || risksSecondCopy(finding)) ||
    isNeededByRun(step, run)
  );
}

/** These can include a restart or a reboot by hand, which is safe only while no run is executing. */
const HOST_REPAIRS: ReadonlySet<RemediationAction> = new Set([
  'fix-access',
  'reach-host',
  'free-disk-space',
  'repair-disk',
  'fix-storage-pool',
  'fix-network',
  'sync-clocks',
  'restore-address',
  'fix-name-resolution',
]);

/** A gate can pause a run for these. */
const HOST_RISKS: ReadonlySet<Finding['kind']> = new Set(['space-low', 'reboot-unsafe', 'zfs-module-missing']);

const DAEMON_REPAIRS: ReadonlySet<RemediationAction> = new Set([
  'start-daemon',
  'resume-daemon',
  'restart-daemon',
  'enable-service',
  'fix-startup-failure',
]);

/** Whether the step repairs something that the run may be waiting for, and cannot collide with it. */
export function isNeededByRun(step: RemediationStep, run: StartedRun): boolean {
  const { action, findings, members } = step;
  // The hosts that a run declares dead must stay off and disconnected.
  if (declaresDead(run.strategy)) return false;
  if (action === 'open-cluster-port') return true;
  if (!run.isPaused) return action === 'reach-host' && findings.some((finding) => showsLostHost(finding, run));
  if (HOST_REPAIRS.has(action) || findings.some(({ kind }) => HOST_RISKS.has(kind))) return true;
  if (action === 'investigate') return findings.some(({ kind }) => getProblemTraits(kind).service !== null);
  // During a change of versions, daemons fail or wait on members that the run has not touched.
  const isOwnFault = isOperation(run.strategy) && !members.some((member) => isInterrupted(member, run));
  return DAEMON_REPAIRS.has(action) && step.isReady && isOwnFault;
}

/** A host that still answers the cluster is not lost, and its step can be a reset. */
function showsLostHost({ kind, says, members }: Finding, run: StartedRun): boolean {
  if (kind !== 'member-unreachable' || says.answering !== undefined) return false;
  return members.some((member) => !isHostMaintenance(run.strategy) || !isInterrupted(member, run));
}

function isInterrupted(member: MemberName, { interrupted = [] }: StartedRun): boolean {
  return interrupted.includes(member);
}

/** A step that says to wait has its commands only for the case that the problem lasts. */
export function hasShellCommands({ action, commands, choices }: RemediationStep): boolean {
  return action !== 'wait' && (commands.length > 0 || choices !== undefined);
}
