/** Text of `recover`: its cards, its strategies, and why a strategy does not apply. */
import { parseReleaseVersion } from '../../domain/observation/release.ts';
import { getStoredFacts } from '../../domain/plan/plan-facts.ts';
import type { RunType } from '../../domain/common/operation-names.ts';
import type { StepParams, StepKind } from '../../domain/plan/step-kinds.ts';
import type { MemberName } from '../../domain/common/ids.ts';
import { findDowngradeWarning, type Plan } from '../../domain/plan/plan.ts';
import type { StepParamsOf } from '../../domain/plan/step-type.ts';
import type { PlanStep } from '../../domain/plan/step.ts';
import { capitalize, truncateSentences, plural, listAll, inflect } from '../../text/grammar.ts';
import { PATCHED_DOWNTIME, formatHoldAdvice, formatStoredEffects } from '../shared/effect-messages.ts';
import { MAX_IRREVERSIBLE_LENGTH, formatInstanceImpact } from '../shared/messages.ts';
import type { ProcedureMessages } from '../procedure.ts';
import type { Recovery } from '../../domain/common/strategy-names.ts';
import { formatDefaultStageTitle } from '../shared/step-messages.ts';
import type { StrategyRefusals, DeadRowRefusals, RollbackRefusals } from '../../domain/plan/refusal-params.ts';
import type { RefusalMessages } from '../../text/refusal-messages.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';

export const RECOVERY_MESSAGES: ProcedureMessages<RunType> = {
  summary: 'a strategy from a newer Lockstep version',
  refusalTitle: (cluster) => `Cannot recover ${cluster}`,
  noun: () => 'recovery',
  action: () => ({ verb: 'recover', object: 'the cluster' }),
  success: (_, { givenUp }) => (givenUp === undefined ? 'recovered' : `recovered without ${givenUp.member}`),
  describe(plan) {
    const pkg = getPackaging(plan);
    const steps = plan.stages.flatMap((stage) => stage.steps);
    const downgrade = findDowngradeWarning(plan);
    return {
      action: formatAction(plan, steps),
      downtime: formatRecoveryDowntime(plan, steps),
      instances: formatInstanceImpact(plan, pkg),
      rollback: formatRecoveryRollback(plan, steps),
      warnings: downgrade === undefined ? [] : [formatHoldAdvice(plan.cluster, downgrade)],
    };
  },
  formatEffects: formatStoredEffects,
  replanCommand: (cluster) => `recover ${cluster}`,
};

interface StrategyText extends Pick<ProcedureMessages<Recovery>, 'label' | 'summary'> {
  /** Why an operator would or would not choose the strategy. Shown in the list of alternatives. */
  readonly rationale: string;
}

/** Describes the strategies for readers who do not know them by name. */
export const STRATEGY_MESSAGES: Readonly<Record<Recovery, StrategyText>> = {
  'sql-live': {
    label: 'live database update',
    summary: 'correct the recorded API extension counts through an online member',
    rationale: 'Corrects the counts in the live database. No service is stopped and no instance is affected.',
  },
  'patch-in-place': {
    label: 'database patch',
    summary:
      'correct the recorded API extension counts with a one-time patch file on every crash-looping member, without stopping anything',
    rationale: 'No service is stopped and no instance is affected.',
  },
  'stop-patch-start': {
    label: 'database patch with LXD restart',
    summary: 'stop LXD on all members, correct the recorded API extension counts, and start all members together',
    rationale: 'The traditional runbook. It stops every daemon first, which is more disruptive than necessary.',
  },
  'align-revision': {
    label: 'refresh to one version',
    summary: 'put all members on the same LXD revision',
    rationale: 'Refreshes the members that differ, in parallel. Instances keep running.',
  },
  'planned-downgrade': {
    summary: 'downgrade all members together',
    rationale: 'Downgrades all members together. Use it only if you intend to downgrade.',
  },
  rollback: { summary: 'undo an earlier run', rationale: 'Undoes the specified run.' },
  'unblock-dead-row': {
    label: 'database patch for a dead member',
    summary: 'correct the recorded API extension count of a dead member that blocks the others',
    rationale: 'Excludes the unreachable member. Requires approval from a break-glass approver.',
  },
};

function listStepParams<K extends StepKind>(steps: readonly PlanStep[], kind: K): readonly StepParamsOf<K>[] {
  return steps.map(({ call }): StepParams => call).filter((call): call is StepParamsOf<K> => call.kind === kind);
}

function listStepMembers(steps: readonly PlanStep[], ...kinds: readonly StepKind[]): readonly MemberName[] {
  return [...new Set(steps.filter(({ call }) => kinds.includes(call.kind)).map(({ member }) => member))];
}

