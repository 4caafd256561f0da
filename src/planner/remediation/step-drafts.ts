/** Builders for remediation steps before they are ordered: an action, its members and its exact commands. */
import type { MemberName } from '../../domain/common/ids.ts';
import type { RemediationAction } from '../../domain/enums/remediation-actions.ts';
import type { Finding, FindingRemediation } from '../../domain/finding/finding.ts';
import { buildNextCommand } from '../../domain/finding/remediation.ts';
import type { NextCommand, RemediationStepParams, ActionParams } from '../../domain/message-params/actions.ts';
import type { Inspection, MemberCommand } from '../../domain/message-params/shell-command.ts';
import type { PlannerContext } from '../../procedures/shared/planner-context.ts';
import { listActiveChanges } from './step-needs.ts';
import { isNewChange } from '../../domain/diagnosis/snap-changes.ts';
import { buildManualUnlock } from '../../procedures/shared/guard-members.ts';
import { runOn } from '../../procedures/shared/manual-commands.ts';

export interface StepDraft extends RemediationStepParams {
  readonly isManual: boolean;
  readonly lockstep?: NextCommand;
  /** The step's instructions. If absent, they are those of the finding. */
  readonly way?: FindingRemediation;
  /** Set on a recovery that the planner refuses now: the findings whose steps come first. */
  readonly blockedBy?: readonly Finding[];
  /** The finding is a consequence of another one, so the step is listed only if there is no other. */
  readonly isSymptom?: true;
  /** The cluster works without the step. By default, that is so if the finding is informational. */
  readonly isOptional?: boolean;
  /** If another finding drafts the same step, these instructions are the more specific ones. */
  readonly isPreferred?: true;
}

/** Drafts a step that its commands complete. */
export function draftFix(
  action: RemediationAction,
  members: readonly MemberName[],
  commands: readonly MemberCommand[],
): StepDraft {
  return { action, members, commands, isManual: false };
}

/** Drafts a step that takes a person. `what` selects read-only commands that show the problem. */
export function draftManual(action: RemediationAction, members: readonly MemberName[], what?: Inspection): StepDraft {
  const commands = what === undefined ? [] : runOn(members, { of: 'inspect', what });
  return { action, members, commands, isManual: true };
}

export function draftSymptom(members: readonly MemberName[]): StepDraft {
  return { ...draftManual('investigate', members), isSymptom: true };
}

/** A step with instructions of its own. */
export interface InstructedStep extends StepDraft {
  readonly way: FindingRemediation;
}

/** Gives the step instructions that end with `status`. By default, they are its title and commands. */
export function withOwnInstructions({ input }: PlannerContext, draft: StepDraft, act?: ActionParams): InstructedStep {
  const { action, members, commands, move } = draft;
  const step = { action, members, commands, ...(move && { move }) };
  return {
    ...draft,
    way: { act: act ?? { of: 'step', step }, command: buildNextCommand('status', input.cluster.name) },
  };
}

export function buildStartCommands(context: PlannerContext, members: readonly MemberName[]): readonly MemberCommand[] {
  const isReset = context.reached.some(
    ({ member, facts }) => members.includes(member) && facts.unit?.activeState === 'failed',
  );
  return runOn(members, { of: 'start', isReset });
}

export function draftStart(context: PlannerContext, members: readonly MemberName[]): StepDraft {
  return draftFix('start-daemon', members, buildStartCommands(context, members));
}

/**
 * Builds the commands that give each member a new daemon and leave its instances running. A ready daemon is reloaded.
 * One that is not ready would defer a reload, so it is killed and systemd restarts it. A crash loop needs no command.
 */
export function buildRestartCommands(
  context: PlannerContext,
  members: readonly MemberName[],
): readonly MemberCommand[] {
  return context.reached
    .filter(({ member }) => members.includes(member))
    .flatMap(({ member, phase, facts }) => {
      if (phase === 'stopped') return buildStartCommands(context, [member]);
      if (phase === 'serving') return runOn([member], { of: 'reload' });
      return phase === 'crash-looping' || facts.process === null ? [] : runOn([member], { of: 'kill' });
    });
}

export function draftRestart(context: PlannerContext, members: readonly MemberName[]): StepDraft {
  const commands = buildRestartCommands(context, members);
  const isReload = commands.some(({ run }) => run.of === 'reload');
  return draftFix(isReload ? 'reload-daemon' : 'restart-daemon', members, commands);
}

/**
 * Drafts the end of the snapd changes in progress. An aborted change that waits for LXD to become ready goes on
 * waiting until its activation service is stopped. A change that has just begun gets time to finish.
 */
export function draftAbortChanges(context: PlannerContext, members: readonly MemberName[]): StepDraft {
  const commands = context.reached
    .filter(({ member }) => members.includes(member))
    .filter(({ facts }) => {
      const now = context.input.observation.endedAt + (facts.clockOffsetMs ?? 0);
      return listActiveChanges(facts).some((change) => !isNewChange(change, now));
    })
    .flatMap(({ member, phase, facts }) => [
      ...listActiveChanges(facts)
        .filter(({ id, status }) => /^\d+$/.test(id) && ABORTABLE.has(status))
        .flatMap(({ id }) => runOn([member], { of: 'abort-change', change: id })),
      ...(phase === 'waiting' || phase === 'crash-looping' ? runOn([member], { of: 'stop-activation' }) : []),
    ]);
  return commands.length === 0
    ? draftManual('wait-for-snapd', members, 'snap-changes')
    : draftFix('abort-snap-change', members, commands);
}

/** A change in any other status is already being undone. */
const ABORTABLE: ReadonlySet<string> = new Set(['Do', 'Doing']);

/** Returns null if no other installation has locked the cluster. */
export function draftUnlock(context: PlannerContext, members: readonly MemberName[]): InstructedStep | null {
  const act = buildManualUnlock(context);
  return act === null ? null : withOwnInstructions(context, draftManual('release-lock', members), act);
}
