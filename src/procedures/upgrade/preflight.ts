/** Compares the staged snap's host requirements and removed features with what the cluster has and uses. */
import { compareVersions } from '../../domain/observation/release.ts';
import { hasZfsTools, toZfsSeries } from '../../domain/observation/zfs-tools.ts';
import type { IrreversibleParams, PlanWarningParams } from '../../domain/plan/plan-params.ts';
import { groupBy } from '../shared/builds.ts';
import { findHealingThreshold } from '../shared/healing.ts';
import type { Reason } from '../shared/reasons.ts';
import type { PlannerContext, ReachedMember } from '../shared/planner-context.ts';
import type { VersionChange } from '../shared/version-change.ts';
import { findStagedBinary, isReleaseBroken, requireStaged } from './target.ts';
import { memberNames } from '../../domain/common/ids.ts';

/**
 * Refuses if the staged snap has no ZFS tools for a member's loaded kernel module. ZFS pools would be unavailable, and
 * a data patch that loads such a pool would fail every LXD start after the schema has already been upgraded. The first
 * member to be upgraded cannot reveal this, because it only waits for the others.
 */
export function guardZfs({ reached }: PlannerContext): readonly Reason[] {
  const counts = reached.flatMap((member) => requireStaged(member).zfs.pools ?? []);
  const lacking = reached.filter((member) => {
    const { zfs } = requireStaged(member);
    return !hasZfsTools(zfs, zfs.module);
  });
  if (counts.length === 0) {
    const members = memberNames(lacking.filter((member) => getZfsModuleVersion(member) !== null));
    return members.length === 0 ? [] : [{ code: 'probe-incomplete', says: { of: 'zfs-unread', members } }];
  }
  if (Math.max(...counts) === 0) return [];
  return groupBy(lacking, (member) => getZfsModuleVersion(member) ?? '').map(([, group]) => ({
    code: 'zfs-unsupported',
    says: {
      of: 'zfs-unsupported',
      members: memberNames(group),
      module: getZfsModuleVersion(group[0]),
      tools: requireStaged(group[0]).zfs.tools,
    },
  }));
}

/** Returns the major and minor version of the loaded ZFS module, such as `2.1`. */
function getZfsModuleVersion(member: ReachedMember): string | null {
  return toZfsSeries(requireStaged(member).zfs.module);
}

/** An old kernel is only a warning, because LXD documents that older kernels "should also work to some degree". */
export function buildHostWarnings({ reached }: PlannerContext): readonly PlanWarningParams[] {
  const old = reached.filter((member) => {
    const { kernel, kernelWanted } = requireStaged(member);
    return kernel !== null && kernelWanted !== null && compareVersions(kernel, kernelWanted) < 0;
  });
  const wanted = old[0] === undefined ? null : requireStaged(old[0]).kernelWanted;
  const snaps = [...new Set(reached.flatMap((member) => requireStaged(member).companions))];
  return [
    ...(wanted === null ? [] : [{ code: 'kernel-old', members: memberNames(old), wanted } as const]),
    ...(snaps.length === 0 ? [] : [{ code: 'microcloud', snaps } as const]),
  ];
}

/**
 * Lists the API extensions that a member currently has and the staged LXD lacks. Empty if the names could not be read.
 */
export function listRemovedExtensions({ reached }: PlannerContext): readonly string[] {
  const removed = reached.flatMap((member) => {
    const staged = new Set(findStagedBinary(member.facts)?.names ?? []);
    return staged.size === 0 ? [] : (member.installed?.names ?? []).filter((name) => !staged.has(name));
  });
  return [...new Set(removed)];
}

export function losesHealing(context: PlannerContext): boolean {
  return findHealingThreshold(context) !== null && listRemovedExtensions(context).includes('cluster_healing');
}

/**
 * Lists removed features that the cluster uses according to its database. A feature is also reported if its usage is
 * unknown.
 */
export function listRemovedFeatures(context: PlannerContext): readonly IrreversibleParams[] {
  const counts = context.reached.flatMap((member) => requireStaged(member).nvidiaRuntimeUses ?? []);
  const uses = counts.length === 0 ? null : Math.max(...counts);
  const losesNvidia = uses !== 0 && listRemovedExtensions(context).includes('nvidia_runtime');
  return [
    ...(losesHealing(context) ? [{ code: 'healing-removed' } as const] : []),
    ...(losesNvidia ? [{ code: 'nvidia-removed', uses } as const] : []),
  ];
}

/** With no member online and no patch file, the run cannot turn healing off. All members then start together. */
export function leavesHealingOn(context: PlannerContext, { rowFix }: VersionChange): boolean {
  return isReleaseBroken(context) && rowFix !== 'patch';
}
