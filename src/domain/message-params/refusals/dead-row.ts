/** Reasons against giving a member up. */
import type { MemberName } from '../../common/ids.ts';
import type { NodeRow } from '../../observation/observation.ts';
import type { About, Plain } from './about.ts';

export interface DeadRowRefusals {
  'all-answer': Plain;
  'several-silent': About;
  'host-answers': About;
  'heard-of': About;
  'remove-instead': About;
  'stopped-beside': About;
  'anything-newer': { readonly schema: number; readonly known: number };
  'schemas-differ': { readonly schema: number };
  'other-rows-odd': About;
  'not-held-back': About;
  'row-fits': { readonly member: MemberName };
  'row-not-compared': { readonly member: MemberName; readonly state: NodeRow['state'] };
}
