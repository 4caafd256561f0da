import type { MemberName } from '../common/ids.ts';
import type { InstalledBuild } from './versions.ts';

/**
 * How an available update's API extension count and schema version compare with those of the members. `unread`: a
 * member's values could not be read. `unknown`: the update's values are unknown.
 */
export type UpdateDirection = 'same' | 'more' | 'fewer' | 'newer-schema' | 'older-schema' | 'unread' | 'unknown';

export interface UpdateFindingParams {
  'newer-in-channel': {
    /** Null if the name contains characters that are not valid in a channel name. */
    readonly channel: string | null;
    readonly release: string | null;
    readonly revision: string;
    /** Null if the update's API extension count is unknown. */
    readonly counted: {
      readonly extensions: number;
      readonly hasFix: boolean | null;
      /** The release from which these values were taken, if no member has the binary to measure. */
      readonly assumedOf: string | null;
    } | null;
    readonly direction: UpdateDirection;
    /** Whether the update would upgrade the database schema, which is irreversible. Null if unknown. */
    readonly raisesSchema: boolean | null;
    /**
     * The members that do not have the update yet, each with its installed build and whether its refreshes are held.
     */
    readonly behind: readonly { readonly member: MemberName; readonly has: InstalledBuild; readonly isHeld: boolean }[];
  };
}
