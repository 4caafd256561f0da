/** What many reasons are about, and nothing more. */
import type { MemberName } from '../../common/ids.ts';

export interface About {
  readonly members: readonly MemberName[];
}

export interface Plain {
  readonly members?: never;
}
