/** The lines that request each procedure, for tests and benchmarks. */

const BREAK_GLASS = '--break-glass "it is dead"';

/** A request for each procedure, in a scenario in which it is planned if all links work. */
export const REQUESTS = {
  'sql-live': { scenario: 'stale-while-serving', line: 'recover prod --strategy sql-live' },
  'patch-in-place': { scenario: 'downgraded-all', line: 'recover prod --strategy patch-in-place' },
  'stop-patch-start': { scenario: 'downgraded-all', line: 'recover prod --strategy stop-patch-start' },
  'align-revision': { scenario: 'upgrade-waiting', line: 'recover prod --strategy align-revision --to HIGHER' },
  'planned-downgrade': { scenario: 'upgraded', line: 'recover prod --strategy planned-downgrade --to LOWER' },
  rollback: { scenario: 'downgraded-all', first: 'recover prod', line: 'recover prod --strategy rollback --of FIRST' },
  'unblock-dead-row': { scenario: 'dead-row', line: 'recover prod --strategy unblock-dead-row', confirm: BREAK_GLASS },
  upgrade: { scenario: 'upgrade-due', line: 'upgrade prod' },
  restart: { scenario: 'healthy', line: 'restart prod' },
  hold: { scenario: 'auto-refresh-not-held', line: 'hold prod' },
  unhold: { scenario: 'healthy', line: 'unhold prod' },
  evacuate: { scenario: 'healthy', line: 'evacuate prod m2 --move-instances' },
  restore: { scenario: 'evacuated', line: 'restore prod m3 --move-instances' },
  reboot: { scenario: 'healthy', line: 'reboot prod' },
  'update-hosts': { scenario: 'updates-pending', line: 'update-hosts prod' },
  resync: { scenario: 'database-damaged', line: 'resync prod m2' },
  'renew-certificate': { scenario: 'certificate-missed', line: 'renew-certificate prod m3' },
  remove: { scenario: 'member-dead', line: 'remove prod m3', confirm: '--confirm-dead m3' },
  'recover-quorum': {
    scenario: 'majority-dead',
    line: 'recover-quorum prod m2 m3',
    confirm: `--confirm-dead m2,m3 ${BREAK_GLASS}`,
  },
};

export const APPROVALS = {
  required: 1,
  allowRequester: false,
  console: true,
  breakGlass: ['slack:U2'],
  expiresMs: 900_000,
};