/** Names the version too, if a member has that revision or the request named it. */
function formatRevision(plan: Plan, revision: string): string {
  const known = getStoredFacts(plan).flatMap((fact) =>
    fact.of === 'build' && fact.is.revision === revision ? [fact.is.version] : [],
  );
  const version = parseReleaseVersion(known[0] ?? plan.to ?? '');
  return version === null ? `revision ${revision}` : `${version} (revision ${revision})`;
}

function formatAction(plan: Plan, steps: readonly PlanStep[]): string {
  const pkg = getPackaging(plan);
  if (steps.every(({ call }) => call.kind === 'remove-patch'))
    return 'Withdraw a database change that LXD has not applied.';
  const [refresh] = listStepParams(steps, 'refresh');
  const stops = listStepMembers(steps, 'stop-serving', 'stop-not-ready', 'stop-plain');
  const correction = listStepMembers(steps, 'write-patch', 'run-sql').length > 0 ? formatCorrection(plan) : null;
  if (refresh !== undefined) {
    const members = formatMembers(listStepMembers(steps, 'refresh'), plan);
    const change = `Refresh LXD on ${members} to ${formatRevision(plan, refresh.revision)}`;
    return correction === null ? `${change}.` : `${change}, and ${correction}.`;
  }
  if (stops.length > 0)
    return `Stop LXD on ${formatMembers(stops, plan)}, ${correction === null ? '' : `${correction}, `}and start LXD again.`;
  if (correction !== null) return `${capitalize(correction)}, so that LXD can start. Nothing is stopped.`;
  return plan.stages.map((stage) => formatDefaultStageTitle(plan.strategy, stage, pkg)).join('; ');
}

/** The Details view has the table, the counts and the patch file. */
function formatCorrection({ givenUp }: Plan): string {
  return givenUp === undefined
    ? 'make the cluster database accept the installed LXD version'
    : `make the cluster database stop waiting for ${givenUp.member}'s LXD version`;
}

function formatMembers(members: readonly string[], { baseline }: Plan): string {
  const all = baseline.targets.length;
  if (members.length === all && all > 1) return `all ${all} members`;
  return members.length <= 3 ? members.join(', ') : `${members.length} members`;
}

function formatRecoveryDowntime({ outage }: Plan, steps: readonly PlanStep[]): string {
  const serving = listStepMembers(steps, 'stop-serving', 'stop-plain');
  const refreshed = listStepMembers(steps, 'refresh');
  if (serving.length > 0) return 'The whole API is down for about a minute.';
  const isPatched = listStepMembers(steps, 'write-patch').length > 0;
  if (refreshed.length > 0) {
    const isTotal = typeof outage !== 'string' && outage.code === 'moved' && outage.serving.length === 0;
    const scope = isTotal ? 'The whole API is down' : `LXD is down on ${plural(refreshed.length, 'member')}`;
    return `${scope}, ${isPatched ? `for ${PATCHED_DOWNTIME}` : 'usually for less than a minute'}.`;
  }
  if (listStepMembers(steps, 'stop-not-ready').length > 0) return 'None added. The API should be back within a minute.';
  return isPatched ? 'None added. The API is usually back within 30 s.' : 'None.';
}

function formatRecoveryRollback(plan: Plan, steps: readonly PlanStep[]): string {
  if (listStepMembers(steps, 'write-patch').length > 0) return formatPatchRollback(plan);
  const [first] = formatStoredEffects(plan).irreversible;
  return first === undefined
    ? 'All changes can be undone.'
    : `Not reversible. ${truncateSentences(first, MAX_IRREVERSIBLE_LENGTH)}`;
}

/** Says how to return to the newer LXD after a patch, if the plan allows it. The Details view has the command. */
function formatPatchRollback({ rollback }: Plan): string {
  const code = typeof rollback === 'string' ? null : rollback.code;
  if (code === 'forward') return 'Only by upgrading all members again.';
  return code === 'back-up' ? 'Only by refreshing all members to their previous revision.' : 'None.';
}

