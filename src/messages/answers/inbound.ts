/** Replies sent before a command starts (access, rate limit, expired buttons), after an internal error and at a shutdown. */
import type { Problem } from '../../domain/common/problem.ts';
import { lxdCommand, richText } from '../../domain/common/rich-text.ts';
import type { Run } from '../../domain/run/run.ts';

type ProblemText = Pick<Problem, 'text' | 'next'>;

export const NO_ACTION_TITLE = 'No action taken';

export function formatAskForRoleHint(): string {
  return "Enter the command in the cluster's own channel, or ask an administrator to give you a role in clusters.yaml.";
}

export function formatInternalError(): ProblemText {
  return {
    text: 'Lockstep hit an internal error. See its log for details. The state of any work in progress is saved.',
    next: 'Type "runs" to check the current state, or "doctor" to check the setup.',
  };
}

export function formatInvalidButton(): string {
  return 'This button is no longer valid.';
}

export function formatButtonAlreadyUsed({ id, state }: Pick<Run, 'id' | 'state'>): string {
  return `This button has already been used. The state of run ${id} is "${state}".`;
}

/** Label of the button on a user's home page that opens a pending plan. */
export function formatPendingPlanLabel(cluster: string): string {
  return `View plan for ${cluster}`;
}

/** The answers to a command that a shutdown has cut short. */
export const SHUTDOWN_TEXT = {
  progress: 'Interrupted by a shutdown of Lockstep.',
  notDone: {
    text: 'Lockstep is shutting down, so your request was not carried out.',
    next: 'Enter it again after Lockstep has restarted.',
  },
  unfinished: {
    text: 'Lockstep is shutting down before it has finished your request, which may have taken effect.',
    next: richText`After Lockstep has restarted, check ${lxdCommand('timeline')} before you repeat it.`,
  },
} as const;
