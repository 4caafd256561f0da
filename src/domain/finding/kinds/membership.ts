/** The kinds of findings about hosts that are outside the cluster, or that form a second one. */
import type { MemberFence } from '../../cluster/fence.ts';
import type { MemberName } from '../../common/ids.ts';
import type { KindTable } from '../kind-definition.ts';
import { FAULT } from '../problem-traits.ts';
import type { BuildDifference } from '../shared-params.ts';

export interface MembershipParams {
  'not-clustered':
    | { readonly of: 'alone' }
    /** The only configured host, which no probe has found clustered. */
    | { readonly of: 'standalone' }
    /** The other configured members form a cluster, which has no row for this one. */
    | {
        readonly of: 'not-joined';
        readonly serving: readonly MemberName[];
        /** Set if its version keeps it from joining. */
        readonly differs?: BuildDifference;
        /** The last error in its log. Untrusted member output. */
        readonly said?: string;
      }
    /**
     * LXD was reinstalled on the member, and the cluster still lists it. `isIdentified`: the host has that member's
     * address or name, which rules out a mistake in the configuration.
     */
    | { readonly of: 'empty'; readonly serving: readonly MemberName[]; readonly isIdentified?: true };
  /** `failed`: the rows that have been pending for too long, and an online member. `name` is untrusted member output. */
  'member-pending': {
    readonly failed?: {
      readonly rows: readonly { readonly id: number; readonly name: string; readonly ageMs: number }[];
      readonly via: MemberName;
    };
  };
  /** `running`: the removed members whose daemon is not stopped. */
  'member-removed': {
    readonly running: readonly MemberName[];
    readonly fences?: readonly MemberFence[];
    readonly serving: readonly MemberName[];
  };
  'cluster-split': {
    /** `leader` is untrusted member output. `instances` is the number of running instances. */
    readonly groups: readonly {
      readonly members: readonly MemberName[];
      readonly leader: string | null;
      readonly instances: number;
    }[];
    /** The members that another group has removed from its nodes table. */
    readonly removed: readonly MemberName[];
    /** The members that a run has declared dead. Absent if there are none. */
    readonly dead?: readonly MemberName[];
  };
}

export const MEMBERSHIP_KINDS: KindTable<MembershipParams> = {
  'not-clustered': {
    check: 'membership',
    role: 'root-cause',
    startHazard: null,
    refusal: 'not-clustered',
    blocksVersionChange: true,
    recoverable: false,
    problem: FAULT,
  },
  'member-pending': {
    check: 'membership',
    role: 'root-cause',
    startHazard: { on: 'own', refusal: 'member-pending' },
    refusal: 'member-pending',
    blocksVersionChange: true,
    problem: { ...FAULT, repairedBy: 'removal' },
  },
  'member-removed': {
    check: 'membership',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'inventory-mismatch' },
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
    problem: FAULT,
  },
  'cluster-split': {
    check: 'quorum',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'inventory-mismatch' },
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
    watch: 'urgent',
    unhealthy: true,
    recoverable: false,
    problem: FAULT,
    // Two leaders accept conflicting writes, so nothing else is as urgent.
    precedence: 2,
    findNamedCause: () => 'membership',
  },
};
