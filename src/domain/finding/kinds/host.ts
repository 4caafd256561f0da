/** The kinds of findings about a host's clock, cluster address, LXCFS and next boot. */
import type { MemberName } from '../../common/ids.ts';
import type { FailedUpdate } from '../../observation/failed-updates.ts';
import type { KindTable } from '../kind-definition.ts';
import { FAULT, RISK, SUSPECT_RISK } from '../problem-traits.ts';

/** Why a host, or its storage, would not come back from a reboot. */
export type BootHazard =
  | {
      readonly kind: 'packages-unfinished';
      readonly packages: readonly string[];
      /** Those of them that must be installed again. */
      readonly halfInstalled: readonly string[];
      /** Whether the daemon's own package is unfinished too, which a plain dpkg must not configure. */
      readonly includesDaemon: boolean;
    }
  | { readonly kind: 'kernel-failed'; readonly kernel: string; readonly failure: FailedUpdate }
  /** The host waits for a reboot, as another did that then failed. */
  | { readonly kind: 'packages-failed'; readonly failure: FailedUpdate }
  | { readonly kind: 'initrd-missing'; readonly kernel: string; readonly isRunning: boolean }
  /** The kernel has ZFS `module`, such as `2.3`, and the snap has tools only for the versions `tools`. */
  | {
      readonly kind: 'zfs-tools-missing';
      readonly kernel: string;
      readonly isRunning: boolean;
      readonly module: string;
      readonly tools: readonly string[];
      readonly supportsExternal: boolean;
    };

export interface HostParams {
  'clock-skew':
    | {
        /** Whether the clocks are skewed relative to the other members (`members`) or to Lockstep's host (`here`). */
        readonly of: 'members' | 'here';
        readonly offsets: readonly { readonly member: MemberName; readonly offsetMs: number }[];
        /** Whether a member rejects the others' certificates because of its clock. */
        readonly isCutOff: boolean;
      }
    | { readonly of: 'logged' };
  /** `address` is the member's cluster address. Untrusted member output. */
  'address-missing': { readonly of: 'missing' | 'unresolved'; readonly address: string };
  /** `count` containers, of which `instances` has the first. `isRunning`: an LXCFS runs. Absent in older entries. */
  'lxcfs-dead': {
    readonly instances?: readonly { readonly name: string; readonly member: MemberName }[];
    readonly count?: number;
    readonly isRunning?: boolean;
  };
  /** Without `kernels`, `isFlagged` and `services`, snapd is waiting. */
  'reboot-due': {
    /** They wait to be booted. */
    readonly kernels?: readonly string[];
    /** Whether `/var/run/reboot-required` exists. */
    readonly isFlagged?: boolean;
    /** They run a replaced library or program. Untrusted member output. */
    readonly services?: readonly string[];
    /** On the member that has waited longest. Absent if it is unknown, or less than an hour. */
    readonly dueForMs?: number;
  };
  'reboot-unsafe': BootHazard;
  /** `isPresent`: the host still has the update, or cannot be read. `uptimeMs` is the host's. */
  'update-failed': FailedUpdate & { readonly isPresent: boolean; readonly uptimeMs?: number };
}

export const HOST_KINDS: KindTable<HostParams> = {
  'clock-skew': {
    check: 'host',
    role: 'advisory',
    startHazard: null,
    refusal: 'clock-skew',
    problem: RISK,
  },
  'address-missing': {
    check: 'host',
    role: 'root-cause',
    startHazard: { on: 'own', refusal: 'strategy-not-available' },
    blocksVersionChange: true,
    unhealthy: true,
    problem: FAULT,
  },
  'lxcfs-dead': { check: null, role: 'trouble', startHazard: null, problem: { ...FAULT, hasNamedSubjects: true } },
  'reboot-due': { check: 'snap', role: 'advisory', startHazard: null, problem: RISK },
  'reboot-unsafe': {
    check: null,
    role: 'advisory',
    startHazard: null,
    recoverable: false,
    problem: { ...RISK, causedBy: null },
  },
  'update-failed': {
    check: null,
    role: 'advisory',
    startHazard: null,
    recoverable: false,
    watch: 'note',
    problem: { ...SUSPECT_RISK, causedBy: null },
    // A later failure is worse, and so ends an acceptance.
    measureExtent: ({ at }) => at,
  },
};
