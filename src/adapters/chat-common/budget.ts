/**
 * The budget of one message, whatever a platform counts: the largest part is made shorter until all of them fit, what is fenced before
 * words; then parts are dropped from the end. The last one (what to type next) never is. Pure.
 */

/** A part on its way to a size. */
export interface Work<P> {
  part: P;
  /** Lines that fell off it. */
  lost: number;
  /** Words were cut. */
  cutText: boolean;
}

export interface Scale<P> {
  sizeOf(part: P): number;
  /** What stands between two parts. */
  readonly gap: number;
  isShrinkable(part: P, isLast: boolean): boolean;
  /** To that size, or as near as it can be. */
  shrink(work: Work<P>, size: number): void;
}

export interface Limits {
  readonly size: number;
  readonly parts: number;
}

/** Returns how many parts were dropped. */
export function fit<P extends { readonly kind: string }>(works: Work<P>[], limits: Limits, scale: Scale<P>): number {
  const excess = (): number => {
    let size = -limits.size;
    for (const { part } of works) size += scale.sizeOf(part) + scale.gap;
    return size;
  };
  for (let over = excess(); over > 0; over = excess()) {
    const largest = largestOf(works, scale);
    if (largest === null) break;
    const before = scale.sizeOf(largest.part);
    scale.shrink(largest, before - over);
    // A cut of whole lines may not come out smaller.
    if (scale.sizeOf(largest.part) >= before) break;
  }
  let dropped = 0;
  while (works.length > 1 && (excess() > 0 || works.length > limits.parts)) {
    works.splice(-2, 1);
    dropped += 1;
  }
  return dropped;
}

function largestOf<P extends { readonly kind: string }>(works: readonly Work<P>[], scale: Scale<P>): Work<P> | null {
  const able = works.filter(({ part }, at) => scale.isShrinkable(part, at === works.length - 1));
  const fenced = able.filter(({ part }) => part.kind === 'fenced');
  const [first, ...others] = fenced.length > 0 ? fenced : able;
  if (first === undefined) return null;
  let largest = first;
  for (const work of others) if (scale.sizeOf(work.part) > scale.sizeOf(largest.part)) largest = work;
  return largest;
}