export const STRATEGY_REFUSALS: RefusalMessages<keyof StrategyRefusals> = {
  'target-not-taken': () => '--to requires --strategy planned-downgrade or --strategy align-revision.',
  'nobody-serves': () => 'No member is known to be online, so there is no live database to write to.',
  'live-unread': ({ members }) =>
    `${listAll(members)} ${inflect(members.length, 'is', 'are')} online, but the live database could not be read through ${inflect(members.length, 'it', 'them')}.`,
  'no-row-wrong': () => 'No API extension count in the nodes table is known to be wrong.',
  'row-schemas-differ': ({ members }) =>
    `The schema recorded for ${listAll(members)}, the schema of the LXD installed there and the database schema do not all match.`,
  'nothing-to-patch': ({ members }) =>
    `${listAll(members)} ${inflect(members.length, 'is', 'are')} waiting, but no recorded API extension count is too high, so there is nothing to patch.`,
  'nothing-to-repair': ({ stopped }, pkg) =>
    stopped.length === 0
      ? `${pkg.comparesExtensionCount ? 'No recorded API extension count is too high' : 'The cluster is healthy'}, so there is nothing to recover.`
      : `No recorded API extension count is too high. LXD is just stopped on ${listAll(stopped)}.`,
  'live-instead': ({ members }) =>
    `${listAll(members)} ${inflect(members.length, 'is', 'are')} online, so the recorded counts can be corrected in the live database without a patch file.`,
  'has-fix': () =>
    'No patch is needed, because this LXD version has the upstream fix: each member updates its own row and waits for the others.',
  'nobody-loops': ({ waiting }) =>
    waiting.length === 0
      ? 'No member is crash-looping, so none would restart and apply a patch file.'
      : `No member is crash-looping, and ${listAll(waiting)} ${inflect(waiting.length, 'is', 'are')} waiting. Before LXD 5.21.4, a patch file has no effect on a waiting member, because the daemon rewrites its own row.`,
  'one-file-not-enough': ({ members }) =>
    `LXD is stopped on ${listAll(members)}. Patching in place works only while every member keeps restarting.`,
  'stop-ends-lxcfs': ({ members }) =>
    `The snap on ${listAll(members)} cannot stop a daemon that is not ready without also killing LXCFS, which its running containers depend on.`,
  'instances-uncounted': () => 'The running instances on an online member could not be counted.',
  'confirm-stop': ({ members, instances }) =>
    `This would stop ${instances} ${inflect(instances, 'instance', 'instances')} on ${listAll(members)}. To confirm, add --confirm-stop ${instances}.`,
};

export const DEAD_ROW_REFUSALS: RefusalMessages<keyof DeadRowRefusals> = {
  'all-answer': () => 'All configured members are reachable, so there is no dead member to exclude.',
  'several-silent': ({ members }) =>
    `${listAll(members)} are unreachable. Only one member can be excluded, and it must be clear which one.`,
  'host-answers': ({ members }) =>
    `The host of ${listAll(members)} responds but could not be probed. It is not dead, and LXD may be running there.`,
  'heard-of': ({ members }) =>
    `The cluster had a heartbeat from ${listAll(members)} within the last minute. It is not dead, only unreachable from Lockstep.`,
  'remove-instead': ({ members }) =>
    `${listAll(members)} ${inflect(members.length, 'is', 'are')} online, so remove the dead member there with LXD itself, and correct the recorded counts with sql-live.`,
  'stopped-beside': ({ members }) =>
    `LXD is stopped on ${listAll(members)}. It must be running before Lockstep can tell whether the dead member's row blocks it.`,
  'anything-newer': ({ schema, known }) =>
    `The database or a row in the nodes table has schema ${schema}, but this LXD supports only schema ${known}. The only fix is to upgrade.`,
  'schemas-differ': ({ schema }) =>
    `The database or a row in the nodes table does not have schema ${schema}, which all reachable members have. Lockstep corrects only API extension counts.`,
  'other-rows-odd': ({ members }) =>
    `The nodes table does not match the installed LXD on ${listAll(members)} either, so the dead member's row is not the only problem.`,
  'not-held-back': ({ members }) =>
    `Lockstep cannot confirm that ${listAll(members)} ${inflect(members.length, 'is', 'are')} blocked by the dead member's row.`,
  'row-fits': ({ member }) =>
    `The version recorded for ${member} matches all other members, so its row blocks nothing.`,
  'row-not-compared': ({ member, state }) => `${member} is ${state}, so LXD ignores its row when it compares versions.`,
};

export const ROLLBACK_REFUSALS: RefusalMessages<keyof RollbackRefusals> = {
  'no-run-named': () =>
    `A rollback undoes one run that wrote a patch. Specify the run with --of (/lxd runs lists them). Lockstep never restores backups: LXD itself undoes a restore on a single member, and restoring all members is a manual emergency procedure.`,
  'given-up': ({ member }) =>
    `LXD has already applied the patch, and restoring the old API extension count would block the cluster again. Put ${member} on the same LXD version as the others, or remove it from the cluster.`,
  'undone-already': () => 'All members already have the LXD version that they had before that run.',
  'rows-above-undo': () =>
    'The nodes table records more API extensions than the version from before that run has, so a refresh alone would not be enough.',
};
