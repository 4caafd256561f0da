/** Where the card is of what somebody asked for or decided. */
import { assertNever } from '../../domain/common/assert-never.ts';
import type { RunId } from '../../domain/common/ids.ts';

/** `link`: the text of one. `failure`: as the platform gave it. */
export type CardLocation =
  | { readonly at: 'on-its-way' | 'channel' | 'link' }
  | { readonly at: 'stuck'; readonly failure: string };

export function formatCardLocation(location: CardLocation): string {
  switch (location.at) {
    case 'on-its-way':
      return 'Its card is on its way.';
    case 'stuck':
      return `Its channel has no card of it yet: ${location.failure}`;
    case 'channel':
      return 'Its card is in the cluster’s channel.';
    case 'link':
      return 'See its card';
    default:
      return assertNever(location);
  }
}

export function formatAwaitingApproval(run: RunId): string {
  return `${run} waits for approval.`;
}
