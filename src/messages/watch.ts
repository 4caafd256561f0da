/** What the watch says by itself, and what is answered to whoever turns it on, off or quiet. */
import { assertNever } from '../domain/common/assert-never.ts';
import { describeDuration, spanFaultWords } from './spans.ts';
import type { Problem } from '../domain/common/problem.ts';
import type { Incident } from '../domain/incident/incident.ts';
import type { MomentFault } from '../domain/time/duration-errors.ts';
import type { Stuck, Word } from '../domain/watch/decide.ts';
import type { Trouble } from '../domain/watch/assessment.ts';
import { typedWord } from './answers/lines.ts';
import { causeOf, nextOf, titleOf } from './findings/index.ts';
import { listAll } from './grammar.ts';
import { bare, phrase } from '../domain/common/rich-text.ts';

type Said<K extends Word['kind']> = Extract<Word, { readonly kind: K }>;

/** What it is called in one line. */
export function troubleTitle({ troubles: [first], stuck }: Said<'trouble'>): string {
  if (stuck !== null) return stuckWords(stuck);
  return first === undefined ? 'Out of step' : titleOf(first.finding);
}

/** `m2 and m3 have been waiting for m1 for 14 min` */
function stuckWords({ waiting, waitingFor, forMs }: Stuck): string {
  const others = waitingFor.length === 0 ? 'the others' : listAll(waitingFor);
  const minutes = describeDuration(Math.floor(forMs / 60_000) * 60_000);
  return `${listAll(waiting)} ${waiting.length === 1 ? 'has' : 'have'} been waiting for ${others} for ${minutes}`;
}

export function troubleWords({ kind, finding }: Trouble, stuck: Stuck | null): string {
  const first = stuck === null || kind !== 'upgrade-waiting' ? '' : `${stuckWords(stuck)}. `;
  return `${first}${titleOf(finding)}. ${causeOf(finding)} ${nextOf(finding)}`;
}

/** What comes to no member by itself is an offer, and no trouble ahead. */
export function forewarningWords(cluster: string, warning: Trouble): string {
  const isOffer = warning.severity === 'info' && warning.finding.way.command?.name === 'upgrade';
  return `${cluster}${isOffer ? '' : ', before it becomes trouble'}: ${troubleWords(warning, null)}`;
}

export function overWords({ runs, title }: Incident, { badSince, goodSince }: Said<'over'>): string {
  const span = badSince === null ? '' : ` after ${describeDuration(goodSince - badSince)} out of step`;
  const meanwhile = runs.length === 0 ? '' : ` Runs meanwhile: ${runs.join(', ')}.`;
  return `Every member serves and is in step again${span}; seen twice. ${title}.${meanwhile}`;
}

export function watchedWords(cluster: string, isOn: boolean): string {
  return isOn ? `${cluster} is watched.` : `${cluster} is not watched any more.`;
}

/** `until`: that moment, as it is shown. */
export function mutedWords(cluster: string, leftMs: number, until: string): string {
  return `The watch says nothing of ${cluster} for ${describeDuration(leftMs)}, until ${until}; it goes on looking, and what it sees is on record.`;
}

export function watchNeedsClusterWords(act: string): string {
  return `watch ${act} needs the cluster that it is about.`;
}

/** Why a silence can't end then; `missing`: no end was given. */
export type UntilFault =
  | { readonly of: 'missing' | 'over' | 'too-long' }
  | { readonly of: 'unread'; readonly typed: string; readonly fault: MomentFault };

export function untilFault(cluster: string, fault: UntilFault): Pick<Problem, 'text' | 'next'> {
  return {
    text: untilFaultWords(fault),
    next: phrase`${bare(`watch mute ${cluster} 2h`)}, or 18:00 (UTC), or 2026-11-23T18:00Z`,
  };
}

function untilFaultWords(fault: UntilFault): string {
  switch (fault.of) {
    case 'missing':
      return 'watch mute needs its end.';
    case 'over':
      return 'That moment is over.';
    case 'too-long':
      return 'A silence lasts 30 days at most.';
    case 'unread':
      return `${typedWord(fault.typed)} ${spanFaultWords(fault.fault)}.`;
    default:
      return assertNever(fault);
  }
}
