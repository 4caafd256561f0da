/** Reasons for refusing an upgrade, in addition to those that apply to any version change. */
import type { WithMembers } from './about.ts';

export interface UpgradeRefusals {
  'not-staged': WithMembers;
  /** Members with the same architecture have staged different snap files. */
  'staged-differs': WithMembers;
  'base-missing': WithMembers & { readonly base: string };
  'snapd-too-old': WithMembers & { readonly wanted: string };
  'local-buckets': { readonly buckets: number; readonly version: string };
  /**
   * `module` is the loaded ZFS module version, such as `2.1`, or null if none is loaded. `tools` lists the versions
   * that the new snap supports.
   */
  'zfs-unsupported': WithMembers & { readonly module: string | null; readonly tools: readonly string[] };
  /** The snap has no tools for these members' ZFS module, and no member could report whether a ZFS pool exists. */
  'zfs-unread': WithMembers;
  'certificate-expired': WithMembers;
  /** These members are neither online nor waiting for other members. */
  'not-up': WithMembers;
  'tracks-skipped': { readonly from: string; readonly to: string; readonly between: readonly string[] };
  'cannot-go-lower': { readonly from: string; readonly to: string };
}
