/** The verbs for what a run does, in the three forms that sentences about it need. */

export interface VerbForms {
  /** As in `Ada wants to start LXD on m1`. */
  readonly base: string;
  /** As in `Starting LXD on m1`. */
  readonly ongoing: string;
  /** As in `Ada started LXD on m1`. */
  readonly past: string;
}

export const VERBS = {
  downgrade: { base: 'downgrade', ongoing: 'downgrading', past: 'downgraded' },
  evacuate: { base: 'evacuate', ongoing: 'evacuating', past: 'evacuated' },
  hold: { base: 'hold', ongoing: 'holding', past: 'held' },
  reboot: { base: 'reboot', ongoing: 'rebooting', past: 'rebooted' },
  recover: { base: 'recover', ongoing: 'recovering', past: 'recovered' },
  release: { base: 'release', ongoing: 'releasing', past: 'released' },
  remove: { base: 'remove', ongoing: 'removing', past: 'removed' },
  renew: { base: 'renew', ongoing: 'renewing', past: 'renewed' },
  repair: { base: 'repair', ongoing: 'repairing', past: 'repaired' },
  restart: { base: 'restart', ongoing: 'restarting', past: 'restarted' },
  restore: { base: 'restore', ongoing: 'restoring', past: 'restored' },
  resync: { base: 'resync', ongoing: 'resyncing', past: 'resynced' },
  run: { base: 'run', ongoing: 'running', past: 'ran' },
  start: { base: 'start', ongoing: 'starting', past: 'started' },
  update: { base: 'update', ongoing: 'updating', past: 'updated' },
  upgrade: { base: 'upgrade', ongoing: 'upgrading', past: 'upgraded' },
} as const satisfies Readonly<Record<string, VerbForms>>;

export interface RunAction {
  readonly verb: keyof typeof VERBS;
  /** Such as `LXD on m1`. */
  readonly object: string;
}
