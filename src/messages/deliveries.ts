/** Why a card did not reach its chat, where the chat itself said nothing. It is kept with the card, and told to who looks for it. */
export type UndeliveredReason = 'no-parent' | 'outdated' | 'fault' | 'nothing-to-say';

const UNDELIVERED_MESSAGES: Readonly<Record<UndeliveredReason, string>> = {
  'no-parent': 'the card that it belongs under is gone',
  outdated: 'what it says was over long before it could be posted',
  fault: 'an error of our own',
  'nothing-to-say': 'nothing to say any more',
};

export function formatUndeliveredReason(reason: UndeliveredReason): string {
  return UNDELIVERED_MESSAGES[reason];
}
