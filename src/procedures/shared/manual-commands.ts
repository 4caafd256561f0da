/**
 * Builds commands that an operator can run manually, filled in with this cluster's values. The caller decides whether
 * they apply.
 */
import { memberNames } from '../../domain/diagnosis/rule-helpers.ts';
import type { ManualRefreshParams, RemediationStepParams, VersionMove } from '../../domain/message-params/actions.ts';
import type { MemberCommand, ShellCommand } from '../../domain/message-params/shell-command.ts';
import { groupBy, findNewestBuild, findClusterTrack, isOffTrack, type Build } from './builds.ts';
import { buildLiveStatements, requireLiveWriter } from './live-rows.ts';
import type { PlannerContext, ReachedMember } from './planner-context.ts';
import type { MemberName } from '../../domain/common/ids.ts';

export function isDevmode(members: readonly ReachedMember[]): boolean {
  return members.some(({ facts }) => facts.snap?.devmode === true);
}

export function buildManualRollForward(context: PlannerContext): RemediationStepParams | null {
  const move = findRollForward(context);
  if (move === null) return null;
  const commands = move.refreshes.flatMap(({ members, revision, ...snap }) =>
    revision === null ? [] : runOn(members, { of: 'refresh', revision, isDevmode: snap.isDevmode }),
  );
  // Refreshing only the members whose revision is known would leave the versions mixed.
  const isComplete = commands.length === move.members.length;
  return { action: 'change-version', members: move.members, commands: isComplete ? commands : [], move };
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

/**
 * Builds the statements that `sql-live` would run, on the same member. Throws if no online member can read the live
 * database.
 */
export function buildManualSql(context: PlannerContext): RemediationStepParams {
  const members = [requireLiveWriter(context).member];
  const statements = buildLiveStatements(context, 0).map((statement) => ({ of: 'sql', statement }) as const);
  return { action: 'correct-counts', members, commands: runOn(members, ...statements) };
}

export function runOn(members: readonly MemberName[], ...commands: readonly ShellCommand[]): readonly MemberCommand[] {
  return commands.flatMap((run) => members.map((member) => ({ member, run })));
}
