/**
 * Drafts the step that satisfies the planner's guards. The first reason determines it, because the guards are ordered
 * the way an operator has to resolve them. The list has this step before a recovery that would be refused, and a
 * refusal has it if the list is empty.
 */
import { findRollForward, runOn } from '../../procedures/shared/manual-commands.ts';
import { formatVersionMove, listAll } from '../../text/grammar.ts';
import { memberNames } from '../../domain/common/ids.ts';
import type { RefusalCode } from '../../domain/finding/refusal-codes.ts';
import type { RemediationAction } from '../../domain/remediation/remediation-actions.ts';
import type { Strategy } from '../../domain/common/strategy-names.ts';
import { type FindingKind, isAdvisory } from '../../domain/finding/finding-kinds.ts';
import { type Finding, suggestsRecovery } from '../../domain/finding/finding.ts';
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import type { NextCommand } from '../../domain/plan/actions.ts';
import { buildRequest } from '../../domain/plan/operations/requests.ts';
import { listUnreachable } from '../../procedures/shared/evacuation.ts';
import { inPhase, type PlannerContext } from '../../procedures/shared/planner-context.ts';
import type { Reason } from '../../procedures/shared/reasons.ts';
import { findRecommendedStrategy, findStrategyBlockers } from '../../procedures/select-strategy.ts';
import { listExplainingFindings } from './explaining-findings.ts';
import { draftFix, draftManual, draftStart, draftWait, type StepDraft, withTypedCommand } from './step-drafts.ts';
import { draftUpgradeDecision } from './unfinished-upgrade.ts';
import { draftUnlock } from './locks.ts';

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

export interface GuardStep extends StepDraft {
  /** The step is the exact fix, so it is worth listing even if a finding reports the same problem. */
  readonly isExact?: true;
}

type StepRule = (context: PlannerContext) => GuardStep | null;

/** Null if neither a finding nor a rule has a step for the reason. */
export function draftGuardStep(
  context: PlannerContext,
  { reasons, possible, defaultBlockers }: RefusalDetails,
): GuardStep | null {
  if (possible !== null) return draftRequest(context, 'Use the safe alternative', possible);
  const clusterReason = reasons.find(isAboutCluster);
  // No recovery can be planned now, so a user who must recover first is pointed to whatever blocks the recovery.
  const useDefaultBlockers = clusterReason === undefined || clusterReason.code === 'recover-first';
  const first = useDefaultBlockers ? defaultBlockers.find(isAboutCluster) : clusterReason;
  if (first === undefined) return draftRequest(context, '', null);
  const started = useDefaultBlockers && NEEDS_VERSION_CHANGE.has(first.code) ? start(context) : null;
  return started ?? draftFor(context, first);
}

/** Stopped members must be started before they can be moved to a common build. */
const NEEDS_VERSION_CHANGE: ReadonlySet<RefusalCode> = new Set(['mixed-binaries', 'roll-forward']);

/** Whether the reason describes a cluster problem, as opposed to a strategy that does not apply. */
function isAboutCluster({ code }: Reason): boolean {
  return code !== 'strategy-not-available';
}

function draftFor(context: PlannerContext, { code }: Reason): GuardStep | null {
  // A finding that leads to the recovery again would be a circle.
  const causes = listExplainingFindings(context, code).filter((one) => !suggestsRecovery(one));
  // Once the counts are right, no advisory keeps a stopped member from starting.
  const mustStart = code === 'in-step' && inPhase(context, 'stopped').length > 0;
  const finding = causes.find(({ kind }) => !mustStart || !isAdvisory(kind));
  return deferTo(finding) ?? STEP_RULES[code]?.(context) ?? null;
}

/** A finding says more precisely what is wrong than the guard that it trips, so the recovery waits for its steps. */
export function deferTo(finding: Finding | null | undefined): GuardStep | null {
  return finding ? { ...draftFix('recover', [], '', []), blockedBy: [finding] } : null;
}

/** Drafts the step of requesting a recovery. Without a strategy, the planner selects one. */
export function draftRequest(
  context: PlannerContext,
  text: string,
  strategy: Strategy | null,
  options: NextCommand['options'] = {},
): StepDraft {
  const command = buildNextCommand('recover', context.input.cluster.name, {
    ...(strategy && { strategy }),
    ...options,
  });
  const name = strategy ?? findRecommendedStrategy(context);
  const request = name === null ? {} : { request: buildRequest(name) };
  return { ...draftFix('recover', [], text, []), lockstep: { role: 'performs', command, ...request } };
}

