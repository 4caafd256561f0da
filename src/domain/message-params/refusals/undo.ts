/** Reasons against undoing a run. */
import type { MemberName } from '../../common/ids.ts';
import type { Plain } from './about.ts';

export interface UndoRefusals {
  'no-run-named': Plain;
  'given-up': { readonly member: MemberName };
  'undone-already': Plain;
  'rows-above-undo': Plain;
}
