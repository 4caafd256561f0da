/**
 * Fits the parts of a chat message into a platform's size limit. The largest part is shortened repeatedly, code blocks
 * before text. If that is not enough, parts are dropped from the end, except for the last part, which tells the user
 * which command to run next.
 */

/** A message part, with a record of what has been removed from it to make it fit. */
export interface FitItem<P> {
  part: P;
  /** Number of lines removed from a message part to make it fit. */
  droppedLines: number;
  /** Whether any text in a message part was truncated to make it fit. */
  isTruncated: boolean;
}

export interface PartSizer<P> {
  sizeOf(part: P): number;
  /** Size of the separator between two message parts. */
  readonly gap: number;
  isShrinkable(part: P, isLast: boolean): boolean;
  /** Shortens a message part in place to `size`, or as close to `size` as possible. */
  shrink(item: FitItem<P>, size: number): void;
}

export interface FitLimits {
  readonly size: number;
  readonly parts: number;
}

/** Shrinks and removes entries of `items` in place until they fit the limits. Returns the number of parts dropped. */
export function fitParts<P extends { readonly kind: string }>(
  items: FitItem<P>[],
  limits: FitLimits,
  sizer: PartSizer<P>,
): number {
  const excess = (): number => {
    let size = -limits.size;
    for (const { part } of items) size += sizer.sizeOf(part) + sizer.gap;
    return size;
  };
  for (let overflow = excess(); overflow > 0; overflow = excess()) {
    const largest = findLargestShrinkable(items, sizer);
    if (largest === null) break;
    const sizeBefore = sizer.sizeOf(largest.part);
    sizer.shrink(largest, sizeBefore - overflow);
    // Removing whole lines does not always reduce the size, so stop when there is no progress.
    if (sizer.sizeOf(largest.part) >= sizeBefore) break;
  }
  let dropped = 0;
  while (items.length > 1 && (excess() > 0 || items.length > limits.parts)) {
    items.splice(-2, 1);
    dropped += 1;
  }
  return dropped;
}

function findLargestShrinkable<P extends { readonly kind: string }>(
  items: readonly FitItem<P>[],
  sizer: PartSizer<P>,
): FitItem<P> | null {
  const shrinkable = items.filter(({ part }, at) => sizer.isShrinkable(part, at === items.length - 1));
  const fenced = shrinkable.filter(({ part }) => part.kind === 'fenced');
  const [first, ...others] = fenced.length > 0 ? fenced : shrinkable;
  if (first === undefined) return null;
  let largest = first;
  for (const item of others) if (sizer.sizeOf(item.part) > sizer.sizeOf(largest.part)) largest = item;
  return largest;
}
