/** Reasons for which a strategy is no choice now. */
import type { MemberName } from '../../common/ids.ts';
import type { About, Plain } from './about.ts';

export interface StrategyRefusals {
  'target-not-taken': Plain;
  'nobody-serves': Plain;
  'live-unread': About;
  'no-row-wrong': Plain;
  'row-schemas-differ': About;
  'nothing-to-patch': About;
  'nothing-to-repair': { readonly stopped: readonly MemberName[] };
  'live-instead': About;
  'has-fix': Plain;
  'nobody-loops': { readonly waiting: readonly MemberName[] };
  'one-file-not-enough': About;
  'stop-ends-lxcfs': About;
  'instances-uncounted': Plain;
  'confirm-stop': About & { readonly instances: number };
}
