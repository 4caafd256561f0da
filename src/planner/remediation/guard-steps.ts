/**
 * Drafts the step that satisfies the planner's guards. The first reason determines it, because the guards are ordered
 * the way an operator has to resolve them. The list has this step before a recovery that would be refused, and a
 * refusal has it if the list is empty.
 */
import type { RefusalCode } from '../../domain/enums/refusal-codes.ts';
import type { Strategy } from '../../domain/enums/strategy-names.ts';
import { memberNames } from '../../domain/diagnosis/rule-helpers.ts';
import type { FindingKind } from '../../domain/finding/finding-kinds.ts';
import { buildNextCommand } from '../../domain/finding/remediation.ts';
import type {
  ActionParams,
  ManualTask,
  NextCommand,
  RemediationStepParams,
} from '../../domain/message-params/actions.ts';
import { buildManualRollForward, buildManualSql } from '../../procedures/shared/manual-commands.ts';
import { inPhase, type PlannerContext } from '../../procedures/shared/planner-context.ts';
import type { Reason } from '../../procedures/shared/reasons.ts';
import { findStrategyBlockers } from '../select-strategy.ts';
import { getRules } from '../../procedures/index.ts';
import type { Finding } from '../../domain/finding/finding.ts';
import {
  type InstructedStep,
  draftFix,
  draftManual,
  draftStart,
  draftUnlock,
  withOwnInstructions,
} from './step-drafts.ts';
import type { RemediationAction } from '../../domain/enums/remediation-actions.ts';
import { findExplainingFinding } from './explaining-findings.ts';
import { listUnreachable } from '../../procedures/shared/evacuation.ts';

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

export interface GuardStep extends InstructedStep {
  /** The instructions name the exact fix, so they are worth a step even if a finding reports the same problem. */
  readonly isExact?: true;
}

type StepRule = (context: PlannerContext) => GuardStep | null;

export function draftGuardStep(
  context: PlannerContext,
  { reasons, possible, defaultBlockers }: RefusalDetails,
): GuardStep {
  if (possible !== null) {
    const byHand = getRules({ name: possible }).manualStep?.(context) ?? null;
    return draftOtherRequest(context, { of: 'safe-now', byHand }, { strategy: possible });
  }
  const clusterReason = reasons.find(isAboutCluster);
  // No recovery can be planned now, so a user who must recover first is pointed to whatever blocks the recovery.
  const useDefaultBlockers = clusterReason === undefined || clusterReason.code === 'recover-first';
  const first = useDefaultBlockers ? defaultBlockers.find(isAboutCluster) : clusterReason;
  if (first === undefined) return draftOtherRequest(context, { of: 'ask-again' }, {});
  const started = useDefaultBlockers && NEEDS_VERSION_CHANGE.has(first.code) ? start(context) : null;
  return started ?? draftFor(context, first) ?? explain('see-why')(context);
}

/** Stopped members must be started before they can be moved to a common build. */
const NEEDS_VERSION_CHANGE: ReadonlySet<RefusalCode> = new Set(['mixed-binaries', 'roll-forward']);

/** Whether the reason describes a cluster problem, as opposed to a strategy that does not apply. */
function isAboutCluster({ code }: Reason): boolean {
  return code !== 'strategy-not-available';
}

function draftFor(context: PlannerContext, { code }: Reason): GuardStep | null {
  return deferTo(findExplainingFinding(context, code)) ?? STEP_RULES[code]?.(context) ?? null;
}

/** A finding says more precisely what is wrong than the guard that it trips, so the recovery waits for its steps. */
export function deferTo(finding: Finding | null | undefined): GuardStep | null {
  return finding ? { ...draftFix('recover', [], []), way: finding.way, blockedBy: [finding] } : null;
}

function draftOtherRequest({ input }: PlannerContext, act: ActionParams, options: NextCommand['options']): GuardStep {
  return {
    ...draftFix('recover', [], []),
    way: { act, command: buildNextCommand('recover', input.cluster.name, options) },
  };
}

function draftExact(context: PlannerContext, step: RemediationStepParams | null): GuardStep | null {
  if (step === null) return null;
  return { ...withOwnInstructions(context, { ...step, isManual: step.commands.length === 0 }), isExact: true };
}

function explain(of: 'see-why' | 'see-measurement' | 'see-member' | 'decide-version') {
  return ({ input }: PlannerContext): GuardStep => ({
    ...draftManual('investigate', []),
    way: { act: { of }, command: buildNextCommand('explain', input.cluster.name) },
  });
}

/** The operator acts outside Lockstep and then runs `status` again. */
function task(chore: ManualTask, action: RemediationAction = 'investigate'): StepRule {
  return (context) => {
    const members = action === 'change-version' ? memberNames(context.reached) : [];
    const draft = action === 'wait' ? draftFix(action, [], []) : draftManual(action, members);
    return withOwnInstructions(context, draft, { of: 'chore', chore });
  };
}

function sameAs(...kinds: readonly FindingKind[]): StepRule {
  return ({ input }) => deferTo(input.diagnosis.findings.find(({ kind }) => kinds.includes(kind)));
}

function firstOf(...rules: readonly StepRule[]): StepRule {
  return (context) => rules.reduce<GuardStep | null>((step, rule) => step ?? rule(context), null);
}

