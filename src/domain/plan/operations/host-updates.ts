/** The request, the plan details and the refusals of the operation `update-hosts`. */
import { sha256 } from '../../common/canonical-json.ts';
import type { MemberName } from '../../common/ids.ts';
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
  /** A running service uses it, or its script can ask for a reboot. */
  readonly isLoaded: boolean;
}

/**
 * `cluster`: it is LXD, Incus, one of their database libraries, Ceph or OVN. `dependent`: it needs a new version of one
 * of those. `held`: apt keeps it back.
 */
export const LEFT_OUT_REASONS = ['cluster', 'dependent', 'held', 'not-security'] as const;

export interface LeftOutPackage {
  readonly name: string;
  readonly isSecurity: boolean;
  readonly reason: (typeof LEFT_OUT_REASONS)[number];
  /** Absent for `not-security`, and in a plan of 0.8.0. */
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
}

export type StagedUpdates = ReadonlyMap<MemberName, Result<HostUpdates, StagingFailure>>;

export interface UpdateHostsTypes {
  readonly options: Omit<RebootTypes['options'], 'needed'> & { readonly security?: true };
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
  'no-updates': { readonly updates: readonly HostUpdates[]; readonly isSecurityOnly: boolean };
}

/** The member computes the same hash from its own list, and installs only if the two are equal. */
export function hashPackageList(packages: readonly StagedPackage[]): string {
  const lines = packages.map((each) => `${each.name} ${each.version} ${each.sha256}\n`);
  return sha256(lines.toSorted().join(''));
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
