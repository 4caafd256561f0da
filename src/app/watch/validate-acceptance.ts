/** Refuses a `watch accept` or `watch unaccept` whose words have ended up in the wrong argument, and names the cause. */
import type { Problem } from '../../domain/common/problem.ts';
import { type RichText, unprefixedCommand } from '../../domain/common/rich-text.ts';
import {
  formatEndChoice,
  formatSplitWarningName,
  formatTimeInReason,
  formatUnlabeledReason,
} from '../../messages/answers/watch-input.ts';
import { type ConfiguredNames, quoteIfNeeded } from '../parser/command-definition.ts';
import { findClustersOf } from '../parser/member-arguments.ts';
import type { AcceptArgs } from './accept-warning.ts';
import { parseAcceptanceEnd } from './watch-period.ts';

interface TypedAcceptance extends AcceptArgs {
  readonly act: 'accept' | 'unaccept';
  readonly cluster: string | null;
}

/** A time has at most this many words, as `until next friday 18:00` does. */
const MAX_TIME_WORDS = 4;

export function validateAcceptance(args: TypedAcceptance, names: ConfiguredNames): Problem | null {
  const { act, warning, until, reason } = args;
  const words = until?.split(/\s+/) ?? [];
  const [first = '', ...others] = words;
  if (warning !== null && findClustersOf(first, names).length > 0) {
    const corrected = { ...args, warning: `${warning}:${first}`, until: others.join(' ') };
    return { code: 'bad-argument', text: formatSplitWarningName(warning, first), next: formatLine(corrected) };
  }
  if (act !== 'accept') return null;
  if (until !== null) return reason === null && !looksLikeTime(until) ? buildReasonProblem(args, words) : null;
  // Quotes show where a reason ends.
  return reason !== null && names.line?.trimEnd().endsWith(reason) === true ? findTimeInReason(args, reason) : null;
}

function buildReasonProblem(args: TypedAcceptance, words: readonly string[]): Problem | null {
  const count =
    words.slice(0, MAX_TIME_WORDS).findLastIndex((_, at) => looksLikeTime(words.slice(0, at + 1).join(' '))) + 1;
  const reason = words.slice(count).join(' ');
  if (!/^\p{L}/u.test(reason)) return null;
  const next = formatLine({ ...args, until: words.slice(0, count).join(' '), reason });
  return { code: 'bad-argument', text: formatUnlabeledReason(reason), next };
}

function findTimeInReason(args: TypedAcceptance, reason: string): Problem | null {
  const words = reason.split(/\s+/);
  const at = words.findIndex(
    (_, index) => index > 0 && words.length - index <= MAX_TIME_WORDS && isEnd(words.slice(index).join(' ')),
  );
  if (at === -1) return null;
  const until = words.slice(at).join(' ');
  const withEnd = formatLine({ ...args, until, reason: words.slice(0, at).join(' ') });
  return {
    code: 'bad-argument',
    text: formatTimeInReason(until),
    next: formatEndChoice(withEnd, formatLine(args)),
  };
}

/** A day alone, as in `disk arrives friday`, is too common in a sentence. */
function isEnd(text: string): boolean {
  return /\d|^(?:until|till|for)\s/i.test(text) && parseAcceptanceEnd(text, 0).ok;
}

/** Whether the text is a time, or one with a fault that its own error explains better. */
function looksLikeTime(text: string): boolean {
  const end = parseAcceptanceEnd(text, 0);
  return end.ok || end.error.of !== 'unread' || end.error.error.of !== 'neither';
}

function formatLine({ act, cluster, warning, until, reason }: TypedAcceptance): RichText {
  const option = act === 'accept' ? `--reason ${reason === null ? '<reason>' : quoteIfNeeded(reason)}` : null;
  return unprefixedCommand(['watch', act, cluster, warning, until, option].filter(Boolean).join(' '));
}
