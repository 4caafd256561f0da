/** What findings about unread facts say. */
import type { Nothing } from './nothing.ts';

/** Facts that the rest can't be judged without. */
export type Part = 'snap' | 'service' | 'database';

export interface IncompleteSays {
  'probe-incomplete': /** `nobody`: no member is configured. `behind`: it fails on its version, and the others' are unread. `daemon`: what it does is unclear. */
    | { readonly of: 'nobody' | 'garbled' | 'busy' | 'tables-differ' | 'behind' | 'daemon' }
    | { readonly of: 'parts'; readonly parts: readonly Part[] }
    /** The table of members, of which there may be a copy on disk. */
    | { readonly of: 'table'; readonly hasCopy: boolean };
  'unknown-version': Nothing;
}
