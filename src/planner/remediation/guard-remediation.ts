/**
 * Selects what satisfies the planner's guards: one action, with a command to run. The first reason determines it,
 * because the guards are ordered the way an operator has to resolve them. The remediation list uses it for a recovery
 * that would be refused, and a refusal uses it if the list has no step.
 */
import type { RefusalCode } from '../../domain/enums/refusal-codes.ts';
import type { Strategy } from '../../domain/enums/strategy-names.ts';
import { memberNames } from '../../domain/diagnosis/rule-helpers.ts';
import type { FindingKind } from '../../domain/finding/finding-kinds.ts';
import type { FindingRemediation } from '../../domain/finding/finding.ts';
import { buildNextCommand } from '../../domain/finding/remediation.ts';
import type { ActionParams, ManualTask, ManualCommandParams } from '../../domain/message-params/actions.ts';
import { buildManualUnlock } from '../../procedures/shared/guard-members.ts';
import {
  buildManualMemberRemoval,
  buildManualRollForward,
  buildManualSql,
  buildManualStart,
} from '../../procedures/shared/manual-commands.ts';
import { inPhase, type PlannerContext } from '../../procedures/shared/planner-context.ts';
import type { Reason } from '../../procedures/shared/reasons.ts';
import { findDiagnosedRemediation } from './explaining-findings.ts';
import { findStrategyBlockers } from '../select-strategy.ts';
import { getRules } from '../../procedures/index.ts';

export interface RefusalDetails {
  readonly reasons: readonly Reason[];
  /** The recommended strategy, if it can be planned now and the user requested a different one. */
  readonly possible: Strategy | null;
  /**
   * The blockers of the default strategy, `patch-in-place`. Used when `reasons` only say that the requested strategy
   * does not apply.
   */
  readonly defaultBlockers: readonly Reason[];
}

export function selectGuardRemediation(
  context: PlannerContext,
  { reasons, possible, defaultBlockers }: RefusalDetails,
): FindingRemediation {
  const cluster = context.input.cluster.name;
  if (possible !== null) {
    const action: ActionParams = {
      of: 'safe-now',
      byHand: getRules({ name: possible }).manualCommands?.(context) ?? null,
    };
    return { act: action, command: buildNextCommand('recover', cluster, { strategy: possible }) };
  }
  const clusterReason = reasons.find(isAboutCluster);
  // No recovery can be planned now, so a user who must recover first is pointed to whatever blocks the recovery.
  const useDefaultBlockers = clusterReason === undefined || clusterReason.code === 'recover-first';
  const first = useDefaultBlockers ? defaultBlockers.find(isAboutCluster) : clusterReason;
  if (first === undefined) return { act: { of: 'ask-again' }, command: buildNextCommand('recover', cluster) };
  const startRemediation = useDefaultBlockers && NEEDS_VERSION_CHANGE.has(first.code) ? suggestStart(context) : null;
  return startRemediation ?? findRemediation(context, first) ?? suggestExplain(context, 'see-why');
}

type ExplainAction = 'see-why' | 'see-measurement' | 'see-member' | 'decide-version';

function suggestExplain({ input }: PlannerContext, of: ExplainAction): FindingRemediation {
  return { act: { of }, command: buildNextCommand('explain', input.cluster.name) };
}

/** Builds a remediation in which the operator acts outside Lockstep and then runs `status` again. */
function suggestThenStatus({ input }: PlannerContext, action: ActionParams): FindingRemediation {
  return { act: action, command: buildNextCommand('status', input.cluster.name) };
}

/** Builds a remediation from commands that the operator runs directly on the members. */
function suggestManualCommands(
  context: PlannerContext,
  commands: ManualCommandParams | null,
): FindingRemediation | null {
  return commands === null ? null : suggestThenStatus(context, { of: 'by-hand', does: commands });
}

/**
 * Refusals that call for a version change. Stopped members must be started before they can be moved to a common build.
 */
const NEEDS_VERSION_CHANGE: ReadonlySet<RefusalCode> = new Set(['mixed-binaries', 'roll-forward']);

/** Whether the reason describes a cluster problem, as opposed to a strategy that does not apply. */
function isAboutCluster({ code }: Reason): boolean {
  return code !== 'strategy-not-available';
}

function findRemediation(context: PlannerContext, { code }: Reason): FindingRemediation | null {
  return findDiagnosedRemediation(context, code) ?? REMEDIATION_BUILDERS[code]?.(context) ?? null;
}

/**
 * Returns SQL for the operator to run only if the `sql-live` strategy could be planned. SQL that its guards refuse is
 * no safer when run by hand.
 */
function findManualSql(context: PlannerContext): ManualCommandParams | null {
  return findStrategyBlockers(context, 'sql-live').length > 0 ? null : buildManualSql(context);
}

/**
 * Suggests correcting the nodes table with manual SQL if that is safe, or else resolving whatever blocks `sql-live`. A
 * waiting member rewrites its own row within a minute.
 */
const suggestFixRows: RemediationBuilder = (context) => {
  const [blocked] = findStrategyBlockers(context, 'sql-live').filter(isAboutCluster);
  return blocked === undefined
    ? (suggestLiveSql(context) ?? suggestManualTask('wait-minute')(context))
    : findRemediation(context, blocked);
};

type RemediationBuilder = (context: PlannerContext) => FindingRemediation | null;

function suggestManualTask(task: ManualTask): (context: PlannerContext) => FindingRemediation {
  return (context) => suggestThenStatus(context, { of: 'chore', chore: task });
}

