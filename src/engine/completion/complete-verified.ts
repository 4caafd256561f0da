/** Completes a verified run: prunes old backups, cleans up on the members, and records the result in one commit. */
import { findPerformingCommand } from '../../domain/remediation/remediation-step.ts';
import { buildNextCommand } from '../../domain/remediation/next-command.ts';
import { formatStepTitle } from '../../messages/remediation-steps.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import { findDowngradeWarning, listSkippedMembers, type Plan, restoresHealing } from '../../domain/plan/plan.ts';
import { compareInstances, readAchievedProcedure } from '../../domain/run/instance-outcome.ts';
import { listUnrevertedChanges } from '../../domain/run/unreverted-changes.ts';
import { listManualOverrides } from '../../domain/run/manual-override.ts';
import type { Run } from '../../domain/run/run.ts';
import { withoutSkippedStages } from '../../domain/run/skipped-stages.ts';
import { listHostsLeft } from '../../domain/run/window-end.ts';
import { reportInstanceChanges } from '../../domain/verification/instance-changes.ts';
import { formatFindingName } from '../../advice/finding-advice.ts';
import { formatMeasuredDowntime } from '../../messages/runs/downtime.ts';
import { formatMitigationReason } from '../../messages/runs/verification.ts';
import type { RunId } from '../../domain/common/ids.ts';
import { transitionRun } from '../../domain/run/run-machine.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { Writing } from '../../ports/store.ts';
import { loadRunStart } from '../admission/start-record.ts';
import { loadInstanceRecord } from '../execution/stored-instance-record.ts';
import { createJournal } from '../journal.ts';
import type { VerifiedOutcome } from '../outcome.ts';
import type { RunSnapshot } from '../reprobe.ts';
import type { RunContext } from '../run-context.ts';
import { releaseMembers } from './clean-up.ts';
import { pruneBackups } from './prune-backups.ts';
import { isFault, summarizeFindings } from './remaining-findings.ts';
import {
  formatDowngradeRisk,
  formatExcludedFollowUp,
  HOLD_STEP_TITLE,
} from '../../procedures/shared/effect-messages.ts';
import { getMessages } from '../../procedures/index.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { isUnverified } from '../../domain/finding/finding.ts';
import { reportRebootCauses } from '../execution/reboot-causes.ts';
import { reportUnusedKernels } from '../execution/updated-hosts.ts';

/**
 * The run ends as `accepted` instead of `succeeded` if a significant step was marked as done manually. The final state
 * was verified, but Lockstep did not observe every step.
 */
export async function completeVerifiedRun(context: RunContext, { run, snapshot }: VerifiedOutcome): Promise<Run> {
  const { diagnosis } = snapshot;
  const { journal, deps, id } = context;
  await deps.failpoints.hit('before-end');
  const verdict = (await deps.recordProbe?.(context.cluster, snapshot)) ?? null;
  const seconds = Math.max(1, Math.round((journal.nowMs() - (run.startedAt ?? run.createdAt)) / 1000));
  const remainingSettings = listUnrevertedChanges(run, { isEnding: true }).filter(
    ({ code }) => code === 'refreshes-held' || code === 'store-closed' || code === 'settings-left',
  );
  const holdsRefreshes = remainingSettings.some(({ code }) => code === 'refreshes-held');
  const overrides = listManualOverrides(run);
  const state = overrides.length === 0 ? 'succeeded' : 'accepted';
  const [start, record] = [loadRunStart(deps.store, run), loadInstanceRecord(deps.store, run)];
  const evidence = { start, baseline: start.baseline, record, observation: snapshot.observation };
  const instances = compareInstances(run, snapshot.observation, record);
  const changes = reportInstanceChanges({ ...run, plan: withoutSkippedStages(run) }, evidence);
  const remaining = reportRemainingProblem(run.plan, diagnosis);
  const boots = [
    ...(await reportRebootCauses(context, run)),
    ...reportUnusedKernels(run, snapshot.observation),
    ...reportHostsLeft(run),
  ];
  const summary = [
    ...buildVerifiedSummary(context, { ...run, explanation: instances }, holdsRefreshes),
    ...instances,
    ...reportDowntime(run),
    ...reportHealing(withoutSkippedStages(run)),
    ...changes,
    ...boots,
    ...remaining,
    ...remainingSettings,
  ];
  // Skip backup pruning if a member was excluded or a step was marked as done manually. The next fully observed run on
  // all members prunes them.
  if (listSkippedMembers(run.plan).length === 0 && state === 'succeeded') await pruneBackups(context);
  const leftovers = await releaseMembers(context, run);
  const found = overrides.length === 0 ? remaining : [summarizeFindings(diagnosis.findings, getPackaging(diagnosis))];
  const notes = [...found, ...boots, ...instances, ...changes];
  const ending = {
    from: ['running'],
    to: state,
    explanation: notes.length === 0 ? null : [...overrides, ...notes],
    entries: [
      ...leftovers.map((one) => journal.entry('note', one)),
      journal.entry('verified', summary),
      journal.entry('run-ended', [{ code: 'ended', run: id, as: state, seconds }, ...summary, ...overrides]),
    ],
  } as const;
  const transition = await journal.transition(ending, (tx) => {
    if (run.plan.undoes !== undefined) markRolledBack({ ...context, tx }, run.plan.undoes.run);
    if (listHostsLeft(run).length > 0) tx.setMeta(META_KEYS.runWithHostsLeft(run.cluster), id);
    if (run.incident === null || verdict === null || verdict.state === 'open') return;
    // Mark the incident as mitigated only. An operator or monitoring decides when it is resolved.
    const change = { kind: 'mitigate', why: formatMitigationReason(id, state) } as const;
    tx.changeIncident({ incident: run.incident, change, attribution: { at: journal.nowMs(), by: 'lockstep' } });
  });
  return transition.run;
}

