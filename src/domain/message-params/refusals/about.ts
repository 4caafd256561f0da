import type { MemberName } from '../../common/ids.ts';

export interface WithMembers {
  readonly members: readonly MemberName[];
}

export interface WithoutMembers {
  readonly members?: never;
}
