/** Message params of the operations `hold` and `unhold`. */
import type { MemberName } from '../../common/ids.ts';

type Members = readonly MemberName[];

export interface HoldTypes {
  readonly options: object;
  readonly details: {
    /** The members that the plan changes. */
    readonly changed: Members;
    /** The members that already have the requested setting. */
    readonly unchanged: Members;
    /** The MicroCloud snaps whose hold the plan changes too. */
    readonly companions?: readonly string[];
  };
}

export interface HoldRefusals {
  'hold-unread': { readonly members: Members };
  'hold-as-requested': { readonly isHeld: boolean };
  /** Refreshes of all snaps are held, which `unhold` does not change. */
  'hold-system-wide': { readonly members: Members };
  'hold-differs': { readonly member: MemberName; readonly isHeld: boolean };
}
