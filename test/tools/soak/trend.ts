/**
 * Estimates growth with the Theil-Sen estimator: the median of the slopes between all pairs of samples, which is robust
 * against outliers.
 */
import { median } from '../bench/stats.ts';

export interface Sample {
  readonly day: number;
  readonly value: number;
}

/** Returns the growth per day, or 0 for fewer than two samples. */
export function growthPerDay(samples: readonly Sample[]): number {
  const slopes = samples.flatMap((one, index) =>
    samples.slice(index + 1).map((other) => (other.value - one.value) / (other.day - one.day)),
  );
  return slopes.length === 0 ? 0 : median(slopes);
}