const waitMinute = task('wait-minute', 'wait');
const unreachable = sameAs(
  'host-key-changed',
  'auth-failed',
  'sudo-refused',
  'program-missing',
  'program-refused',
  'member-unreachable',
);
const rollForward: StepRule = (context) => draftExact(context, buildManualRollForward(context));
const alignVersions = firstOf(rollForward, task('one-revision', 'change-version'));

const start: StepRule = (context) => {
  const stopped = memberNames(inPhase(context, 'stopped'));
  return stopped.length === 0 ? null : draftExact(context, draftStart(context, stopped));
};

/** SQL that the guards of `sql-live` refuse is no safer when run by hand. */
const liveSql: StepRule = (context) =>
  findStrategyBlockers(context, 'sql-live').length > 0 ? null : draftExact(context, buildManualSql(context));

/** Corrects the nodes table, or resolves what blocks that. A waiting member rewrites its own row within a minute. */
const fixRows: StepRule = (context) => {
  const blocker = findStrategyBlockers(context, 'sql-live').find(isAboutCluster);
  return blocker === undefined ? firstOf(liveSql, waitMinute)(context) : draftFor(context, blocker);
};

/** LXD itself can remove a single dead member, as long as another one is online. */
const bringBack: StepRule = (context) => {
  const [member, ...others] = listUnreachable(context);
  if (member === undefined || others.length > 0 || inPhase(context, 'serving').length === 0) return null;
  return {
    ...withOwnInstructions(context, draftManual('reach-host', [member]), { of: 'bring-back', member }),
    isExact: true,
  };
};

const STEP_RULES: Readonly<Partial<Record<RefusalCode, StepRule>>> = {
  'held-elsewhere': (context) => {
    const step = draftUnlock(context, []);
    return step && { ...step, isExact: true };
  },
  'not-a-snap': (context) => withOwnInstructions(context, draftManual('investigate', []), { of: 'ask-again' }),
  'marker-unreadable': task('find-marker', 'release-lock'),
  'in-step': (context) =>
    start(context) ?? withOwnInstructions(context, draftManual('investigate', []), { of: 'nothing' }),
  'host-key-changed': sameAs('host-key-changed'),
  'auth-failed': sameAs('auth-failed'),
  'sudo-refused': sameAs('sudo-refused'),
  'not-root': sameAs('not-root'),
  'program-missing': sameAs('program-missing'),
  'program-refused': sameAs('program-refused'),
  'member-unreachable': firstOf(unreachable, task('reach-member')),
  'mixed-binaries': alignVersions,
  'roll-forward': alignVersions,
  'latent-skew': fixRows,
  'schema-newer': task('forward-to-database', 'change-version'),
  'schema-inconsistent': task('one-version', 'change-version'),
  'local-schema-newer': task('forward-to-before', 'change-version'),
  'crossing-tracks': task('forward-to-track', 'change-version'),
  'unknown-version': explain('see-measurement'),
  'patch-left-over': task('move-patch', 'remove-leftover'),
  'recovery-tarball': task('move-tarball', 'remove-leftover'),
  'lxd-debug': task('move-debug', 'remove-leftover'),
  'healing-on': (context) =>
    (inPhase(context, 'waiting').length > 0 ? rollForward(context) : null) ?? task('bring-back')(context),
  'disk-low': task('free-space'),
  'clock-skew': task('set-clocks', 'sync-clocks'),
  'refresh-in-progress': task('await-snapd'),
  'quorum-lost': firstOf(start, task('start-members')),
  'upgrade-waiting': firstOf(rollForward, waitMinute),
  'self-healing-version': firstOf(start, waitMinute),
  'somebody-serves': firstOf(liveSql, bringBack, fixRows),
  'member-not-dead': firstOf(unreachable, explain('see-member')),
  'several-odd-rows': task('bring-back-or-follow'),
  'running-differs-from-installed': explain('decide-version'),
  'probe-incomplete': task('wait-seconds', 'wait'),
  'nobody-crash-loops': firstOf(start, waitMinute),
  'confirm-stop': (context) =>
    draftOtherRequest(context, { of: 'keep-running' }, { strategy: 'stop-patch-start', instances: 'keep' }),
  'stop-unsafe': (context) => {
    const strategy = inPhase(context, 'stopped').length > 0 ? 'stop-patch-start' : 'patch-in-place';
    return draftOtherRequest(context, { of: 'other-plan' }, { strategy });
  },
  'crash-loop-other-cause': (context) => {
    const members = memberNames(inPhase(context, 'crash-looping', 'waiting'));
    return withOwnInstructions(context, draftManual('fix-startup-failure', members, 'log'), {
      of: 'read-log',
      members,
    });
  },
  'member-pending': task('end-join'),
  'own-row-missing': task('check-addresses'),
  'raft-damaged': task('follow-guide'),
  'inventory-mismatch': task('name-members', 'edit-configuration'),
  'extension-bump-env': task('end-bump', 'remove-leftover'),
  'not-clustered': task('check-host', 'edit-configuration'),
  'lxd-missing': task('check-host', 'edit-configuration'),
  'not-staged': ({ input }) => ({
    ...draftFix('change-version', [], []),
    way: { act: { of: 'other-plan' }, command: buildNextCommand('upgrade', input.cluster.name) },
  }),
  'base-missing': task('bring-snaps'),
  'snapd-too-old': task('bring-snaps'),
  'local-buckets': task('move-buckets'),
  'zfs-unsupported': task('update-zfs'),
  'certificate-expired': task('renew-certificate'),
};
