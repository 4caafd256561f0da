/** What a probe learns about the services that a cluster stands on. The strings are untrusted member output. */

export type CephHealth =
  | { readonly kind: 'silent' }
  /** `checks` leaves out those that are muted in Ceph. */
  | { readonly kind: 'answered'; readonly checks: readonly CephCheck[] };

export interface CephCheck {
  readonly code: string;
  readonly isError: boolean;
  readonly message: string;
}

/** What one server of a clustered OVN database knows. */
export interface OvnQuorum {
  readonly name: 'northbound' | 'southbound';
  readonly hasLeader: boolean;
  readonly servers: number;
  /** The number of servers from which it has not heard lately. Only the leader can tell. */
  readonly silent: number;
}

/** One of MicroCloud's snaps, other than LXD. */
export interface CompanionSnap {
  readonly name: string;
  readonly version: string;
  readonly isHeld: boolean;
}

/** Each field is absent if the member does not have the service, was not asked, or gave no readable answer. */
export interface ServiceFacts {
  readonly ceph?: CephHealth;
  readonly ovn?: readonly OvnQuorum[];
  readonly companions?: readonly CompanionSnap[];
}
