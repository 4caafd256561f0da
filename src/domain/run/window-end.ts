/**
 * The end of the maintenance window ends a rolling reboot or a host update at its next checkpoint, where every host is in
 * service. The run skips the hosts that are left, and then verifies and cleans up as usual.
 */
import { type MemberName, memberNames } from '../common/ids.ts';
import type { HostUpdates } from '../plan/operations/host-updates.ts';
import { getSubject } from './host-progress.ts';
import type { Run } from './run.ts';
import { listAffectedMembers, listRunSteps, type RunStep } from './steps.ts';

/**
 * A host that has got its packages loses only its reboot, so that it is still checked. The hosts that are left keep their
 * staged files for the next window.
 */
export function listStepsAfterWindow(run: Run): readonly RunStep[] {
  const updated = listAffectedMembers(run, 'install-updates');
  const open = listRunSteps(run).filter(({ record }) => record.state !== 'done');
  const turns = open.filter((step) => {
    const host = getSubject(step);
    return host !== null && (!updated.includes(host) || step.stage.ifRebootDue !== undefined);
  });
  const left = memberNames(turns);
  return [...turns, ...open.filter(({ call, member }) => call.kind === 'tidy-updates' && left.includes(member))];
}

/** Lists the hosts whose installation or reboot the window has cut off. */
export function listHostsLeft({ steps }: Pick<Run, 'steps'>): readonly MemberName[] {
  const skipped = steps.filter(({ note }) => note?.code === 'skipped' && note.why === 'window-closed');
  return [...new Set(memberNames(skipped))];
}

/** Lists those of them that have not got their packages either. */
export function listUntouchedHosts(run: Run): readonly MemberName[] {
  const updated = listAffectedMembers(run, 'install-updates');
  return listHostsLeft(run).filter((member) => !updated.includes(member));
}

/** Returns what the run has staged on the hosts that are left, and not installed. Empty for a reboot. */
export function listUpdatesLeft(run: Run): readonly HostUpdates[] {
  const details = run.plan.operation?.details;
  const [left, untouched] = [listHostsLeft(run), listUntouchedHosts(run)];
  return (details !== undefined && 'updates' in details ? details.updates : [])
    .filter(({ member }) => left.includes(member))
    .map((host) => ({
      ...host,
      ...(!untouched.includes(host.member) && { packages: [], removals: [] }),
      unmatchedNames: [],
      stagedBy: host.stagedBy ?? run.id,
    }));
}
