/** Says what an operator must do about each `reason=CODE` of a step that calls for more than a retry. */
import type { Packaging } from '../../domain/observation/packaging.ts';
import { SITE_CHECKS_DIR } from '../../procedures/shared/messages.ts';

export interface StepRemedy {
  /** What to do first, as in `change the apt pin`. */
  readonly fix?: string;
  /** Set if no retry can succeed. It says what to do after the abort, as in `plan again`. */
  readonly afterAbort?: string;
  /** A new plan is all that it takes. */
  readonly isPlanOutdated?: true;
  /** A sentence about the other choice that the operator has. */
  readonly alternative?: string;
}

const PLAN_AGAIN = { afterAbort: 'plan again' };
const LEAVE_MEMBER = { afterAbort: 'check the member with "status"' };
const REPAIR_CERTIFICATE = { afterAbort: 'request renew-certificate again' };
const FIX_INSTANCE = { fix: 'wait until that instance is idle, or fix the error in its configuration' };
const STAGE_AGAIN = { afterAbort: 'request update-hosts again', isPlanOutdated: true } as const;
const FIX_SITE_CHECK = {
  fix: 'fix what the check reports, whose output is in Details',
  alternative: 'Mark the step as done to go on without it.',
};
const WAIT = { fix: 'wait for that to finish' };

function getRemedies(pkg: Packaging): Readonly<Record<string, StepRemedy>> {
  const repairResources = { fix: `repair what "${pkg.client} warning list" shows` };
  const stopOrUnfreeze = {
    fix: `stop it with "${pkg.client} stop --force", or unfreeze it with "${pkg.client} start"`,
  };
  return {
    'apt-running': WAIT,
    'boot-full': { fix: 'free space in /boot by purging a kernel other than the running one' },
    'ceph-command': { fix: 'repair what "ceph status" shows on the member' },
    'certificate-busy': WAIT,
    'certificate-differs': REPAIR_CERTIFICATE,
    'certificate-not-loaded': REPAIR_CERTIFICATE,
    'change-failed': { fix: 'find the cause with "snap tasks" and the change ID' },
    'change-in-progress': WAIT,
    'changed-since-backup': PLAN_AGAIN,
    'copy-left': {
      fix: 'delete the temporary instance if the original exists or was deleted on purpose, and otherwise rename it',
    },
    'disk-low': { fix: 'free some disk space' },
    'dpkg-locked': { fix: 'wait for that program to finish' },
    'dpkg-unfinished': { fix: 'repair what "dpkg --audit" lists' },
    'evacuate-stuck': { fix: 'fix the cause', afterAbort: 'restore the member and plan again' },
    frozen: stopOrUnfreeze,
    'frozen-away': stopOrUnfreeze,
    'has-leader': { afterAbort: 'check the cluster with "status"' },
    'host-answers': { fix: "power the dead member's host off" },
    inhibited: { fix: 'wait for the program that "systemd-inhibit --list" shows to finish' },
    'lxd-started': PLAN_AGAIN,
    'maintenance-running': WAIT,
    'may-run-elsewhere': { fix: 'run "status" before you start that instance' },
    'member-answers': LEAVE_MEMBER,
    'member-heartbeat': LEAVE_MEMBER,
    'mode-not-reverted': FIX_INSTANCE,
    'mode-not-set': FIX_INSTANCE,
    'none-running': {
      fix: 'find out why they stopped',
      alternative: 'Mark the step as done only if users stopped them.',
    },
    'not-running': {
      fix: `start the instances that were left stopped with "${pkg.client} start"`,
      alternative: 'Mark the step as done only if users stopped them.',
    },
    'operation-running': WAIT,
    pinned: { fix: 'change the apt pin' },
    'records-changed': PLAN_AGAIN,
    'removal-running': WAIT,
    'resources-down': repairResources,
    'service-down': { fix: 'repair that service, whose error "systemctl status" shows' },
    'sshd-config': { fix: 'correct it until "sshd -t" passes' },
    session: { fix: 'close that session' },
    'site-check-failed': FIX_SITE_CHECK,
    'site-check-interrupted': FIX_SITE_CHECK,
    'site-check-running': WAIT,
    'site-check-timeout': FIX_SITE_CHECK,
    'site-check-unusable': { fix: `correct the file in ${SITE_CHECKS_DIR} on the member` },
    'socket-active': { fix: `stop ${pkg.socket}` },
    'start-failed': { fix: `start ${pkg.product} as "status" advises`, alternative: 'A retry alone only waits.' },
    'still-away': { fix: 'move those instances back', alternative: 'Or abort and restore the member.' },
    'still-running': {
      fix: 'move or stop those instances',
      alternative: 'Or abort, restore the member and plan again.',
    },
    'volume-left': {
      fix: `on the target of the move, move the instance's directory out of ${pkg.dataDir}/storage-pools/POOL/containers or virtual-machines, or rename its ZFS or LVM volume`,
      alternative: 'Keep it until you have checked that the instance has its data.',
    },
    'still-there': { fix: `fix what ${pkg.product}'s log on the member shows` },
    tidying: WAIT,
    unavailable: repairResources,
    'updates-busy': WAIT,
    'updates-changed': STAGE_AGAIN,
    'updates-conflict': STAGE_AGAIN,
    'updates-dkms': { fix: 'fix or remove that module, not the kernel' },
    'updates-failed': { fix: 'fix the cause' },
    'updates-gone': STAGE_AGAIN,
    'updates-interrupted': { alternative: 'That finishes the installation.' },
    'updates-no-space': {
      fix: 'free space, in /boot by purging an old kernel',
    },
    'updates-replaced': STAGE_AGAIN,
    'usr-full': { fix: 'free space on the disk of /usr' },
    unkillable: { fix: 'check "dmesg" on the member' },
  };
}

export function findStepRemedy(reason: string, pkg: Packaging): StepRemedy | undefined {
  const remedies = getRemedies(pkg);
  return Object.hasOwn(remedies, reason) ? remedies[reason] : undefined;
}

/** These come from users, other programs or Lockstep's own checks, so no update of the host explains them. */
const UNRELATED_TO_UPDATES: ReadonlySet<string> = new Set([
  'copy-left',
  'frozen-away',
  'maintenance-running',
  'may-run-elsewhere',
  'mode-not-reverted',
  'operation-running',
  'revision',
  'site-check-interrupted',
  'site-check-running',
  'site-check-unusable',
  'sshd-config',
  'taken-over',
  'volume-left',
]);

export function mayComeFromUpdate(reason: string): boolean {
  return !UNRELATED_TO_UPDATES.has(reason);
}

/** The words for continuing and for ending the run, such as `retry` or `press Retry step`. */
interface Decisions {
  readonly retry: string;
  readonly abort: string;
}

/** Words a remedy as an instruction, as in `change the apt pin, then retry`. It has no final period. */
export function formatRemedy({ fix, afterAbort, alternative }: StepRemedy, { retry, abort }: Decisions): string {
  const steps = afterAbort === undefined ? [fix, retry] : [fix, abort, afterAbort];
  const instruction = steps.filter((step) => step !== undefined).join(', then ');
  return alternative === undefined ? instruction : `${instruction}. ${alternative.replace(/\.$/, '')}`;
}
