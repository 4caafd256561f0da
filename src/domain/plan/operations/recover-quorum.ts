/** Message params of the operation `recover-quorum`. */
import type { ClusterName, MemberName, RunId } from '../../common/ids.ts';
import type { RaftDamage, RaftPosition } from '../../observation/raft-log.ts';
import type { Fence } from '../../cluster/fence.ts';

type Members = readonly MemberName[];

export interface RecoverQuorumDetails {
  /** The survivor whose raft log all survivors have afterwards. */
  readonly source: MemberName;
  /** `position` is where the raft log ended at planning. It is null for a spare, and for an empty log. */
  readonly survivors: readonly { readonly member: MemberName; readonly position: RaftPosition | null }[];
  /** Whether `cluster.healing_threshold` is set, according to a dump on disk. Null if there is none. */
  readonly isHealingEnabled: boolean | null;
}

export interface RecoverQuorumTypes {
  readonly options: object;
  readonly details: RecoverQuorumDetails;
}

/** Why a member that was named as dead does not count as such. */
export type DeadMemberSign = 'ssh-answers' | 'lxd-running' | 'lxd-enabled' | 'instances' | 'unread';

export interface RecoverQuorumRefusals {
  'quorum-no-survivor': object;
  'quorum-unnamed': { readonly members: Members };
  /** Raft members that are not in the configuration, by name or address. Untrusted member output. */
  'quorum-unconfigured': { readonly names: readonly string[] };
  'quorum-has-leader': { readonly members: Members };
  /** `restart` lists the members to restart. */
  'quorum-restart-suffices': { readonly reachable: Members; readonly voters: number; readonly restart: Members };
  'quorum-host-answers': { readonly member: MemberName; readonly sign: DeadMemberSign; readonly fence: Fence | null };
  /** Unless `isListening`, the connection was refused. */
  'quorum-address-answers': {
    readonly member: MemberName;
    readonly address: string;
    readonly from: MemberName;
    readonly isListening: boolean;
  };
  'quorum-identity-unread': { readonly members: Members };
  'quorum-untested': { readonly members: Members };
  'quorum-raft-nodes-unread': { readonly members: Members };
  'quorum-raft-nodes-differ': { readonly members: Members };
  'quorum-raft-ids-differ': { readonly members: Members };
  'quorum-only-spares': { readonly members: Members };
  'quorum-builds-differ': { readonly members: Members };
  /** `error` is untrusted member output, or null if the member was not asked. */
  'quorum-log-unread': { readonly member: MemberName; readonly error: string | null };
  'quorum-log-damaged': {
    readonly member: MemberName;
    readonly file: string;
    readonly damage: RaftDamage;
    readonly fence: Fence | null;
  };
  'quorum-logs-empty': { readonly members: Members };
  'quorum-source-outdated': { readonly source: MemberName; readonly newest: MemberName; readonly isRewritten: boolean };
  'quorum-not-rejoined': { readonly member: MemberName };
  'quorum-leader-unclear': object;
}

/** Where the survivors stand in a quorum recovery that has paused or ended early. */
export interface UnfinishedQuorumRecovery {
  readonly cluster: ClusterName;
  readonly run: RunId;
  readonly dead: Members;
  /** The last phase that has begun. */
  readonly phase: 'stop' | 'rewrite' | 'start';
  /** The survivors that were sent a stop, and have not been started since. */
  readonly stopped: Members;
  /** The survivors whose database may differ from its backup. */
  readonly changed: Members;
  readonly isEnding: boolean;
}