const suggestStart: RemediationBuilder = (context) => suggestManualCommands(context, buildManualStart(context));
const suggestRollForward: RemediationBuilder = (context) =>
  suggestManualCommands(context, buildManualRollForward(context));
const suggestLiveSql: RemediationBuilder = (context) => suggestManualCommands(context, findManualSql(context));

const suggestAlignVersions: RemediationBuilder = (context) =>
  suggestRollForward(context) ?? suggestManualTask('one-revision')(context);

const UNREACHABLE_FINDINGS: readonly FindingKind[] = [
  'host-key-changed',
  'auth-failed',
  'sudo-refused',
  'program-missing',
  'program-refused',
  'member-unreachable',
];

/**
 * Returns the remediation of the first finding of one of these kinds. The diagnosis knows in more detail why a member
 * could not be probed.
 */
function findFindingRemediation({ input }: PlannerContext, kinds: readonly FindingKind[]): FindingRemediation | null {
  return input.diagnosis.findings.find(({ kind }) => kinds.includes(kind))?.way ?? null;
}

const REMEDIATION_BUILDERS: Readonly<Partial<Record<RefusalCode, RemediationBuilder>>> = {
  'held-elsewhere': (context) => suggestManualCommands(context, buildManualUnlock(context)),
  'marker-unreadable': suggestManualTask('find-marker'),
  'in-step': (context) => suggestStart(context) ?? suggestThenStatus(context, { of: 'nothing' }),
  'host-key-changed': (context) => findFindingRemediation(context, ['host-key-changed']),
  'auth-failed': (context) => findFindingRemediation(context, ['auth-failed']),
  'sudo-refused': (context) => findFindingRemediation(context, ['sudo-refused']),
  'not-root': (context) => findFindingRemediation(context, ['not-root']),
  'program-missing': (context) => findFindingRemediation(context, ['program-missing']),
  'program-refused': (context) => findFindingRemediation(context, ['program-refused']),
  'member-unreachable': (context) =>
    findFindingRemediation(context, UNREACHABLE_FINDINGS) ?? suggestManualTask('reach-member')(context),
  'mixed-binaries': suggestAlignVersions,
  'roll-forward': suggestAlignVersions,
  'latent-skew': suggestFixRows,
  'schema-newer': suggestManualTask('forward-to-database'),
  'schema-inconsistent': suggestManualTask('one-version'),
  'local-schema-newer': suggestManualTask('forward-to-before'),
  'crossing-tracks': suggestManualTask('forward-to-track'),
  'unknown-version': (context) => suggestExplain(context, 'see-measurement'),
  'patch-left-over': suggestManualTask('move-patch'),
  'recovery-tarball': suggestManualTask('move-tarball'),
  'lxd-debug': suggestManualTask('move-debug'),
  'healing-on': (context) =>
    (inPhase(context, 'waiting').length > 0 ? suggestRollForward(context) : null) ??
    suggestManualTask('bring-back')(context),
  'disk-low': suggestManualTask('free-space'),
  'clock-skew': suggestManualTask('set-clocks'),
  'refresh-in-progress': suggestManualTask('await-snapd'),
  'quorum-lost': (context) => suggestStart(context) ?? suggestManualTask('start-members')(context),
  'upgrade-waiting': (context) => suggestRollForward(context) ?? suggestManualTask('wait-minute')(context),
  'self-healing-version': (context) => suggestStart(context) ?? suggestManualTask('wait-minute')(context),
  'somebody-serves': (context) =>
    suggestLiveSql(context) ??
    suggestManualCommands(context, buildManualMemberRemoval(context)) ??
    suggestFixRows(context),
  'member-not-dead': (context) =>
    findFindingRemediation(context, UNREACHABLE_FINDINGS) ?? suggestExplain(context, 'see-member'),
  'several-odd-rows': suggestManualTask('bring-back-or-follow'),
  'running-differs-from-installed': (context) => suggestExplain(context, 'decide-version'),
  'probe-incomplete': suggestManualTask('wait-seconds'),
  'nobody-crash-loops': (context) => suggestStart(context) ?? suggestManualTask('wait-minute')(context),
  'confirm-stop': ({ input: { cluster } }) => ({
    act: { of: 'keep-running' },
    command: buildNextCommand('recover', cluster.name, { strategy: 'stop-patch-start', instances: 'keep' }),
  }),
  'stop-unsafe': (context) => {
    const strategy = inPhase(context, 'stopped').length > 0 ? 'stop-patch-start' : 'patch-in-place';
    return {
      act: { of: 'other-plan' },
      command: buildNextCommand('recover', context.input.cluster.name, { strategy }),
    };
  },
  'crash-loop-other-cause': (context) =>
    suggestThenStatus(context, { of: 'read-log', members: memberNames(inPhase(context, 'crash-looping', 'waiting')) }),
  'member-pending': suggestManualTask('end-join'),
  'own-row-missing': suggestManualTask('check-addresses'),
  'raft-damaged': suggestManualTask('follow-guide'),
  'inventory-mismatch': suggestManualTask('name-members'),
  'extension-bump-env': suggestManualTask('end-bump'),
  'not-clustered': suggestManualTask('check-host'),
  'lxd-missing': suggestManualTask('check-host'),
  'base-missing': suggestManualTask('bring-snaps'),
  'snapd-too-old': suggestManualTask('bring-snaps'),
  'local-buckets': suggestManualTask('move-buckets'),
  'zfs-unsupported': suggestManualTask('update-zfs'),
  'certificate-expired': suggestManualTask('renew-certificate'),
};
