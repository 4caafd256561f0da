/** Which instances a problem affects. It is stored with timeline entries, so fields may only be added. */

/** The most names that a group holds. */
const MAX_IMPACT_NAMES = 20;

export interface InstanceGroup {
  /** The first names in alphabetical order. An instance outside the default project is named `project/name`. */
  readonly names: readonly string[];
  readonly count: number;
}

/** An instance is in at most one group. */
export interface InstanceImpact {
  /** Should run and does not, or last ran on a host that was declared dead. */
  readonly down: InstanceGroup;
  /** Last ran on a host that is silent, or whose state is unknown. */
  readonly unknown: InstanceGroup;
  /** Run on more than one member. */
  readonly duplicated: InstanceGroup;
  /** Still run, but cannot be managed, because the daemon of their member is not online. */
  readonly unmanaged: InstanceGroup;
  /** The hosts that do not respond and whose instances cannot be named, because no copy of the database was read. */
  readonly unlisted?: readonly string[];
}

export const IMPACT_GROUPS = ['down', 'unknown', 'duplicated', 'unmanaged'] as const;
export type ImpactGroup = (typeof IMPACT_GROUPS)[number];

export function toInstanceGroup(names: Iterable<string>): InstanceGroup {
  const sorted = [...new Set(names)].toSorted();
  return { names: sorted.slice(0, MAX_IMPACT_NAMES), count: sorted.length };
}

const NO_INSTANCES = toInstanceGroup([]);

export const NO_IMPACT: InstanceImpact = {
  down: NO_INSTANCES,
  unknown: NO_INSTANCES,
  duplicated: NO_INSTANCES,
  unmanaged: NO_INSTANCES,
};

export function hasImpact(impact: InstanceImpact): boolean {
  return impact.unlisted !== undefined || IMPACT_GROUPS.some((group) => impact[group].count > 0);
}
