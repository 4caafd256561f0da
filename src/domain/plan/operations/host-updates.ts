/** The request, the plan details and the refusals of the operation `update-hosts`. */
import { sha256 } from '../../common/canonical-json.ts';
import type { MemberName, RunId } from '../../common/ids.ts';
import type { Result } from '../../common/result.ts';
import type { FailedUpdate } from '../../observation/failed-updates.ts';
import type { UpdateObstacle } from '../../observation/host-updates.ts';
import type { StagingFailure } from '../../observation/snap-updates.ts';
import type { RebootTypes } from './evacuation.ts';

export interface StagedPackage {
  readonly name: string;
  /** The installed version, or null for a new dependency. */
  readonly from: string | null;
  readonly version: string;
  /** The hash of the package's file, according to the package lists. */
  readonly sha256: string;
  readonly isSecurity: boolean;
  /** A running service uses it that may not be restarted, or its script can ask for a reboot. */
  readonly isLoaded: boolean;
}

/**
 * `cluster`: it is LXD, Incus, one of their database libraries, Ceph or OVN. `dependent`: it needs a new version of one
 * of those. `held`: apt keeps it back. The others follow from `--security`, `--only` and `--except`.
 */
export const LEFT_OUT_REASONS = [
  'cluster',
  'dependent',
  'held',
  'not-security',
  'not-named',
  'excepted',
  'needs-excepted',
] as const;

export interface LeftOutPackage {
  readonly name: string;
  readonly isSecurity: boolean;
  readonly reason: (typeof LEFT_OUT_REASONS)[number];
  /** Absent if the request has left it out, and in a plan of 0.8.0. */
  readonly obstacle?: UpdateObstacle;
}

export interface HostUpdates {
  readonly member: MemberName;
  readonly packages: readonly StagedPackage[];
  readonly leftOut: readonly LeftOutPackage[];
  /** Without a suite whose name ends in `-security`, no update can be recognized as a security update. */
  readonly hasSecuritySource: boolean;
  /** The sources without a security suite that could not be fetched. Untrusted member output. */
  readonly failedSources?: readonly string[];
  /** The outdated services that a restart is expected to renew. Like the next two, it is absent if it would be empty. */
  readonly restarts?: readonly string[];
  /** The packages of the old kernels that go before the new one is installed. */
  readonly removals?: readonly string[];
  /** The names in `--only` and `--except` that match no package on this host. */
  readonly unmatchedNames?: readonly string[];
  /** The earlier run in whose directory the files are, if its maintenance window ended before this host was finished. */
  readonly stagedBy?: RunId;
}

export type StagedUpdates = ReadonlyMap<MemberName, Result<HostUpdates, StagingFailure>>;

/** `only` and `except` are names as `parsePackageNames` accepts them, joined by commas. */
export type UpdateOptions = {
  readonly security?: true;
  readonly only?: string;
  readonly except?: string;
  readonly 'no-reboot'?: true;
};

/** What the members are asked to stage. */
export interface UpdateSelection {
  readonly options: UpdateOptions;
  /** Null for a preview, in which they only select their updates. */
  readonly run: RunId | null;
  /** The runs whose files must stay. Those of any other may be taken over. */
  readonly keep: readonly RunId[];
}

export interface UpdateHostsTypes {
  readonly options: Omit<RebootTypes['options'], 'needed'> & UpdateOptions;
  readonly details: RebootTypes['details'] & { readonly updates: readonly HostUpdates[] };
}

export interface HostUpdateRefusals {
  /** `others` have failed in the same way. */
  'updates-not-staged': {
    readonly member: MemberName;
    readonly failure: StagingFailure;
    readonly others?: readonly MemberName[];
  };
  'update-held': { readonly members: readonly MemberName[]; readonly failure: FailedUpdate };
  'no-updates': { readonly updates: readonly HostUpdates[]; readonly options: UpdateOptions };
  'unknown-packages': { readonly members: readonly MemberName[]; readonly names: readonly string[] };
}

/** The member computes the same hash from its own list, and installs only if the two are equal. */
export function hashPackageList(packages: readonly StagedPackage[], removals: readonly string[] = []): string {
  const lines = packages.map((each) => `${each.name} ${each.version} ${each.sha256}\n`);
  return sha256([...lines.toSorted(), ...removals.map((name) => `remove ${name}\n`).toSorted()].join(''));
}

export function needsRebootFor(staged: StagedPackage): boolean {
  return staged.isLoaded || isLoadedAtBoot(staged);
}

/** Whether the package brings a kernel or microcode, which only a boot loads. */
export function isLoadedAtBoot({ name }: Pick<StagedPackage, 'name'>): boolean {
  return /^linux-image-|^(?:proxmox|pve)-kernel-\d|^(?:intel|amd64)-microcode$/.test(name);
}

/** Whether the package is part of a new kernel, or a metapackage that pulls one in. A rebuild of a kernel is neither. */
export function isKernelPackage({ name, from }: Pick<StagedPackage, 'name' | 'from'>): boolean {
  if (/^linux-.*-\d+\.\d+\.\d/.test(name)) return from === null;
  return /^linux-(?:image|headers|modules|main-modules|tools|generic|virtual|lowlatency|oem|kvm|raspi)/.test(name);
}
