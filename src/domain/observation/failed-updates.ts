/** The kernels and packages with which a host has failed, and the reboots that try them. Times are epoch ms. */
import type { MemberName } from '../common/ids.ts';

interface PackageVersion {
  readonly name: string;
  readonly version: string;
}

export interface BootKernels {
  /** The kernel that ran before the run's reboot. */
  readonly before: string;
  /** The kernel that was due, or else the running one. */
  readonly expected: string;
  /** Null until a probe has followed the reboot. If none saw that boot, it is the expected kernel. */
  readonly booted: string | null;
}

/** A host as it was just before a run rebooted it, or found no reboot due, and the kernel that it has booted. */
export interface HostBoot {
  readonly member: MemberName;
  /** The last boot before the run's reboot. */
  readonly bootId: string;
  /** Null for a host that has no kernel in `/boot`. */
  readonly kernels: BootKernels | null;
  readonly aptStamp: string | null;
  /** Whether a reboot was due before the run installed anything there. */
  readonly wasDue: boolean;
}

export type Update =
  /** `previous` is the kernel to go back to, if there is one. */
  | { readonly kind: 'kernel'; readonly kernel: string; readonly previous: string | null }
  /** What a run installed on a host that kept its kernel. `aptStamp` is the host's after the installation. */
  | {
      readonly kind: 'packages';
      readonly run: string;
      readonly packages: readonly PackageVersion[];
      readonly aptStamp: string | null;
      readonly wasRebooted: boolean;
      /** The reboot was due before the run, so it has also loaded packages whose names are unknown. */
      readonly wasDue?: boolean | undefined;
    };

export type UpdateFault =
  /** `step` is the kind of the step that has failed. */
  | { readonly kind: 'step'; readonly run: string; readonly step: string }
  /** The run ended, or the host left its new kernel, before the run had checked it. */
  | { readonly kind: 'unchecked'; readonly run: string }
  /** The names of the first instances, or of the pools and networks. Untrusted member output. */
  | { readonly kind: 'instances' | 'resources'; readonly names: readonly string[] };

export interface FailedUpdate {
  /** The cluster of `member`. It is the observed one, or the one that this follows (`upgradeAfter`). */
  readonly cluster: string;
  readonly member: MemberName;
  readonly update: Update;
  readonly fault: UpdateFault;
  readonly at: number;
}

/** Returns what tells this update from the others: the kernel, or the run that installed the packages. */
export function getUpdateSubject(update: Update): string {
  return update.kind === 'kernel' ? update.kernel : update.run;
}
