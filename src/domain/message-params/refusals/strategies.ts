/** Reasons why a strategy does not apply to the cluster's current state. */
import type { MemberName } from '../../common/ids.ts';
import type { WithMembers, WithoutMembers } from './about.ts';

export interface StrategyRefusals {
  'target-not-taken': WithoutMembers;
  'nobody-serves': WithoutMembers;
  'live-unread': WithMembers;
  'no-row-wrong': WithoutMembers;
  'row-schemas-differ': WithMembers;
  'nothing-to-patch': WithMembers;
  'nothing-to-repair': { readonly stopped: readonly MemberName[] };
  'live-instead': WithMembers;
  'has-fix': WithoutMembers;
  'nobody-loops': { readonly waiting: readonly MemberName[] };
  'one-file-not-enough': WithMembers;
  'stop-ends-lxcfs': WithMembers;
  'instances-uncounted': WithoutMembers;
  'confirm-stop': WithMembers & { readonly instances: number };
}
