/** The options, plan details, steps and refusals of the operation `remove`. */
import type { ClusterName, MemberName } from '../../common/ids.ts';
import type { InstanceRef } from '../../observation/maintenance-facts.ts';
import type { RecordKind } from '../../observation/removal-facts.ts';
import type { Fence } from '../../cluster/fence.ts';

export interface RescuedInstance extends InstanceRef {
  readonly to: MemberName;
  /**
   * `needs-volume`: it was running, but cannot start without a volume that is lost. `host-answers`: it may still run on
   * the dead member, so its autostart is disabled too.
   */
  readonly after: 'started' | 'stopped' | 'needs-volume' | 'host-answers';
}

/** An instance on shared storage whose record is deleted anyway. */
export interface AbandonedInstance extends InstanceRef {
  readonly why: 'no-rescue' | 'no-target' | 'old-lxd';
}

export interface RemoveTypes {
  readonly options: { readonly 'no-rescue'?: true };
  readonly details: {
    /** The member's row in the nodes table. Null if only its raft entry is left. */
    readonly rowId: number | null;
    readonly address: string;
    /** The member that keeps the database dump and sends the removal. */
    readonly via: MemberName;
    readonly rescued: readonly RescuedInstance[];
    readonly abandoned: readonly AbandonedInstance[];
    /** The name of every record that is deleted. A kind without records is left out. */
    readonly lost: readonly { readonly kind: RecordKind; readonly names: readonly string[] }[];
    /** What is known about the host. `rejecting`: it refuses connections, or accepts SSH without a login, so it may be powered on. */
    readonly host: 'fenced' | 'silent' | 'rejecting' | 'unconfigured';
    readonly isConfigured: boolean;
    /** The run only dumps and rescues. MicroCloud has to remove the member, because its other services list it too. */
    readonly isHandedOver?: true;
    /** The member never finished joining, so the run deletes its pending row. */
    readonly isPending?: true;
    readonly hasOvn?: true;
    /** The number of members afterward. */
    readonly remaining: number;
    /** The other members that are not online. */
    readonly offline: readonly string[];
  };
}

export type LifeSign =
  | { readonly kind: 'online' | 'ssh-answers' | 'lxd-running' | 'lxd-enabled' | 'unread' }
  | { readonly kind: 'instances'; readonly names: readonly string[] }
  | { readonly kind: 'heartbeat'; readonly ageS: number; readonly thresholdS: number }
  | { readonly kind: 'port'; readonly address: string; readonly from: readonly MemberName[] };

export interface RemovalRefusals {
  'member-alive': { readonly member: MemberName; readonly sign: LifeSign; readonly fence?: Fence | null };
  'removal-needs-leader': { readonly member: MemberName };
  /** The facts are read only when the removal is requested. */
  'removal-not-read': { readonly member: MemberName };
  'removal-unread': { readonly member: MemberName; readonly reader: MemberName; readonly error: string };
  'port-untested': { readonly address: string; readonly from: readonly MemberName[] };
  /** No member has a recent heartbeat, so an old one proves nothing. */
  'heartbeats-stalled': { readonly member: MemberName };
  /** `orphans` are the names for raft entries without a row. */
  'nothing-to-remove': {
    readonly cluster: ClusterName;
    readonly member: MemberName;
    readonly members: readonly string[];
    readonly orphans: readonly string[];
    readonly closest?: string;
  };
  /** The join is too recent to count as failed. */
  'removal-pending': { readonly member: MemberName };
  'pending-has-records': { readonly member: MemberName };
  'removal-host-answers': { readonly member: MemberName };
  'too-many-records': { readonly member: MemberName; readonly limit: number };
  'too-many-rescues': { readonly member: MemberName; readonly target: MemberName; readonly limit: number };
  'losses-changed': {
    readonly member: MemberName;
    readonly added: readonly string[];
    readonly gone: readonly string[];
  };
  /** The row with the member's name is not the approved one. */
  'member-rejoined': { readonly member: MemberName };
  /** The final state. */
  'still-listed': { readonly member: MemberName; readonly reader: MemberName; readonly table: 'nodes' | 'raft_nodes' };
}
