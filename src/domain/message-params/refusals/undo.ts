/** Reasons for refusing to roll back a run. */
import type { MemberName } from '../../common/ids.ts';
import type { WithoutMembers } from './about.ts';

export interface RollbackRefusals {
  'no-run-named': WithoutMembers;
  'given-up': { readonly member: MemberName };
  'undone-already': WithoutMembers;
  'rows-above-undo': WithoutMembers;
}
