/** The stages of an upgrade: prepare all members first, then install the new snap batch by batch. */
import { isOnline } from '../../domain/cluster/liveness.ts';
import { STOP_GATE_WAIT_S } from '../../domain/run/step-gates.ts';
import { buildBackupStage, getPlanRunId, type StageDraft } from '../shared/stage-drafts.ts';
import { buildCompareStage, buildRecordStage } from '../shared/comparison-stages.ts';
import { withHealingDisabled } from '../shared/healing.ts';
import { listStuckMembers, type VersionChange } from '../shared/version-change.ts';
import { buildRowFixStages } from '../shared/version-change-stages.ts';
import {
  listApprovedMembers,
  type PlannerContext,
  type ReachedMember,
  selectApprovedOrFirst,
} from '../shared/planner-context.ts';
import { type UpgradeBatch, planBatches } from './order.ts';
import { leavesHealingOn, losesHealing } from './preflight.ts';
import { listMembersToHold, listUnconfigured, requireStaged, requireStagedChange } from './target.ts';

/**
 * Timeout for open `lxc` sessions to end, in seconds. A command such as `lxc list` finishes quickly, but a shell in an
 * instance may not.
 */
const SESSION_TIMEOUT_S = 60;
const END_CHANGE_TIMEOUT_S = 420;
/**
 * Allows a busy host to stop LXD (up to 320 s for an old daemon), copy the snap's data and write its security profiles.
 */
const INSTALL_TIMEOUT_S = 900;
/** Timeout for LXD on an upgraded member to respond consistently, in seconds. */
const CHECK_TIMEOUT_S = 60;
/** The last member to be upgraded migrates the schema and applies data patches before it comes online. */
const UPGRADE_READY_TIMEOUT_S = 600;
/** LXD retries an unavailable pool or network once a minute. */
const RESOURCES_TIMEOUT_S = 75;
const CLEANUP_TIMEOUT_S = 300;

export function buildUpgradeStages(context: PlannerContext): readonly StageDraft[] {
  const change = requireStagedChange(context);
  const run = getPlanRunId(context);
  const { channel } = context.input;
  const dumper = selectApprovedOrFirst(
    context,
    'dump-database',
    context.pkg.hasSnapd ? [] : context.reached.filter(isOnline),
  );
  // Their apt may still be waiting for the other members, so it can only be finished after those.
  const unfinished = listUnconfigured(context).filter((one) => !change.changing.some(({ member }) => member === one));
  const compared =
    context.input.approved === undefined
      ? context.reached.filter(isOnline)
      : listApprovedMembers(context, 'record-instances').flat();
  const drafts = withHealingDisabled(context, [
    buildBackupStage(context, run, false),
    { members: dumper === null ? [] : [dumper], paramsFor: () => ({ kind: 'dump-database', run }) },
    {
      members: listStuckMembers(change.changing),
      paramsFor: (member) => ({
        kind: 'end-change',
        revision: requireStaged(member).revision,
        waitS: END_CHANGE_TIMEOUT_S,
      }),
    },
    buildCheckStagedStage(context.reached),
    buildRecordStage(compared),
    {
      members: context.reached,
      paramsFor: (member) => ({
        kind: 'prepare-upgrade',
        member: member.member,
        revision: requireStaged(member).revision,
        ...(typeof channel === 'string' ? { channel } : {}),
      }),
    },
    { members: listMembersToHold(context), paramsFor: () => ({ kind: 'hold-refreshes' }) },
    ...buildBatchStages(planBatches(context, change), change),
    ...buildRowFixStages(context, change, run, { kind: 'await-ready', waitS: UPGRADE_READY_TIMEOUT_S, timed: true }),
    buildInstallStage(unfinished, change),
    {
      members: context.reached,
      paramsFor: ({ member }) => ({ kind: 'check-resources', member, waitS: RESOURCES_TIMEOUT_S }),
    },
    // An upgraded member that waits for the others has not set up its networks yet, so all are compared at the end.
    buildCompareStage(compared),
    {
      members: context.reached,
      paramsFor: (member) => ({
        kind: 'tidy-upgrade',
        revision: requireStaged(member).revision,
        waitS: CLEANUP_TIMEOUT_S,
      }),
      after: 'verify',
    },
  ]);
  const isRestoring = ({ members: [first], paramsFor }: StageDraft): boolean =>
    first !== undefined && paramsFor(first).kind === 'healing-back';
  return losesHealing(context) || leavesHealingOn(context, change)
    ? drafts.filter((draft) => !isRestoring(draft))
    : drafts;
}

/**
 * After the first batch, the remaining members are checked again for open `lxc` sessions, which would otherwise stop
 * the upgrade at a later batch.
 */
function buildBatchStages(batches: readonly UpgradeBatch[], change: VersionChange): readonly StageDraft[] {
  return batches.flatMap((members, index) => {
    const rest = batches.slice(index + 1).flat();
    return [
      { ...buildInstallStage(members, change), ...buildBatchGate(members, index) },
      {
        members: rest.length === 0 ? [] : members,
        paramsFor: (member) => ({
          kind: 'check-upgraded',
          revision: requireStaged(member).revision,
          waitS: CHECK_TIMEOUT_S,
        }),
      },
      buildCheckStagedStage(index === 0 && rest.length > 1 ? rest : []),
    ];
  });
}

/** The first batch waits for users' operations, and each later one checks that the earlier ones have kept their instances. */
function buildBatchGate([first]: UpgradeBatch, index: number): Pick<StageDraft, 'gate'> {
  if (first === undefined) return {};
  const common = { member: first.member, waitS: STOP_GATE_WAIT_S };
  return {
    gate: index === 0 ? { ...common, check: 'idle' } : { ...common, check: 'instances', checksInstances: true },
  };
}

function buildCheckStagedStage(members: readonly ReachedMember[]): StageDraft {
  return {
    members,
    paramsFor: (member) => {
      const { revision, sha256 } = requireStaged(member);
      return { kind: 'check-staged', revision, sha256, waitS: SESSION_TIMEOUT_S };
    },
  };
}

function buildInstallStage(members: UpgradeBatch, { rowFix }: VersionChange): StageDraft {
  return {
    members,
    paramsFor: (member) => ({
      kind: 'install-staged',
      revision: requireStaged(member).revision,
      waitS: INSTALL_TIMEOUT_S,
      ...(rowFix === 'patch' ? { settles: true } : {}),
    }),
  };
}
