/**
 * Builds commands that an operator can run manually, filled in with this cluster's values. The caller decides whether
 * they apply.
 */
import type { MemberCommand, ShellCommand } from '../../domain/remediation/shell-command.ts';
import { memberNames, type MemberName } from '../../domain/common/ids.ts';
import type { ManualRefreshParams, VersionMove } from '../../domain/plan/actions.ts';
import { listInstalledSeries } from '../../domain/observation/release.ts';
import { groupBy, findNewestBuild, findClusterTrack, isOffTrack, type Build } from './builds.ts';
import type { PlannerContext, ReachedMember } from './planner-context.ts';

export function isDevmode(members: readonly ReachedMember[]): boolean {
  return members.some(({ facts }) => facts.snap?.devmode === true);
}

/** Finds how to upgrade every older member to the newest build. LXD always allows this, and it needs no SQL. */
export function findRollForward(context: PlannerContext): VersionMove | null {
  const newest = findNewestBuild(context);
  if (newest === null || !context.pkg.hasSnapd) return null;
  const clusterTrack = findClusterTrack(context);
  const offTrack = context.reached.filter((member) => isOffTrack(context, member, clusterTrack));
  // Roll back only the members that are ahead on another track. Upgrading the others to that track would migrate the
  // database irreversibly.
  if (offTrack.length > 0) return { of: 'roll-back', ...buildRefreshCommands(offTrack, newest) };
  // Without a track that is known to be the cluster's, the newest build may be on the wrong one.
  if (clusterTrack === null && listInstalledSeries(context.input.releases, context.reached).length > 1) return null;
  const older = context.reached.filter(({ installed }) => (installed?.extensions ?? 0) < newest.extensions);
  return older.length === 0 ? null : { of: 'roll-forward', ...buildRefreshCommands(older, newest) };
}

function buildRefreshCommands(members: readonly ReachedMember[], { version, revisions }: Build) {
  const refreshes = groupBy(members, ({ architecture }) => architecture ?? '').map(
    ([architecture, group]): ManualRefreshParams => ({
      members: memberNames(group),
      revision: revisions.get(architecture) ?? null,
      architecture: architecture === '' ? null : architecture,
      isDevmode: isDevmode(group),
    }),
  );
  return { members: memberNames(members), version, refreshes };
}

export function runOn(members: readonly MemberName[], ...commands: readonly ShellCommand[]): readonly MemberCommand[] {
  return commands.flatMap((run) => members.map((member) => ({ member, run })));
}
