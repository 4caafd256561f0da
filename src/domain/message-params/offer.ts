/** What the warning of another LXD in the channel says. */
import type { MemberName } from '../common/ids.ts';
import type { Build } from './versions.ts';

/** How its numbers stand to those of the members. `unread`: to those of some member that could not be read. */
export type Direction = 'same' | 'more' | 'fewer' | 'newer-schema' | 'older-schema' | 'unread' | 'unknown';

export interface OfferSays {
  'newer-in-channel': {
    /** Null when its name is not made of what channels are made of. */
    readonly channel: string | null;
    readonly release: string | null;
    readonly revision: string;
    /** Null when nothing is known of its numbers. */
    readonly counted: {
      readonly extensions: number;
      readonly hasFix: boolean | null;
      /** The release whose numbers these are, where no member has the build to read them from. */
      readonly assumedOf: string | null;
    } | null;
    readonly direction: Direction;
    /** Whether it would raise the schema of the database, which is for good; null when that is not known. */
    readonly raisesSchema: boolean | null;
    /** Members that don't have it yet, each with what it has, and whether its refreshes are held. */
    readonly behind: readonly { readonly member: MemberName; readonly has: Build; readonly isHeld: boolean }[];
  };
}
