/** Message params of the operations `evacuate`, `restore` and `reboot`. */
import type { ClusterName, MemberName } from '../../common/ids.ts';
import type { InstanceRef, SiteCheck } from '../../observation/maintenance-facts.ts';
import type { InstanceFate, StopBlocker, StopNote, StopScope } from '../../maintenance/stop-results.ts';

type Members = readonly MemberName[];

/** The options that say what happens to the instances. A request has at most one. */
export const EVACUATION_MODES = ['stop-instances', 'stop-local', 'move-instances'] as const;
export type EvacuationMode = (typeof EVACUATION_MODES)[number];
export type EvacuationOptions = { readonly [Mode in EvacuationMode]?: true };

export function findEvacuationMode(options: EvacuationOptions): EvacuationMode | null {
  return EVACUATION_MODES.find((mode) => options[mode]) ?? null;
}

export function withEvacuationMode<Options extends EvacuationOptions>(
  options: Options,
  mode: EvacuationMode,
): Omit<Options, EvacuationMode> & EvacuationOptions {
  const { 'stop-instances': _all, 'stop-local': _local, 'move-instances': _moves, ...others } = options;
  return { ...others, [mode]: true };
}

/** Only `--move-instances` lets the daemon copy a local disk. */
export function findStopScope(options: EvacuationOptions): StopScope | undefined {
  if (options['move-instances']) return undefined;
  return options['stop-instances'] ? 'all' : 'local';
}

export interface EvacuateTypes {
  readonly options: EvacuationOptions;
  readonly details: {
    readonly fates: readonly InstanceFate[];
    /** Why the host could not be stopped now. They do not prevent the evacuation, which leaves LXD running. */
    readonly hostBlockers: readonly StopBlocker[];
    /** The stop gate's notes about the targets and the running operations. */
    readonly notes?: readonly StopNote[];
  };
}

/** An instance that a restore brings back from the member `from`. */
export interface ReturningInstance extends InstanceRef {
  readonly from: string;
  readonly how: 'restarted' | 'live' | 'stopped';
}

export interface RestoreTypes {
  readonly options: Pick<EvacuationOptions, 'move-instances'>;
  readonly details: {
    readonly returning: readonly ReturningInstance[];
    /** The instances that the evacuation stopped on the member. */
    readonly starting: readonly InstanceRef[];
    /** Set if an evacuation failed halfway and must be completed first, because LXD restores only an evacuated member. */
    readonly evacuatesFirst?: readonly InstanceFate[];
  };
}

export type RebootExpectation = 'reboot' | 'no-reboot' | 'unknown';

interface RebootedHost {
  readonly member: MemberName;
  /** The member is already evacuated, and stays so. */
  readonly isEvacuated: boolean;
  readonly fates: readonly InstanceFate[];
  /** Instances that an earlier evacuation of another member put here. LXD does not bring them back to this one. */
  readonly guests: readonly InstanceRef[];
  readonly notes: readonly StopNote[];
  /** The IDs of the Ceph OSDs on the host. */
  readonly osds: readonly number[];
  /** Set if the host reboots only if a reboot is due at its turn. It says what was expected at the request. */
  readonly expected?: RebootExpectation;
  /** The card announced no reboot of this host, so the run skips even one that has become due. */
  readonly staysUp?: true;
}

export interface RebootTypes {
  readonly options: EvacuationOptions & { readonly needed?: true };
  readonly details: {
    /** In the order of the run. */
    readonly hosts: readonly RebootedHost[];
    readonly leader: MemberName | null;
    /** The members that were left out because no reboot was due. A new plan has none: see `readAchievedProcedure`. */
    readonly notNeeded: Members;
    /** These were left out too, because their kernels could not be compared. */
    readonly needUnknown?: Members;
    /** A host is the only database voter, so the API is down while it reboots. */
    readonly hasOutage: boolean;
    readonly returnTimeoutS: number;
    readonly settleS: number;
  };
}

/** These instances have local disks, and the request must name one of `choices`. */
interface LocalDisks {
  readonly member: MemberName;
  readonly instances: readonly InstanceRef[];
  readonly choices: readonly EvacuationMode[];
}

export interface EvacuationRefusals {
  'stop-or-move': LocalDisks;
  'stop-or-move-live': LocalDisks;
  'copies-back': LocalDisks;
  'site-check-unusable': SiteCheck & { readonly member: MemberName };
  'changing-state': { readonly member: MemberName };
  'members-offline': { readonly members: Members };
  'already-evacuated': { readonly member: MemberName };
  'not-evacuated': { readonly member: MemberName };
  /** The member has the state `evacuated` but runs instances, so LXD would refuse to evacuate it. */
  'partly-evacuated': { readonly cluster: ClusterName; readonly member: MemberName; readonly running: number };
  /** These instances would be moved live, but no member can take them. */
  'no-live-target': { readonly member: MemberName; readonly instances: readonly InstanceRef[] };
  'only-voter-stays': { readonly member: MemberName };
  'instances-stranded': { readonly member: MemberName; readonly locations: readonly string[] };
  /** Lockstep runs on the member's host, or in this instance on it. */
  'runs-lockstep': { readonly member: MemberName; readonly instance: string | null };
  'version-unread': { readonly members: Members };
  'boot-unread': { readonly members: Members };
  'kernel-unknown': { readonly members: Members };
  'no-reboot-needed': { readonly members: Members };
  /** The final state: the member is not in the state that the plan leaves it in. */
  'state-differs': { readonly member: MemberName; readonly isEvacuated: boolean };
  'same-boot': { readonly member: MemberName };
  'instances-remain': { readonly member: MemberName; readonly names: readonly string[] };
}