export function explain(text: string): (context: PlannerContext) => GuardStep {
  return (context) => withTypedCommand(context, draftManual('investigate', [], text), 'explain');
}

/** The operator acts outside Lockstep and then runs `status` again. */
function task(text: string, action: RemediationAction = 'investigate'): StepRule {
  return (context) => draftManual(action, action === 'change-version' ? memberNames(context.reached) : [], text);
}

function sameAs(...kinds: readonly FindingKind[]): StepRule {
  return ({ input }) => deferTo(input.diagnosis.findings.find(({ kind }) => kinds.includes(kind)));
}

function firstOf(...rules: readonly StepRule[]): StepRule {
  return (context) => rules.reduce<GuardStep | null>((step, rule) => step ?? rule(context), null);
}

const waitMinute: StepRule = () => draftWait([]);
const unreachable = sameAs(
  'host-key-changed',
  'auth-failed',
  'sudo-refused',
  'program-missing',
  'program-refused',
  'member-unreachable',
);
const slow: StepRule = ({ input }) =>
  deferTo(input.diagnosis.findings.find((one) => one.kind === 'probe-incomplete' && one.says.of === 'slow'));
/** The block of an unfinished upgrade is left alone, because it keeps LXD from refreshing itself. */
const unblockStore: StepRule = ({ reached }) => {
  const members = memberNames(
    reached.filter(({ facts: { storeClosed } }) => storeClosed?.opensAt === null && !storeClosed.isKeptByUpgrade),
  );
  if (members.length === 0) return null;
  const text = `Unblock the snap store on ${listAll(members)}, so that snapd can download the revision`;
  return { ...draftFix('unblock-store', members, text, runOn(members, { of: 'unblock-store' })), isExact: true };
};
const rollForward: StepRule = (context) => {
  const move = findRollForward(context);
  if (move === null) return null;
  const needsStore = findStrategyBlockers(context, 'align-revision').some(({ code }) => code === 'store-closed');
  if (needsStore && context.reached.some(({ facts }) => facts.storeClosed?.isKeptByUpgrade))
    return draftUpgradeDecision(context);
  const unblock = needsStore ? unblockStore(context) : null;
  if (unblock !== null) return unblock;
  const commands = move.refreshes.flatMap(({ members, revision, isDevmode }) =>
    revision === null ? [] : runOn(members, { of: 'refresh', revision, isDevmode }),
  );
  const unknown = move.refreshes
    .filter(({ revision }) => revision === null)
    .map((one) => one.architecture ?? 'its architecture');
  // Refreshing only the members whose revision is known would leave the versions mixed.
  const draft =
    unknown.length === 0
      ? draftFix('change-version', move.members, formatVersionMove(move), commands)
      : draftManual(
          'change-version',
          move.members,
          `${formatVersionMove(move)}, with the snap revision for ${listAll(unknown)}`,
        );
  return { ...draft, isExact: true };
};
const alignVersions = firstOf(rollForward, task('Put all members on the same version', 'change-version'));

const start: StepRule = (context) => {
  const stopped = memberNames(inPhase(context, 'stopped'));
  return stopped.length === 0 ? null : { ...draftStart(context, stopped), isExact: true };
};

const liveSql: StepRule = (context) =>
  findStrategyBlockers(context, 'sql-live').length > 0
    ? null
    : draftRequest(context, 'Correct the recorded API extension counts', 'sql-live');

/** Corrects the nodes table, or resolves what blocks that. A waiting member rewrites its own row within a minute. */
const fixRows: StepRule = (context) => {
  const blocker = findStrategyBlockers(context, 'sql-live').find(isAboutCluster);
  return blocker === undefined ? firstOf(liveSql, waitMinute)(context) : draftFor(context, blocker);
};

/** LXD itself can remove a single dead member, as long as another one is online. */
const bringBack: StepRule = (context) => {
  const [member, ...others] = listUnreachable(context);
  if (member === undefined || others.length > 0 || inPhase(context, 'serving').length === 0) return null;
  const operations = [buildRequest('remove', [member])];
  return { ...draftManual('reach-host', [member], `Bring ${member} back`), operations, isExact: true };
};

const checkHost = task('Check the host in clusters.yaml', 'edit-configuration');
const installSnap = task('Install the required snap on those members');

