/** What Lockstep has read about a host's pending updates. A reading outlasts the probe, because it is expensive. */

/** `update-hosts` installs only those of the scope `host`. `held` has all that apt itself keeps back. */
export type UpdateScope = 'host' | 'cluster' | 'held';

/** Public names of why `update-hosts` does not install an update. `docs/reference/host-updates.md` explains each. */
export const UPDATE_OBSTACLES = [
  'cluster',
  'dependent',
  'hold',
  'pin',
  'phase',
  'dependency',
  'source',
  'no-metapackage',
] as const;
export type UpdateObstacle = (typeof UPDATE_OBSTACLES)[number];

export interface PendingPackage {
  readonly name: string;
  readonly isSecurity: boolean;
  readonly obstacle: UpdateObstacle | null;
}

export function getScope({ obstacle }: PendingPackage): UpdateScope {
  if (obstacle === null) return 'host';
  return obstacle === 'cluster' || obstacle === 'dependent' ? 'cluster' : 'held';
}

/** What a host still lacks at the end of a run. The sources' names are untrusted member output. */
export interface RemainingUpdates {
  readonly updates: readonly PendingPackage[];
  readonly failedSources: readonly string[];
}

/** The dates in a security suite's release file. */
export interface SecurityLists {
  readonly date: number;
  readonly validUntil: number | null;
}

type AptAnswer =
  | { readonly kind: 'listed'; readonly updates: readonly PendingPackage[]; readonly lists: readonly SecurityLists[] }
  /** `text` is untrusted member output. */
  | { readonly kind: 'failed'; readonly text: string };

/** One answer of a member. */
export interface HostUpdatesAnswer {
  /** Null if apt was not asked. */
  readonly apt: AptAnswer | null;
  /** Null if they could not be read. Untrusted member output. */
  readonly outdatedServices: readonly string[] | null;
  /** The installed version of each package that apt would update. */
  readonly installed?: InstalledPackages;
}

export interface HostUpdatesReading {
  /** When the member was last asked, whether or not it answered. */
  readonly triedAt: number;
  /** The answer is valid only while the probe reports the same `aptStamp`. */
  readonly apt: { readonly stamp: string; readonly at: number; readonly answer: AptAnswer } | null;
  /** The last list that could be read. It holds until the next boot, and is complete while the stamp is the same. */
  readonly services: {
    readonly stamp: string | null;
    readonly bootId: string | null;
    readonly outdated: readonly string[];
  } | null;
  /** When each security update was first listed, by package name. */
  readonly securitySince: Readonly<Record<string, number>>;
  /** The version that each of them was last known to replace. */
  readonly securityFrom?: Readonly<Record<string, string>>;
}

/** By member name. */
export type HostUpdatesReadings = Readonly<Record<string, HostUpdatesReading>>;

/** The version of each installed package, by its name. Untrusted member output. */
export type InstalledPackages = ReadonlyMap<string, string>;
