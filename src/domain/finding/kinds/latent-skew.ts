/** The kinds of findings about a running daemon that would have another version after a restart. */
import type { MemberName } from '../../common/ids.ts';
import type { KindTable } from '../kind-definition.ts';
import { VERSION_FAULT } from '../problem-traits.ts';

export interface LatentSkewParams {
  'latent-skew': {
    readonly counts: readonly { readonly member: MemberName; readonly runs: number; readonly recorded: number }[];
    /** Whether any affected row of the nodes table records a lower API extension count than its member runs. */
    readonly isRowLow: boolean;
    /** Members whose start fails or waits because of the incorrect rows in the nodes table. */
    readonly held: readonly MemberName[];
  };
  'running-differs-from-installed': /** `affectsInstances`: apt has overwritten the binary that the daemon calls to start an instance. */
    | { readonly of: 'replaced'; readonly countsDiffer: boolean; readonly affectsInstances?: true }
    /** An LXD process is running outside systemd's control. */
    | { readonly of: 'orphan' }
    /** The snap's service is down, but the cluster still receives the member's heartbeats. */
    | { readonly of: 'another-package' };
}

export const LATENT_SKEW_KINDS: KindTable<LatentSkewParams> = {
  'latent-skew': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'latent-skew' },
    unhealthy: true,
    problem: VERSION_FAULT,
    suggestsRecovery: () => true,
  },
  'running-differs-from-installed': {
    check: 'versions',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'running-differs-from-installed' },
    refusal: 'running-differs-from-installed',
    rolling: true,
    problem: VERSION_FAULT,
  },
};
