/** Reasons against an upgrade, beside those against any move. */
import type { About } from './about.ts';

export interface UpgradeRefusals {
  'not-staged': About;
  /** Members of one architecture have other files. */
  'staged-differs': About;
  'base-missing': About & { readonly base: string };
  'snapd-too-old': About & { readonly wanted: string };
  'local-buckets': { readonly buckets: number; readonly version: string };
  /** `module`: `2.1`, null where none is loaded. `tools`: the versions that the new snap supports. */
  'zfs-unsupported': About & { readonly module: string | null; readonly tools: readonly string[] };
  /** The snap has no tools for their module, and no member could say whether there is a ZFS pool. */
  'zfs-unread': About;
  'certificate-expired': About;
  /** They neither serve nor wait for the others. */
  'not-up': About;
  'tracks-skipped': { readonly from: string; readonly to: string; readonly between: readonly string[] };
  'cannot-go-lower': { readonly from: string; readonly to: string };
}
