/** Why somebody may not, or not now; and what approvals are worth that were given. */
import { assertNever } from '../domain/common/assert-never.ts';
import type { ChangeWindow } from '../domain/observation/cluster.ts';
import type { RefusalReason } from '../domain/plan/refusal.ts';
import type { AccessReason } from '../domain/policy/policy.ts';
import type { AccessSays, CountSays, LapsedSays } from '../domain/message-params/access.ts';
import { sentences } from './grammar.ts';

export function accessReason({ code, says, named }: AccessReason): RefusalReason {
  return { code, text: accessWords(says), ...(named === undefined ? {} : { named }) };
}

export function accessWords(says: AccessSays): string {
  switch (says.of) {
    case 'no-role':
      return sentences(
        says.role === 'viewer'
          ? `You may not view cluster ${says.cluster}.`
          : `You are not an ${says.role} of cluster ${says.cluster}.`,
        says.nobody ? 'Nobody is named for that in the configuration.' : null,
      );
    case 'not-for-glass':
      return `You are not named for break-glass approvals of cluster ${says.cluster}.`;
    case 'own':
      return sentences(
        `You asked for this run, so ${says.what === 'word' ? 'another approver has to say so' : 'somebody else has to approve it'}.`,
        says.nobody ? 'Nobody else is named for that in the configuration.' : null,
      );
    case 'console':
      return `Cluster ${says.cluster} takes no approvals from the console, where a name is only asserted. Approve in chat.`;
    case 'takes-glass':
      return `Approving ${says.what === 'take-over' ? 'a take-over' : says.what} takes break-glass, with a reason in words; it is recorded under your name.`;
    case 'window':
      return `Cluster ${says.cluster} may only be changed ${windowWords(says.window)}.`;
    default:
      return assertNever(says);
  }
}

function windowWords({ days, from, to, timezone }: ChangeWindow): string {
  return `${days.join(', ')} from ${from} to ${to} (${timezone})`;
}

export function lapsedWords(lapsed: readonly LapsedSays[]): string {
  return lapsed.map((one) => `${one.by} ${whyLapsed(one)}, so that approval does not count.`).join(' ');
}

function whyLapsed({ why, cluster }: LapsedSays): string {
  switch (why) {
    case 'same-person':
      return 'approved already, as another account';
    case 'requester':
      return 'is who asked for this run';
    case 'console':
      return 'approved on the console, which this cluster does not take';
    case 'no-approver':
      return `is no approver of cluster ${cluster} any more`;
    case 'not-for-glass':
      return `is not named for break-glass approvals of cluster ${cluster} any more`;
    case 'unconfirmed':
      return 'could not be confirmed as an approver, because the chat platform did not answer';
    default:
      return assertNever(why);
  }
}

export function countWords({ lapsed, counting, required }: CountSays): string {
  const left = `Only ${counting} of ${required} approvals count now.`;
  return sentences(lapsed.length === 0 ? null : lapsedWords(lapsed), left);
}
