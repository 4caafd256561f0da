/** Stages that bring members to one build: refresh them in parallel, then correct the nodes table if necessary. */
import type { StepParams } from '../../domain/plan/step-kinds.ts';
import type { RunId } from '../../domain/common/ids.ts';
import { getHealingPatchParams, withHealingDisabled } from './healing.ts';
import type { PlannerContext, ReachedMember } from './planner-context.ts';
import {
  buildAwaitConsumedStage,
  buildBackupStage,
  buildLiveSqlStage,
  READY_AFTER_START_TIMEOUT_S,
  READY_TIMEOUT_S,
  buildRemovePatchStage,
  getPlanRunId,
  SQL_TTL_S,
  buildWritePatchStage,
  type StageDraft,
} from './stage-drafts.ts';
import { listStuckMembers, buildRowFixParams, findUnchangedWriter, type VersionChange } from './version-change.ts';

/**
 * Timeout for open `lxc` sessions to end, in seconds. A command such as `lxc list` finishes quickly, but a shell in an
 * instance may not.
 */
const ASK_SNAPD_TIMEOUT_S = 60;
/** To restore the previous revision, snapd stops LXD, which takes up to 320 s if the daemon does not exit by itself. */
const END_CHANGE_TIMEOUT_S = 420;
/** Stopping the systemd unit can take 320 s, and snapd may have to download the revision first. */
const REFRESH_TIMEOUT_S = 900;
const PATCH_TTL_S = 300;

export function buildVersionChangeStages(
  context: PlannerContext,
  change: VersionChange,
  { hold = false } = {},
): readonly StageDraft[] {
  const run = getPlanRunId(context);
  const unheld = context.reached.filter(({ facts }) => hold && facts.snap?.held === false);
  const changing = change.changing.map(({ member }) => member);
  return withHealingDisabled(context, [
    buildBackupStage(context, run, false),
    {
      members: listStuckMembers(change.changing),
      paramsFor: (member) => ({
        kind: 'end-change',
        revision: requireTargetRevision(change, member),
        waitS: END_CHANGE_TIMEOUT_S,
      }),
    },
    {
      members: changing,
      paramsFor: (member) => ({
        kind: 'ask-snapd',
        revision: requireTargetRevision(change, member),
        waitS: ASK_SNAPD_TIMEOUT_S,
      }),
    },
    { members: unheld, paramsFor: () => ({ kind: 'hold-refreshes' }) },
    {
      members: changing,
      paramsFor: (member) => ({
        kind: 'refresh',
        revision: requireTargetRevision(change, member),
        waitS: REFRESH_TIMEOUT_S,
      }),
    },
    ...buildRowFixStages(context, change, run),
  ]);
}

/**
 * Builds the stages that correct the nodes table once all members have the target build, and then wait until every
 * member is ready. If `wait` measures downtime (`timed`), it starts immediately after the patch file is written.
 */
export function buildRowFixStages(
  context: PlannerContext,
  change: VersionChange,
  run: RunId,
  wait: Extract<StepParams, { readonly kind: 'await-ready' }> = {
    kind: 'await-ready',
    waitS: change.rowFix === 'patch' ? READY_TIMEOUT_S : READY_AFTER_START_TIMEOUT_S,
  },
): readonly StageDraft[] {
  const ready: StageDraft = { members: context.reached, paramsFor: () => wait };
  const writer = findUnchangedWriter(context, change.changing);
  if (change.rowFix === 'sql' && writer !== null) {
    return [buildLiveSqlStage(writer, run, [buildRowFixParams(change, SQL_TTL_S)]), ready];
  }
  if (change.rowFix !== 'patch') return [ready];
  // Every member is crash-looping at this point, so all of them get the patch file.
  return [
    {
      members: context.reached,
      paramsFor: (member) => ({ kind: 'check-refreshed', revision: requireTargetRevision(change, member) }),
    },
    buildWritePatchStage(context.reached, run, {
      ...buildRowFixParams(change, PATCH_TTL_S),
      ...getHealingPatchParams(context),
    }),
    buildAwaitConsumedStage(wait.timed === true ? [] : context.reached),
    ready,
    buildRemovePatchStage(context, run),
  ];
}

function requireTargetRevision({ target }: VersionChange, { member, architecture }: ReachedMember): string {
  const revision = target.revisions.get(architecture ?? '');
  if (revision === undefined) throw new Error(`no revision for the architecture of ${member}`);
  return revision;
}
