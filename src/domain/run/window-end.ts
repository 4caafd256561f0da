/**
 * The end of the maintenance window ends a rolling reboot or a host update at its next checkpoint, where every host is in
 * service. The run skips the hosts that are left, and then verifies and cleans up as usual.
 */
import { type MemberName, memberNames } from '../common/ids.ts';
import { getSubject } from './host-progress.ts';
import type { Run } from './run.ts';
import { listAffectedMembers, listRunSteps, type RunStep } from './steps.ts';

/** A host that has got its packages loses only its reboot, so that it is still checked. */
export function listStepsAfterWindow(run: Run): readonly RunStep[] {
  const updated = listAffectedMembers(run, 'install-updates');
  return listRunSteps(run).filter((step) => {
    const host = getSubject(step);
    if (host === null || step.record.state === 'done') return false;
    return !updated.includes(host) || step.stage.ifRebootDue !== undefined;
  });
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
