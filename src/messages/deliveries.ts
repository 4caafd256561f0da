/**
 * Reasons for a failed card delivery that originate in Lockstep rather than in the chat platform. The reason is stored
 * with the card and shown to users who ask for that card.
 */
export type UndeliveredReason = 'no-parent' | 'outdated' | 'fault' | 'nothing-to-say';

const UNDELIVERED_MESSAGES: Readonly<Record<UndeliveredReason, string>> = {
  'no-parent': 'the parent card no longer exists',
  outdated: 'the card was out of date before it could be posted',
  fault: 'an internal error occurred in Lockstep',
  'nothing-to-say': 'the card no longer has any content to post',
};

export function formatUndeliveredReason(reason: UndeliveredReason): string {
  return UNDELIVERED_MESSAGES[reason];
}