const STEP_RULES: Readonly<Partial<Record<RefusalCode, StepRule>>> = {
  'held-elsewhere': (context) => ({ ...draftUnlock(context, []), isExact: true }),
  'not-a-snap': (context) =>
    withTypedCommand(context, draftManual('investigate', [], 'To see what the cluster needs, run'), 'status'),
  'marker-unreadable': sameAs('marker-unreadable'),
  'in-step': firstOf(start, (context) =>
    withTypedCommand(context, draftManual('investigate', [], 'Nothing to do. To confirm, run'), 'status'),
  ),
  'host-key-changed': sameAs('host-key-changed'),
  'auth-failed': sameAs('auth-failed'),
  'sudo-refused': sameAs('sudo-refused'),
  'not-root': sameAs('not-root'),
  'program-missing': sameAs('program-missing'),
  'program-refused': sameAs('program-refused'),
  'member-unreachable': firstOf(
    unreachable,
    slow,
    task('Bring the unreachable members back online, or check their SSH settings'),
  ),
  'mixed-binaries': alignVersions,
  'roll-forward': alignVersions,
  'latent-skew': fixRows,
  'schema-newer': firstOf(sameAs('schema-newer'), task('Choose a version that supports the recorded schema')),
  'schema-inconsistent': firstOf(sameAs('schema-inconsistent'), explain('See which schema each member has')),
  'local-schema-newer': firstOf(sameAs('local-schema-newer'), task('Choose a version that opens the local databases')),
  'crossing-tracks': task(
    'Upgrade all members to the track that they were on before, and do not patch the database',
    'change-version',
  ),
  'unknown-version': explain('See which data is missing'),
  'patch-left-over': task('Find out who wrote the patch file, and move it away', 'remove-leftover'),
  'recovery-tarball': sameAs('recovery-tarball'),
  'lxd-debug': sameAs('lxd-debug'),
  'healing-on': firstOf(
    (context) => (inPhase(context, 'waiting').length > 0 ? rollForward(context) : null),
    task('Bring all waiting or unreachable members back online'),
  ),
  'disk-low': task('Free up disk space on the affected members'),
  'clock-skew': task('Synchronize the clocks with NTP', 'sync-clocks'),
  'refresh-in-progress': () => ({
    ...draftManual('investigate', [], 'Wait for snapd to finish'),
    limit: { instead: draftManual('investigate', [], 'Find the snap change that is stuck, and abort it') },
  }),
  'store-closed': firstOf(unblockStore, sameAs('store-closed')),
  'quorum-lost': firstOf(start, task('Start the members that are down')),
  'upgrade-waiting': firstOf(rollForward, waitMinute),
  'self-healing-version': firstOf(start, waitMinute),
  'somebody-serves': firstOf(liveSql, bringBack, fixRows),
  'member-not-dead': firstOf(unreachable, slow, explain('Inspect the affected members directly')),
  'several-odd-rows': task(
    'Bring the missing member back, or refresh the others together to the version in the nodes table, which needs no SQL',
  ),
  'running-differs-from-installed': explain('Decide which of the two versions you want before that daemon restarts'),
  'probe-incomplete': () => draftWait([], 'Wait a few seconds'),
  'nobody-crash-loops': firstOf(start, waitMinute),
  'confirm-stop': (context) =>
    draftRequest(context, 'To keep the instances running', 'stop-patch-start', { instances: 'keep' }),
  'stop-unsafe': (context) =>
    draftRequest(context, '', inPhase(context, 'stopped').length > 0 ? 'stop-patch-start' : 'patch-in-place'),
  'crash-loop-other-cause': (context) => {
    const members = memberNames(inPhase(context, 'crash-looping', 'waiting'));
    return draftManual('fix-startup-failure', members, 'Find the cause in the log', 'log');
  },
  'member-pending': task('Finish the join, or remove the pending member'),
  'own-row-missing': task('Check core.https_address and cluster.https_address on the affected members'),
  'raft-damaged': task('Repair the damaged database first, and do not patch it'),
  'inventory-mismatch': task('List exactly the members of this cluster in clusters.yaml', 'edit-configuration'),
  'extension-bump-env': sameAs('extension-bump-env'),
  'not-clustered': checkHost,
  'lxd-missing': checkHost,
  'not-staged': (context) => withTypedCommand(context, draftFix('change-version', [], '', []), 'upgrade'),
  'base-missing': installSnap,
  'snapd-too-old': installSnap,
  'local-buckets': task('Move the buckets to a storage pool that is not local to any member'),
  'zfs-unsupported': task('Boot those members into a kernel with a ZFS version that the new LXD supports'),
  'certificate-expired': task('Renew the cluster certificate with the renew-certificate command'),
};
