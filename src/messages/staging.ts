/** Why a member did not take the snap that was to lie ready there, and what a person can do. */
import type { MemberName } from '../domain/common/ids.ts';
import type { StagingStatus } from '../domain/observation/snap-updates.ts';
import type { RefusalReason } from '../domain/plan/refusal.ts';
import { type RichText, lxdCommand, richText } from '../domain/common/rich-text.ts';

type StagingFailure = Extract<StagingStatus, { kind: 'refused' | 'no-answer' }>;

interface StagingFailureText {
  readonly code: RefusalReason['code'];
  readonly text: string;
  readonly next: RichText;
}

const RETRY_HINT = 'then ask for the upgrade again: what is there already stays for half an hour';

export function formatStagingFailure(member: MemberName, staging: StagingFailure): StagingFailureText {
  if (staging.kind === 'no-answer') {
    return {
      code: 'member-unreachable',
      text: `${member} did not answer: ${staging.text}.`,
      next: `Look at ${member}, ${RETRY_HINT}.`,
    };
  }
  const { reason, values } = staging;
  switch (reason) {
    case 'disk-low':
      return {
        code: 'disk-low',
        text: `${member} has no room below /var/lib/${values['place'] ?? 'lockstep'}${formatMissingSpace(values)}.`,
        next: `Make room on ${member}, ${RETRY_HINT}.`,
      };
    case 'change-in-progress':
      return {
        code: 'refresh-in-progress',
        text: `snapd on ${member} is at work on LXD (change ${values['change'] ?? '?'}).`,
        next: `Wait for its end on ${member}, ${RETRY_HINT}.`,
      };
    case 'no-revision':
      return {
        code: 'not-staged',
        text: `The store does not give revision ${values['revision'] ?? '?'} to ${member}.`,
        next: 'Name another one with --to.',
      };
    case 'in-use':
      return {
        code: 'not-staged',
        text: `A run holds what lies ready on ${member}.`,
        next: richText`End that run first: ${lxdCommand('runs')}`,
      };
    case 'download':
    case 'too-slow':
      return {
        code: 'not-staged',
        text: `The download on ${member} did not come to its end.`,
        next: `Look whether ${member} reaches the store: snap download lxd; ${RETRY_HINT}.`,
      };
    default:
      return {
        code: 'not-staged',
        text: `${member} could not lay the snap ready (${reason}).`,
        next: `Look at /var/lib/lockstep on ${member}, ${RETRY_HINT}.`,
      };
  }
}

const MB = 1_000_000;

function formatMissingSpace({ need, free }: Readonly<Record<string, string>>): string {
  const missing = Number(need) - Number(free);
  return missing > 0 ? `: ${Math.ceil(missing / MB)} MB more are needed` : '';
}
