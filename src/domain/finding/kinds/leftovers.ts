/** The kinds of findings about files and locks that earlier work has left on a member. */
import type { ClusterName, MemberName } from '../../common/ids.ts';
import type { LockFacts } from '../../observation/observation.ts';
import type { KindTable } from '../kind-definition.ts';
import { FAULT, RISK } from '../problem-traits.ts';
import type { NoParams } from '../shared-params.ts';

export interface LeftoversParams {
  'patch-left-over': NoParams;
  'recovery-tarball': {
    /** The members on which `lxd cluster edit` was run. */
    readonly edited: readonly MemberName[];
    /** Whether LXD is stopped on all reachable members. */
    readonly isIdle: boolean;
  };
  'lxd-debug': NoParams;
  'extension-bump-env': NoParams;
  'held-elsewhere': {
    readonly cluster: ClusterName;
    readonly markers: readonly Extract<LockFacts, { readonly kind: 'held' }>[];
  };
  'marker-unreadable': NoParams;
}

export const LEFTOVERS_KINDS: KindTable<LeftoversParams> = {
  'patch-left-over': {
    check: null,
    role: 'advisory',
    startHazard: null,
    refusal: 'patch-left-over',
    blocksVersionChange: true,
    problem: { ...RISK, repairedBy: 'version-change' },
  },
  'recovery-tarball': {
    check: null,
    role: 'advisory',
    startHazard: null,
    refusal: 'recovery-tarball',
    blocksVersionChange: true,
    problem: RISK,
  },
  'lxd-debug': {
    check: 'versions',
    role: 'trouble',
    startHazard: { on: 'any', refusal: 'lxd-debug' },
    refusal: 'lxd-debug',
    blocksVersionChange: true,
    problem: FAULT,
  },
  'extension-bump-env': {
    check: 'versions',
    role: 'trouble',
    startHazard: { on: 'any', refusal: 'extension-bump-env' },
    refusal: 'extension-bump-env',
    blocksVersionChange: true,
    problem: FAULT,
  },
  'held-elsewhere': {
    check: null,
    role: 'advisory',
    startHazard: null,
    watch: 'never',
    problem: RISK,
  },
  'marker-unreadable': { check: null, role: 'advisory', startHazard: null, problem: RISK },
};
