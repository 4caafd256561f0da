/** How long Lockstep keeps its own records: `keep` in `clusters.yaml`. */
import { checked } from './checked.ts';
import { parseBoundedDuration } from './values.ts';
import type { Reading } from './yaml-document.ts';
import { readFields, type Field } from './yaml-fields.ts';

/** In ms; null keeps all of it. */
export interface KeepPolicy {
  readonly runsMs: number | null;
  readonly exportsMs: number | null;
}

export const KEEP_ALL: KeepPolicy = { runsMs: null, exportsMs: null };

export function readKeep(reading: Reading, field: Field | undefined): KeepPolicy {
  const fields =
    field === undefined ? null : readFields(reading, field, { required: [], optional: ['runs', 'exports'] });
  return {
    // What the watch and "status --since" look back on stays.
    runsMs: checked(reading, fields?.get('runs'), (text) =>
      parseBoundedDuration(text, { least: '30d', most: '3650d' }),
    ),
    exportsMs: checked(reading, fields?.get('exports'), (text) =>
      parseBoundedDuration(text, { least: '1d', most: '3650d' }),
    ),
  };
}
