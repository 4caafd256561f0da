/** Message params of the operation `resync`. */
import type { MemberName } from '../../common/ids.ts';

export interface ResyncTypes {
  readonly options: object;
  readonly details: {
    /** The online members, which keep the database available. */
    readonly online: readonly MemberName[];
    /** Whether the diagnosis found the member's database files damaged. */
    readonly isDamaged: boolean;
    /** The newest raft index on the online members at planning, which the new copy has to reach. */
    readonly index: number;
  };
}

export interface ResyncRefusals {
  'resync-online': { readonly member: MemberName };
  'resync-no-majority': { readonly member: MemberName };
  'resync-other-cause': { readonly member: MemberName };
  'resync-no-source': { readonly members: readonly MemberName[] };
  /** `index` is null if the member's log could not be read. */
  'resync-copying': { readonly member: MemberName; readonly index: number | null; readonly needed: number };
}
