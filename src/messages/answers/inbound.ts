/** What is answered before a command begins, and where something in Lockstep went wrong. */
import type { Problem } from '../../domain/common/problem.ts';
import type { Run } from '../../domain/run/run.ts';

type ProblemText = Pick<Problem, 'text' | 'next'>;

export function formatNoViewableClusters(): string {
  return 'You may not view any of the configured clusters.';
}

export function formatAskForRoleHint(): string {
  return 'Ask for a role in clusters.yaml.';
}

export function formatInternalError(): ProblemText {
  return {
    text: 'Something in Lockstep itself went wrong; the log has the details. What was under way is on record.',
    next: 'Type "runs" to see where things stand, or "doctor".',
  };
}

/** `most` commands a minute; the next one counts after `waitS`. */
export function formatRateLimited(limit: number, waitS: number): ProblemText {
  return {
    text: `${limit} commands a minute is the most that one person gets in a chat.`,
    next: `Please wait ${waitS} s. Approving, rejecting, "abort" and "resume" always work.`,
  };
}

export function formatInvalidButton(): string {
  return 'That button does not stand for anything any more.';
}

export function formatButtonAlreadyUsed({ id, state }: Pick<Run, 'id' | 'state'>): string {
  return `That button was used already; ${id} is ${state}.`;
}

/** On a person's own page. */
export function formatPendingPlanLabel(cluster: string): string {
  return `Plan for ${cluster}`;
}

export function formatClusterStatusLabel(cluster: string): string {
  return `Look at ${cluster}`;
}
