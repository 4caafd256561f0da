/**
 * The steps of a plan as they are stored and approved. A step is a step type with its parameters, run on one member.
 */
import type { StepParams } from './step-kinds.ts';
import type { MemberName } from '../common/ids.ts';

/**
 * When a step may be repeated: `read` at any time, `idempotent` after a postcondition check, and `once` only if a check
 * proves that it did not take effect.
 */
export type StepEffect = 'read' | 'idempotent' | 'once';

export interface PlanStep {
  /**
   * The stage number and the step kind, such as `1-back-up` or `2-write-patch`. The pair (id, member) is unique within
   * a plan.
   */
  readonly id: string;
  readonly member: MemberName;
  readonly call: StepParams;
  readonly effect: StepEffect;
  /** Timeout for the whole step in ms. It is enforced both by `timeout` on the member and by the transport. */
  readonly timeoutMs: number;
}

/** Lists the members that get the step's call. A wait for a member's peers is that member's step, and calls each peer. */
export function listCalledMembers({ member, call }: Pick<PlanStep, 'member' | 'call'>): readonly MemberName[] {
  return (call.kind === 'await-peer' ? call.from : undefined) ?? [member];
}

/**
 * A condition that must hold on a fresh probe each time before a step of the stage is sent. The plan's procedure
 * evaluates it. It adds to the gate that every stage has which may stop an online daemon.
 */
export interface StageGate {
  /** Which of the operation's conditions to evaluate, such as `ok-to-stop`. */
  readonly check: string;
  readonly member: MemberName;
  /** How long the condition may keep failing before the run pauses, in seconds. */
  readonly waitS: number;
  /**
   * Nothing is half done before this stage, so a long run stops here if its approvals are no longer valid or the
   * maintenance window has closed.
   */
  readonly isCheckpoint?: true;
  /** The instances must be intact on the members whose daemon the run has stopped, so that a faulty stop harms only one. */
  readonly checksInstances?: true;
}

export interface PlanStage {
  /** Legacy field. New plans derive the title from their steps. */
  readonly title?: string;
  readonly steps: readonly PlanStep[];
  /**
   * Set for a stage that may run only after verification has passed. Verification then continues and checks this
   * stage's effect too.
   */
  readonly after?: 'verify';
  readonly gate?: StageGate;
  /** The stage is skipped unless a reboot is due on one of these members. See `run/skipped-stages.ts`. */
  readonly ifRebootDue?: readonly MemberName[];
}

/** A plan step as it is approved and sent. */
export interface CompiledStep {
  readonly id: string;
  readonly member: MemberName;
  /**
   * The call of the member program: `lockstep-member STEP key=value… code=HASH`. In a run that Lockstep 0.1 stored, it
   * is a shell script instead.
   */
  readonly text: string;
}

/** Separates a step's call from the hash of the code that runs it. Returns null for a script of Lockstep 0.1. */
export function splitCodeHash({ text }: CompiledStep): { readonly call: string; readonly codeHash: string } | null {
  const [, call, codeHash] = /^(lockstep-member .+) code=([0-9a-f]{64})$/.exec(text) ?? [];
  return call === undefined || codeHash === undefined ? null : { call, codeHash };
}
