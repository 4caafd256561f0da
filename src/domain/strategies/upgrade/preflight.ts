/** What the staged snap needs of the hosts, and what it drops, compared with what the cluster has and uses. */
import { namesOf } from '../../diagnosis/text.ts';
import { compareVersions } from '../../observation/release.ts';
import type { LastingSays, WarningSays } from '../../message-params/plan.ts';
import { groupBy } from '../shared/builds.ts';
import { healingOf } from '../shared/healing.ts';
import type { Reason } from '../shared/reasons.ts';
import type { PlannerView, ReachedMember } from '../shared/view.ts';
import { requireStaged } from './target.ts';

/**
 * The snap picks its ZFS tools by the version of the loaded module. Without them a pool is unavailable, and a data patch that loads it stops
 * every start, after the schema was raised. The first member cannot show that: it only waits.
 */
export function guardZfs({ reached }: PlannerView): readonly Reason[] {
  const counts = reached.flatMap((member) => requireStaged(member).zfs.pools ?? []);
  const lacking = reached.filter((member) => !hasZfsTools(member));
  if (counts.length === 0) {
    const members = namesOf(lacking.filter((member) => moduleOf(member) !== null));
    return members.length === 0 ? [] : [{ code: 'probe-incomplete', says: { of: 'zfs-unread', members } }];
  }
  if (Math.max(...counts) === 0) return [];
  return groupBy(lacking, (member) => moduleOf(member) ?? '').map(([, group]) => ({
    code: 'zfs-unsupported',
    says: {
      of: 'zfs-unsupported',
      members: namesOf(group),
      module: moduleOf(group[0]),
      tools: requireStaged(group[0]).zfs.tools,
    },
  }));
}

function hasZfsTools(member: ReachedMember): boolean {
  const { tools, isExternal } = requireStaged(member).zfs;
  return isExternal || tools.includes(moduleOf(member) ?? '');
}

/** `2.1` */
function moduleOf(member: ReachedMember): string | null {
  return /^\d+\.\d+/.exec(requireStaged(member).zfs.module ?? '')?.[0] ?? null;
}

/** LXD says that an older kernel "should also work to some degree", so it is no refusal. */
export function hostWarnings({ reached }: PlannerView): readonly WarningSays[] {
  const old = reached.filter((member) => {
    const { kernel, kernelWanted } = requireStaged(member);
    return kernel !== null && kernelWanted !== null && compareVersions(kernel, kernelWanted) < 0;
  });
  const wanted = old[0] === undefined ? null : requireStaged(old[0]).kernelWanted;
  const snaps = [...new Set(reached.flatMap((member) => requireStaged(member).companions))];
  return [
    ...(wanted === null ? [] : [{ code: 'kernel-old', members: namesOf(old), wanted } as const]),
    ...(snaps.length === 0 ? [] : [{ code: 'microcloud', snaps } as const]),
  ];
}

/** API extensions that a member has now and the staged LXD lacks; empty where the names could not be read. */
export function lostExtensions({ reached }: PlannerView): readonly string[] {
  const lost = reached.flatMap((member) => {
    const { revision } = requireStaged(member);
    const staged = new Set(member.facts.binaries.find((one) => one.revision === revision)?.names ?? []);
    return staged.size === 0 ? [] : (member.installed?.names ?? []).filter((name) => !staged.has(name));
  });
  return [...new Set(lost)];
}

export function losesHealing(view: PlannerView): boolean {
  return healingOf(view) !== null && lostExtensions(view).includes('cluster_healing');
}

/** Lost extensions whose use the database shows. An unknown count is reported as well. */
export function lostFeatures(view: PlannerView): readonly LastingSays[] {
  const counts = view.reached.flatMap((member) => requireStaged(member).nvidiaRuntimeUses ?? []);
  const uses = counts.length === 0 ? null : Math.max(...counts);
  const losesNvidia = uses !== 0 && lostExtensions(view).includes('nvidia_runtime');
  return [
    ...(losesHealing(view) ? [{ code: 'healing-removed' } as const] : []),
    ...(losesNvidia ? [{ code: 'nvidia-removed', uses } as const] : []),
  ];
}
