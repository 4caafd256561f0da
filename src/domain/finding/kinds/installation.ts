/** The kinds of findings about how LXD or Incus is installed on a host. */
import type { MemberName } from '../../common/ids.ts';
import type { PackagingId } from '../../observation/observation.ts';
import type { KindTable } from '../kind-definition.ts';
import { FAULT, RISK } from '../problem-traits.ts';
import type { NoParams } from '../shared-params.ts';

export interface InstallationParams {
  /** `isListed`: the cluster still has these members in its nodes table. */
  'lxd-missing': { readonly isListed: boolean };
  'not-a-snap': NoParams;
  'packaging-differs': {
    readonly found: readonly { readonly member: MemberName; readonly has: readonly PackagingId[] }[];
  };
  'shutdown-unit-inactive': NoParams;
}

export const INSTALLATION_KINDS: KindTable<InstallationParams> = {
  'lxd-missing': {
    check: 'snap',
    role: 'root-cause',
    startHazard: null,
    refusal: 'lxd-missing',
    blocksVersionChange: true,
    recoverable: false,
    problem: FAULT,
  },
  'not-a-snap': {
    check: 'snap',
    role: 'trouble',
    startHazard: null,
    refusal: 'not-a-snap',
    blocksVersionChange: true,
    recoverable: false,
    problem: FAULT,
  },
  'packaging-differs': {
    check: 'snap',
    role: 'trouble',
    startHazard: null,
    refusal: 'not-a-snap',
    blocksVersionChange: true,
    recoverable: false,
    problem: FAULT,
  },
  'shutdown-unit-inactive': { check: null, role: 'advisory', startHazard: null, problem: RISK },
};
