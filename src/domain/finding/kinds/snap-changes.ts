/** The kinds of findings about snapd's changes that are in progress or have failed. */
import type { KindTable } from '../kind-definition.ts';
import { RISK } from '../problem-traits.ts';
import type { NoParams } from '../shared-params.ts';

export interface SnapChangesParams {
  'refresh-in-progress':
    | {
        /** snapd has stopped LXD for a snap change. `change` is the snapd change id. */
        readonly of: 'halted';
        readonly change: string;
        readonly forMs: number | null;
        /** The snapd change's start time as snapd prints it, used if `forMs` is unknown. Untrusted member output. */
        readonly since: string | null;
      }
    | { readonly of: 'stuck'; readonly change: string; readonly forMs: number }
    | { readonly of: 'moving'; readonly isUndoing: boolean };
  'refresh-blocked-by-lxd': NoParams;
  'refresh-failed': { readonly change: string; readonly agoMs: number | null };
}

export const SNAP_CHANGES_KINDS: KindTable<SnapChangesParams> = {
  'refresh-in-progress': {
    check: 'snap',
    role: 'advisory',
    startHazard: { on: 'any', refusal: 'refresh-in-progress' },
    refusal: 'refresh-in-progress',
    blocksVersionChange: true,
    watch: 'never',
    rolling: true,
    problem: RISK,
  },
  'refresh-blocked-by-lxd': {
    check: null,
    role: 'advisory',
    startHazard: null,
    rolling: true,
    problem: { ...RISK, repairedBy: 'version-change' },
  },
  'refresh-failed': { check: 'snap', role: 'advisory', startHazard: null, problem: RISK },
};
