/** Formats names that come from a member. */
import { quoteOutput } from '../../text/grammar.ts';

/** Quotes a name or an address from a member unless it is one plain word, so that it cannot pass for our own text. */
export function formatReported(text: string): string {
  return /^[\w.:[\]-]{1,63}$/.test(text) ? text : quoteOutput(text);
}
