/**
 * Builds commands that an operator can run manually, filled in with this cluster's values. The caller decides whether
 * they apply.
 */
import { memberNames } from '../../domain/diagnosis/rule-helpers.ts';
import type { ManualCommandParams, ManualRefreshParams } from '../../domain/message-params/actions.ts';
import { groupBy, findNewestBuild, findClusterTrack, isOffTrack, type Build } from './builds.ts';
import { listLatentSkewRows, buildLiveStatements, requireLiveWriter } from './live-rows.ts';
import { inPhase, type PlannerContext, type ReachedMember } from './planner-context.ts';

export function isDevmode(members: readonly ReachedMember[]): boolean {
  return members.some(({ facts }) => facts.snap?.devmode === true);
}

/**
 * Builds the commands that upgrade every older member to the newest build. LXD always allows this, and it needs no SQL.
 */
export function buildManualRollForward(context: PlannerContext): ManualCommandParams | null {
  const newest = findNewestBuild(context);
  if (newest === null) return null;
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
export function buildManualSql(context: PlannerContext): ManualCommandParams {
  const { member } = requireLiveWriter(context);
  return {
    of: 'sql',
    member,
    isFirst: listLatentSkewRows(context).length > 0,
    statements: buildLiveStatements(context, 0),
  };
}

/** Builds the command that removes a single dead member through LXD itself, which requires an online member. */
export function buildManualMemberRemoval(context: PlannerContext): ManualCommandParams | null {
  const serving = inPhase(context, 'serving')[0];
  const unreached = context.members.filter(({ facts }) => facts === null);
  const [only] = unreached;
  if (serving === undefined || only === undefined || unreached.length > 1) return null;
  return { of: 'remove-dead', dead: only.member, serving: serving.member };
}

export function buildManualStart(context: PlannerContext): ManualCommandParams | null {
  const stopped = inPhase(context, 'stopped');
  if (stopped.length === 0) return null;
  const isReset = stopped.some(({ facts }) => facts.unit?.activeState === 'failed');
  return { of: 'start', members: memberNames(stopped), isReset };
}
