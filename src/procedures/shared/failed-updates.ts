/** Keeps `update-hosts` from installing a kernel or a package on one host after another has failed with it. */
import { isHeldFrom, listHeldUpdates } from '../../domain/diagnosis/shared/failed-updates.ts';
import type { Update } from '../../domain/observation/failed-updates.ts';
import { type HostUpdates, isLoadedAtBoot, type StagedPackage } from '../../domain/plan/operations/host-updates.ts';
import type { PlannerContext } from './planner-context.ts';
import type { Reason } from './reasons.ts';

export function guardFailedUpdates({ input }: PlannerContext, hosts: readonly HostUpdates[]): readonly Reason[] {
  const { observation } = input;
  return listHeldUpdates(observation).flatMap((failure): readonly Reason[] => {
    const members = hosts
      .filter(({ member }) => isHeldFrom(failure, observation, member))
      .filter(({ packages }) => packages.some((staged) => isPartOf(staged, failure.update)))
      .map(({ member }) => member);
    return members.length === 0 ? [] : [{ code: 'update-failed', says: { of: 'update-held', members, failure } }];
  });
}

export function isHeldUpdate({ says }: Reason): boolean {
  return says.of === 'update-held' || (says.of === 'stop-blocked' && says.blocker.kind === 'kernel-failed');
}

export function hasFailedVersion({ input }: PlannerContext, packageName: string): boolean {
  return listHeldUpdates(input.observation).some(
    ({ update }) => update.kind === 'packages' && update.packages.some(({ name }) => name === packageName),
  );
}

function isPartOf(staged: StagedPackage, update: Update): boolean {
  if (update.kind === 'kernel') return isLoadedAtBoot(staged) && staged.name.includes(`-${update.kernel}`);
  return update.packages.some(({ name, version }) => name === staged.name && version === staged.version);
}

/** While an update is held back, only staging shows whether a host would get it, or a kernel that replaces it. */
export function dependsOnStaging({ input }: PlannerContext): boolean {
  return input.updates === undefined && input.approved === undefined && listHeldUpdates(input.observation).length > 0;
}

/** A host will not boot a failed kernel if the run installs another one first. */
export function withoutReplacedKernels(reasons: readonly Reason[], hosts: readonly HostUpdates[]): readonly Reason[] {
  return reasons.filter(({ says }) => {
    if (says.of !== 'stop-blocked' || says.blocker.kind !== 'kernel-failed') return true;
    const staged = hosts.find(({ member }) => member === says.member)?.packages ?? [];
    return !staged.some((each) => each.from === null && isLoadedAtBoot(each));
  });
}
