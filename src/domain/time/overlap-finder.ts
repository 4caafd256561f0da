/** Finds the items that overlap a period, without looking at those that had ended long before or began after it. */

/** Epoch ms, inclusive at both ends. */
interface Period {
  readonly from: number;
  readonly to: number;
}

/** The finder returns the items in their original order. */
export function createOverlapFinder<Item>(
  items: readonly Item[],
  getPeriod: (item: Item) => Period,
): (period: Period) => readonly Item[] {
  const sorted = items.map((item, index) => ({ item, index, ...getPeriod(item) })).toSorted((a, b) => a.from - b.from);
  let latest = -Infinity;
  const latestEnds = sorted.map(({ to }) => (latest = Math.max(latest, to)));
  const starts = sorted.map(({ from }) => from);
  return ({ from, to }) => {
    const first = findFirstIndex(latestEnds, (end) => end >= from);
    const last = findFirstIndex(starts, (start) => start > to);
    const overlapping = sorted.slice(first, last).filter((each) => each.to >= from);
    return overlapping.toSorted((a, b) => a.index - b.index).map(({ item }) => item);
  };
}

/** Searches ascending times by bisection. Returns their number if none is late enough. */
function findFirstIndex(times: readonly number[], isLateEnough: (time: number) => boolean): number {
  let [low, high] = [0, times.length];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (isLateEnough(times[middle] ?? Infinity)) high = middle;
    else low = middle + 1;
  }
  return low;
}
