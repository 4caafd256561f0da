/** Time units in milliseconds. */
export const SECOND_MS = 1000;
export const MINUTE_MS = 60 * SECOND_MS;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

/** The lower and upper bounds of a duration, in ms. They are equal if the exact start and end are known. */
export interface DurationRange {
  readonly least: number;
  /** Infinity if the start or the end was not observed. */
  readonly most: number;
}
