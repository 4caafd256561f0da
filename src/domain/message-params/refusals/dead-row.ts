/** Reasons for refusing to exclude a dead member. */
import type { MemberName } from '../../common/ids.ts';
import type { NodeRow } from '../../observation/observation.ts';
import type { WithMembers, WithoutMembers } from './about.ts';

export interface DeadRowRefusals {
  'all-answer': WithoutMembers;
  'several-silent': WithMembers;
  'host-answers': WithMembers;
  'heard-of': WithMembers;
  'remove-instead': WithMembers;
  'stopped-beside': WithMembers;
  'anything-newer': { readonly schema: number; readonly known: number };
  'schemas-differ': { readonly schema: number };
  'other-rows-odd': WithMembers;
  'not-held-back': WithMembers;
  'row-fits': { readonly member: MemberName };
  'row-not-compared': { readonly member: MemberName; readonly state: NodeRow['state'] };
}