/**
 * Builds the verification summary. If the plan excluded a dead member, the summary says what the operator must still do
 * about it.
 */
function buildVerifiedSummary({ cluster }: RunContext, run: Run, holdsRefreshes: boolean): readonly RunEvent[] {
  const [{ plan }, procedure] = [run, readAchievedProcedure(run)];
  const text = getMessages(procedure).verified?.(procedure, getPackaging(plan));
  if (text !== undefined) return [{ code: 'text', text }];
  const ready = plan.baseline.targets.length;
  if (ready === 0) return [{ code: 'only-file-gone' }];
  const { givenUp } = plan;
  const without = givenUp?.member ?? null;
  const summary: RunEvent = { code: 'verified', ready, all: cluster.members.length, without, holdsRefreshes };
  return givenUp === undefined ? [summary] : [summary, { code: 'text', text: formatExcludedFollowUp(givenUp) }];
}

function reportHostsLeft(run: Run): readonly RunEvent[] {
  const members = listHostsLeft(run);
  return members.length === 0 ? [] : [{ code: 'window-closed', members }];
}

function reportDowntime(run: Run): readonly RunEvent[] {
  const text = formatMeasuredDowntime(run);
  return text === null ? [] : [{ code: 'text', text }];
}

function reportHealing(plan: Plan): readonly RunEvent[] {
  return plan.healingS === undefined || !restoresHealing(plan)
    ? []
    : [{ code: 'healing-back', thresholdS: plan.healingS }];
}

/**
 * Reports a problem that remains after the run. For example, the `sql-live` strategy succeeds on members with different
 * LXD versions but leaves version skew, which needs another run.
 */
function reportRemainingProblem(plan: Plan, { findings, remediation }: RunSnapshot['diagnosis']): readonly RunEvent[] {
  const problem = findings.find(isFault) ?? findings.find(isUnverified);
  if (problem === undefined) return reportUnheldDowngrade(plan);
  if (plan.givenUp !== undefined) return [];
  const pkg = getPackaging(plan);
  const [first] = remediation;
  const next = first === undefined ? '' : formatStepTitle(first, pkg);
  const command = (first && findPerformingCommand(first)) ?? buildNextCommand('status', plan.cluster);
  return [{ code: 'not-in-step', title: formatFindingName(problem, pkg), next, command }];
}

/** This goes by the plan, because the verification can still see the temporary hold of the run itself. */
function reportUnheldDowngrade(plan: Plan): readonly RunEvent[] {
  const risk = findDowngradeWarning(plan);
  if (risk === undefined) return [];
  const [title, command] = [formatDowngradeRisk(risk.members, risk.at), buildNextCommand('hold', plan.cluster)];
  return [{ code: 'not-in-step', title, next: HOLD_STEP_TITLE, command, isHealthy: true }];
}

/** A run whose state does not allow that is left as it is. */
function markRolledBack({ deps, tx, journal, id }: Writing<RunContext>, undoneId: RunId): void {
  const undone = deps.store.findRun(undoneId);
  if (undone === null || !transitionRun(undone.state, 'rolled-back').ok) return;
  const explanation: readonly RunEvent[] = [{ code: 'undone', by: id }];
  const summary: readonly RunEvent[] = [{ code: 'stands', run: undone.id, as: 'rolled-back' }, ...explanation];
  const entries = [createJournal(deps, undone).entry('run-ended', summary)];
  tx.changeState({
    run: undone.id,
    from: [undone.state],
    to: 'rolled-back',
    at: journal.nowMs(),
    explanation,
    entries,
  });
}
