/**
 * What a platform refuses, as data: what becomes of the message, what to do about it, and which other way there is. The rows are each
 * platform's own, from its vendor's lists. A code that stands in none is never final: `passing`.
 */
import type { Delivery } from '../../ports/chat.ts';

export type Failure = Exclude<Delivery, { readonly kind: 'delivered' }>;

export interface Refusal<Way extends string, About> {
  /** `retry`: passes by itself. `blocked`: somebody can mend it, and `says` how. `gone`: what was meant is no more. */
  readonly kind: Failure['kind'];
  readonly says: (about: About) => string;
  /** Another way to tell the same people. */
  readonly round?: Way;
}

export type Row<Code extends string | number, Way extends string, About> = Refusal<Way, About> & {
  readonly codes: readonly Code[];
};

export function tableOf<Code extends string | number, Way extends string, About>(
  rows: readonly Row<Code, Way, About>[],
): ReadonlyMap<Code, Refusal<Way, About>> {
  return new Map(rows.flatMap(({ codes, ...refusal }) => codes.map((code) => [code, refusal] as const)));
}

const PAUSE_MS = 2_000;

export function passing(reason: string, afterMs: number = PAUSE_MS): Failure {
  return { kind: 'retry', afterMs, reason };
}
