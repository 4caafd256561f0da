/** The names of the strategies. They are public and stored with each run. The rules are in `procedures`. */

/** In order of preference: if several strategies can be selected automatically, the first is recommended. */
export const STRATEGIES = [
  'sql-live',
  'patch-in-place',
  'stop-patch-start',
  'align-revision',
  'planned-downgrade',
  'rollback',
  'unblock-dead-row',
  'upgrade',
] as const;

export type Strategy = (typeof STRATEGIES)[number];

export type Recovery = Exclude<Strategy, 'upgrade'>;

/** Whether this version knows the strategy. A stored run may use one from a newer Lockstep. */
export function isStrategy(name: string): name is Strategy {
  return STRATEGIES.some((strategy) => strategy === name);
}

/** Whether the strategy requires break-glass approval: one user from the break-glass list, with a reason. */
export function isBreakGlass(strategy: string): boolean {
  return strategy === 'unblock-dead-row';
}

/** Whether `recover` plans the strategy. */
export function isRecovery(name: string): name is Recovery {
  return isStrategy(name) && name !== 'upgrade';
}
