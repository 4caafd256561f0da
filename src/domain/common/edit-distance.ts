/** Edit distance for "did you mean" suggestions. */

/** Optimal string alignment distance: each insertion, deletion, substitution or swap of adjacent characters costs 1. */
export function editDistance(a: string, b: string): number {
  let secondPreviousRow: readonly number[] = [];
  let previousRow: readonly number[] = Array.from({ length: b.length + 1 }, (_, n) => n);
  for (let i = 1; i <= a.length; i += 1) {
    const row = [i];
    for (let j = 1; j <= b.length; j += 1) {
      const replaced = cellAt(previousRow, j - 1) + (a[i - 1] === b[j - 1] ? 0 : 1);
      const swapped = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1] ? cellAt(secondPreviousRow, j - 2) + 1 : Infinity;
      row.push(Math.min(cellAt(previousRow, j) + 1, cellAt(row, j - 1) + 1, replaced, swapped));
    }
    secondPreviousRow = previousRow;
    previousRow = row;
  }
  return cellAt(previousRow, b.length);
}

function cellAt(row: readonly number[], index: number): number {
  return row[index] ?? Infinity;
}
