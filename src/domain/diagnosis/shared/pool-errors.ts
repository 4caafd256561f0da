/** Recognizes the daemon's errors about a storage pool, at its start and when it is asked for the pool's figures. */

/** The first match counts. */
const POOL_ERRORS = [
  ['zpool-suspended', /pool I\/O is currently suspended/],
  ['zfs-module', /loading "zfs" module|modprobe.* zfs\b|ZFS modules are not loaded/i],
  ['zfs-tools', /required tool ['"]z(?:pool|fs)['"] is missing/i],
  ['zpool-missing', /dataset does not exist|dataset is missing|no such pool/],
  ['volume-group-missing', /volume group \S+ not found|thin pool not found|failed to find logical volume/i],
  ['placeholder-missing', /placeholder volume does not exist/i],
  ['disk-error', /input\/output error/i],
] as const;

export type PoolError = (typeof POOL_ERRORS)[number][0];

export function findPoolError(said: string | null | undefined): PoolError | null {
  return POOL_ERRORS.find(([, pattern]) => pattern.test(said ?? ''))?.[0] ?? null;
}
