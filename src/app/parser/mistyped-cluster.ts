/** Keeps a mistyped cluster name at the start of free text from becoming the reason for a change to another cluster. */
import { editDistance } from '../../domain/common/edit-distance.ts';
import type { Problem } from '../../domain/common/problem.ts';
import { unprefixedCommand } from '../../domain/common/rich-text.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import {
  formatMistypedClusterHint,
  formatSplitCluster,
  formatUnknownCluster,
} from '../../messages/answers/parse-errors.ts';
import { appendFreeText } from './free-text.ts';
import { getTextAfterName, isLeadingLabel, matchName, stripFillerWords, trimPunctuation } from './match-name.ts';

/** Shorter names are one edit away from too many ordinary words. */
const MIN_LENGTH = 4;
const OPENING_QUOTE = /^["'\u2018\u201c\u201e]/;

interface ImpliedTarget {
  /** The cluster that the command would change. */
  readonly cluster: string;
  /** The command without its text. */
  readonly line: string;
  /** The same command with the ID or name of what it would change. */
  readonly explicitLine: string;
}

export function findMistypedCluster(
  clusters: readonly ClusterConfig[],
  freeText: string,
  implied: ImpliedTarget,
): Problem | null {
  const { text } = stripFillerWords(freeText);
  const [first = ''] = text.split(/\s/, 1);
  const names = clusters.map(({ name }) => name);
  const members = clusters.flatMap((cluster) => cluster.members.map(({ name }) => name));
  if ([...names, ...members].some((name) => matchName([name], first) !== null)) return null;

  const typed = trimPunctuation(first).toLowerCase();
  const rest = getTextAfterName(text, first.length);
  const standsApart = isLeadingLabel(text) || OPENING_QUOTE.test(rest ?? '');
  const meant = names.find((name) => name !== implied.cluster && isTypo(typed, name.toLowerCase(), { standsApart }));
  if (meant === undefined) return null;

  const corrected = appendFreeText(`${implied.line} ${meant}${rest === null ? '' : ':'}`, rest);
  return {
    code: 'unknown-cluster',
    text: formatUnknownCluster(typed, meant, names),
    next: formatMistypedClusterHint(corrected, implied.cluster, appendFreeText(implied.explicitLine, freeText)),
  };
}

/** Refuses a line whose first name could also be the start of another cluster's, as in `reject prod eu not now`. */
export function findSplitCluster(
  words: readonly string[],
  clusters: readonly string[],
  { mayBeText }: { readonly mayBeText: boolean },
): Problem | null {
  const at = words.findIndex((word) => clusters.includes(word.toLowerCase()));
  const [first, second] = at === -1 ? [] : words.slice(at);
  if (first === undefined || second === undefined || OPENING_QUOTE.test(second)) return null;
  const joined = `${first}${trimPunctuation(second)}`.toLowerCase();
  const meant = clusters.find((name) => name !== first.toLowerCase() && name.replaceAll(/[-_.]/g, '') === joined);
  if (meant === undefined) return null;
  const corrected = words.toSpliced(at, 2, meant).join(' ');
  return {
    code: 'unknown-cluster',
    text: formatSplitCluster(`${first} ${second}`, meant, first),
    next: mayBeText
      ? formatMistypedClusterHint(corrected, first, words.with(at, `${first}:`).join(' '))
      : unprefixedCommand(corrected),
  };
}

/** In a sentence, only a swapped or missing letter counts, so that `staying on 5.21` does not refer to staging. */
function isTypo(typed: string, name: string, { standsApart }: { readonly standsApart: boolean }): boolean {
  if (editDistance(typed, name) !== 1) return false;
  if (sortLetters(typed) === sortLetters(name)) return standsApart || name.length >= MIN_LENGTH;
  if (typed[0] !== name[0] || name.length < MIN_LENGTH) return false;
  return standsApart || (typed.length >= MIN_LENGTH && typed.length < name.length);
}

function sortLetters(word: string): string {
  return word.split('').toSorted().join('');
}
