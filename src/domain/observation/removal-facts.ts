/** What an online member reports about another member that is to be removed. */

/** In the order in which they are shown. */
export const RECORD_KINDS = [
  'instance',
  'volume',
  'bucket',
  'image',
  'forward',
  'load-balancer',
  'instance-snapshot',
  'instance-backup',
  'volume-snapshot',
  'volume-backup',
] as const;
export type RecordKind = (typeof RECORD_KINDS)[number];

/** A member with more records is not removed, because the plan could not list them. */
export const MAX_MEMBER_RECORDS = 20_000;

/** A record in the cluster database that LXD deletes together with the member. */
export interface MemberRecord {
  readonly kind: RecordKind;
  /** The ID of the instance that the record is or belongs to. */
  readonly instance: number | null;
  readonly project: string;
  /** The storage pool, the network or the image's alias. Empty if there is none. */
  readonly place: string;
  readonly name: string;
  /** The record as the member prints it. The removal step compares a hash of these. */
  readonly entry: string;
}

export interface StrandedInstance {
  readonly id: number;
  readonly project: string;
  readonly name: string;
  readonly architecture: number;
  readonly isVm: boolean;
  /** `volatile.last_state.power` is `RUNNING`. */
  readonly wasRunning: boolean;
  /** Whether it attaches a custom volume on the member's own disks. */
  readonly usesLocalVolume: boolean;
  /** The driver of its storage pool, or null if that is not shared storage. */
  readonly sharedDriver: string | null;
  /** The cluster groups to which its project is restricted, or null if it is not. */
  readonly allowedGroups: readonly string[] | null;
}

interface ClusterMember {
  readonly name: string;
  readonly heartbeatAgeS: number;
  readonly architecture: number;
  /** The number of its instances. */
  readonly instances: number;
  readonly scheduler: string;
  readonly groups: readonly string[];
}

/** `refused` means that the host, or a firewall, rejects the connection. */
export type PortState = 'answers' | 'refused' | 'silent' | 'unknown';

export interface RemovalFacts {
  /** Null if the nodes table has no such member. The ages of heartbeats are measured on the leader's clock. */
  readonly row: { readonly id: number; readonly heartbeatAgeS: number; readonly offlineThresholdS: number } | null;
  /** The member's cluster address or, if it has no row, each address in the raft configuration that has none. */
  readonly ports: readonly {
    readonly address: string;
    /** The address as LXD's database spells it. LXD finds a raft entry only by this text. */
    readonly recordedAs: string;
    readonly state: PortState;
  }[];
  /** Sorted by `entry`. One more than `MAX_MEMBER_RECORDS` means that the list is incomplete. */
  readonly records: readonly MemberRecord[];
  readonly instances: readonly StrandedInstance[];
  readonly members: readonly ClusterMember[];
  readonly isMicroCloud: boolean;
}
