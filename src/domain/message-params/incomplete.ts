import type { NoParams } from './nothing.ts';

/** The parts of a probe that a diagnosis cannot do without. */
export type EssentialPart = 'snap' | 'service' | 'database';

export interface IncompleteProbeParams {
  'probe-incomplete': /** `nobody`: no member is configured. `behind`: the member fails its version check, and the other members' versions are unknown. `daemon`: the daemon's state is unclear. */
    | { readonly of: 'nobody' | 'garbled' | 'busy' | 'tables-differ' | 'behind' | 'daemon' }
    | { readonly of: 'parts'; readonly parts: readonly EssentialPart[] }
    /** The nodes table could not be read live. `hasCopy`: a dump on disk was read instead. */
    | { readonly of: 'table'; readonly hasCopy: boolean };
  'unknown-version': NoParams;
}
