/** The kinds of findings about members that the cluster has given up. */
import type { MemberFence } from '../../cluster/fence.ts';
import type { MemberName } from '../../common/ids.ts';
import type { CheckId } from '../check-ids.ts';
import type { KindTable } from '../kind-definition.ts';
import { DAEMON_FAULT, FAULT, RISK } from '../problem-traits.ts';

export interface DeadMembersParams {
  'declared-dead': GivenUpParams;
  'stale-entry': GivenUpParams;
  'dead-member-running': {
    /** The runs that declared the members dead. */
    readonly runs: readonly string[];
    readonly instances: number;
    /** The members that only the survivors can reach. */
    readonly unreachable: readonly MemberName[];
    /** Whether LXD is stopped and has left instances running. */
    readonly isOnlyInstances: boolean;
    readonly fences?: readonly MemberFence[];
    /** The survivors that serve the dead members' database, and the request that restores their own. */
    readonly overwritten?: {
      readonly members: readonly MemberName[];
      /** The survivors that may serve it, but whose database did not respond. */
      readonly unconfirmed?: readonly MemberName[];
      readonly cluster: string;
      readonly dead: readonly MemberName[];
    };
  };
  /** The members' rewritten logs have not been used, and the members that the run left out are running again. */
  'recovery-unfinished': {
    readonly run: string;
    readonly isReachable: boolean;
    readonly running: readonly MemberName[];
  };
}

/**
 * What the host of a member that the cluster has given up shows, if LXD is not running there.
 *
 * - `silent`: it does not respond. `unreadable`: it responds, but the probe fails.
 * - `stopped`: LXD can start again by itself. `fenced`: LXD is also disabled.
 * - `uninstalled`, `reinstalled`: LXD is missing, or is no longer clustered.
 */
export type DeadHostState = 'silent' | 'unreadable' | 'stopped' | 'fenced' | 'uninstalled' | 'reinstalled';

interface GivenUpParams {
  readonly host: DeadHostState;
  /** The run that declared the members dead. Null if they were removed without Lockstep. */
  readonly run: string | null;
  /** An online member, and the snap that a host needs to join it. */
  readonly join?: { readonly via: MemberName; readonly revision: string };
}

const DEAD_HOST_CHECKS: Readonly<Record<DeadHostState, CheckId>> = {
  silent: 'ssh',
  unreadable: 'ssh',
  uninstalled: 'snap',
  stopped: 'membership',
  fenced: 'membership',
  reinstalled: 'membership',
};

export const DEAD_MEMBERS_KINDS: KindTable<DeadMembersParams> = {
  'declared-dead': {
    check: 'membership',
    role: 'advisory',
    startHazard: { on: 'own', refusal: 'inventory-mismatch' },
    refusal: 'member-unreachable',
    recoverable: false,
    problem: { ...RISK, repairedBy: 'removal' },
    findCheck: ({ host }) => DEAD_HOST_CHECKS[host],
  },
  'stale-entry': {
    check: 'membership',
    role: 'advisory',
    startHazard: null,
    recoverable: false,
    problem: RISK,
    findCheck: ({ host }) => DEAD_HOST_CHECKS[host],
  },
  'dead-member-running': {
    check: 'membership',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'inventory-mismatch' },
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
    watch: 'urgent',
    unhealthy: true,
    recoverable: false,
    problem: FAULT,
    precedence: 1,
  },
  'recovery-unfinished': {
    check: 'membership',
    role: 'root-cause',
    startHazard: { on: 'any', refusal: 'inventory-mismatch' },
    refusal: 'inventory-mismatch',
    blocksVersionChange: true,
    watch: 'urgent',
    unhealthy: true,
    recoverable: false,
    problem: DAEMON_FAULT,
    precedence: 1,
  },
};
