/**
 * Step groups are the unit in which a member grants permissions in `restricted` access mode. The member enforces them.
 * Lockstep uses a step's group only to refuse a plan before it is approved, and a test compares it with `lockstep-member`.
 */

export const STEP_GROUPS = ['service', 'instances', 'database', 'snap', 'packages', 'reboot', 'disaster'] as const;
export type StepGroup = (typeof STEP_GROUPS)[number];

/** The groups that amount to root access, or that interrupt instances or hosts, must be allowed explicitly. */
export const DEFAULT_GROUPS: readonly StepGroup[] = ['service', 'database'];

export const ROOT_GROUPS: readonly StepGroup[] = ['snap', 'packages', 'disaster'];

/** The choices that `init` offers. None has `disaster`, which is meant to be allowed only while it is needed. */
export const ACCESS_LEVELS: ReadonlyMap<string, readonly StepGroup[]> = new Map([
  ['watch', []],
  ['repair', DEFAULT_GROUPS],
  ['maintain', STEP_GROUPS.filter((group) => group !== 'disaster')],
]);
