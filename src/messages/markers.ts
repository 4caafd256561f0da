/** Who has the members, as their markers say it. */
import type { MarkerFacts } from '../domain/observation/observation.ts';
import { listOf } from './grammar.ts';
import { shortTime } from './cards/values.ts';

type Held = Extract<MarkerFacts, { readonly kind: 'held' }>;

/** One sentence per holder: which installation, run, who asked, until when. Every word of it was checked when it was read. */
export function holderWords(markers: readonly Held[]): string {
  const holders = new Map(markers.map((one) => [`${one.installation} ${one.run}`, one]));
  const words = [...holders.values()].map(
    ({ installation, run, by }) => `installation ${installation} for its run ${run} (asked for by ${by})`,
  );
  const until = Math.max(...markers.map((one) => one.until));
  return `${listOf(words)} until ${shortTime(until)}`;
}
