/**
 * Evaluates the gate of a stage on fresh probes, immediately before a step is sent. Every stage that may stop an online
 * daemon has one, to which its procedure can add conditions. A postcondition check never waits for the gate, because the
 * step itself may have closed it.
 */
import { canonicalJson } from '../../domain/common/canonical-json.ts';
import { type MemberName, memberNames } from '../../domain/common/ids.ts';
import { risksSecondCopy } from '../../domain/finding/finding.ts';
import { OPERATION_WAIT_MS } from '../../domain/maintenance/running-operations.ts';
import type { RunEvent } from '../../domain/timeline/event-payloads.ts';
import type { SkipReason } from '../../domain/timeline/run-details.ts';
import { checkStageGate, checkStopGate } from '../../planner/plan-operation.ts';
import type { RunInstanceRecord } from '../../domain/run/instance-record.ts';
import type { Run } from '../../domain/run/run.ts';
import { getStepTraits } from '../../domain/plan/step-table.ts';
import { findGateWaitS, mayStopOnlineDaemon } from '../../domain/run/step-gates.ts';
import { checkInstances, listRebooted } from '../../domain/verification/instances.ts';
import type { UnmetCondition } from '../../domain/verification/types.ts';
import type { Reason } from '../../procedures/shared/reasons.ts';
import {
  listRunSteps,
  listStageRecords,
  mayHaveRun,
  mayHaveTakenEffect,
  requireStepRecord,
  type Step,
} from '../../domain/run/steps.ts';
import { isHeldUpdate } from '../../procedures/shared/failed-updates.ts';
import { buildPlannerContext, type StrategyInput } from '../../procedures/shared/planner-context.ts';
import { findSkippable } from '../../procedures/shared/rolling-reboot.ts';
import { maySkipStage } from '../../domain/run/skipped-stages.ts';
import { findShutdownDelay } from '../../procedures/shared/shutdown.ts';
import { isWorkInProgress } from '../../procedures/shared/stop-reasons.ts';
import { formatShutdownDelay } from '../../messages/plans/shutdown.ts';
import { formatStageTitle } from '../../messages/plans/stages.ts';
import { formatRefusalReason } from '../../messages/refusals/index.ts';
import { checkPermission } from '../admission/permission.ts';
import { loadRunStart } from '../admission/start-record.ts';
import { computeStageLeaseMs, extendLease } from '../lease/run-lease.ts';
import { buildPlanInput, reprobeForPlan, type RunSnapshot } from '../reprobe.ts';
import type { RunContext } from '../run-context.ts';
import { readProcedure } from '../../domain/plan/plan.ts';
import { getPackaging } from '../../domain/observation/packaging.ts';
import { recordRebootCauses } from './reboot-causes.ts';
import { updateInstanceRecord } from './stored-instance-record.ts';
import { checkFinishedHosts } from './updated-hosts.ts';

const PROBE_INTERVAL_MS = 1_000;
/** Most waits end with the next probe, and are worth an edit of the card only if probes take this long. */
const SHOW_AFTER_MS = 3_000;
const MAX_REUSED_PROBE_AGE_MS = 1_000;

export interface ClosedGate {
  readonly kind: 'closed';
  readonly why: readonly RunEvent[];
}

/** The hosts of the step's stage do not reboot, or the maintenance window has closed for all remaining hosts. */
export type SkippedGate =
  | { readonly kind: 'skipped'; readonly reasons: ReadonlyMap<MemberName, SkipReason> }
  | { readonly kind: 'window-closed' };

type GateResult =
  /** With `isExplained`, the card says what the step will wait for, until the caller clears that. */
  | { readonly kind: 'open'; readonly isExplained: boolean }
  /** An abort was requested, or the process is shutting down. */
  | { readonly kind: 'interrupted' }
  | ClosedGate
  | SkippedGate;

interface GateProbe {
  readonly snapshot: RunSnapshot;
  readonly record: RunInstanceRecord;
  /** On the monotonic clock. */
  readonly endedAt: number;
}

const PROBES_IN_PROGRESS = new WeakMap<RunContext, Promise<GateProbe>>();
const PROBES_BEFORE_RECORD = new WeakMap<RunContext, GateProbe>();

/**
 * `record-instances` changes nothing, and has the gate of the step that follows it. If it was quick, that step is judged
 * on the same probe, unless it stops a daemon. No later step may be, so every step calls this.
 */
function takeReusableProbe(context: RunContext, { stage }: Step): GateProbe | undefined {
  const probe = PROBES_BEFORE_RECORD.get(context);
  PROBES_BEFORE_RECORD.delete(context);
  if (probe === undefined || mayStopOnlineDaemon(stage)) return undefined;
  return context.deps.clock.monotonicMs() - probe.endedAt < MAX_REUSED_PROBE_AGE_MS ? probe : undefined;
}

/**
 * The parallel steps of a stage share one probe. A member runs one command at a time, so with a probe for each, the first
 * step would wait behind the other steps' probes until it is too late to send it.
 */
function joinProbe(context: RunContext, run: Run, step: Step): Promise<GateProbe> {
  const probe =
    PROBES_IN_PROGRESS.get(context) ??
    probeForGate(context, run, step).finally(() => PROBES_IN_PROGRESS.delete(context));
  PROBES_IN_PROGRESS.set(context, probe);
  return probe;
}

async function probeForGate(context: RunContext, run: Run, { stage }: Step): Promise<GateProbe> {
  const snapshot = await reprobeForPlan(context, run, stage.gate);
  const endedAt = context.deps.clock.monotonicMs();
  const record = await updateInstanceRecord(context.deps.store, context.journal.read(), snapshot.observation);
  return { snapshot, record, endedAt };
}

/**
 * Probes until the gate of the step's stage is open, or its time is up. The time counts from the end of the first probe,
 * because a probe that waits for a dead host could use all of it. Users' operations have a longer limit of their own.
 */
export async function awaitGate(context: RunContext, run: Run, step: Step): Promise<GateResult> {
  const { gate } = step.stage;
  const waitS = findGateWaitS(step.stage);
  let reusable = takeReusableProbe(context, step);
  if (waitS === null) return { kind: 'open', isExplained: false };
  const { deps, draining, journal } = context;
  const isCheckpoint = gate?.isCheckpoint === true && !mayHaveRun(requireStepRecord(run, step));
  const candidates = maySkipStage(run, step.stage) ? step.stage.ifRebootDue : undefined;
  const startedAt = deps.clock.monotonicMs();
  let closedAt: number | undefined;
  let faultySince: number | undefined;
  for (;;) {
    const probe = reusable ?? (await joinProbe(context, run, step));
    const { snapshot, record } = probe;
    reusable = undefined;
    const now = deps.clock.monotonicMs();
    if (draining.aborted || journal.read().abortRequestedBy !== null) return { kind: 'interrupted' };
    const waitedMs = now - (closedAt ?? now);
    const input = { ...buildPlanInput(context, run, snapshot), approved: run.plan, gateWaitedMs: waitedMs };
    if (candidates !== undefined) await recordRebootCauses(context, candidates, input);
    const skippable = candidates === undefined ? null : findSkippable(buildPlannerContext(input), candidates);
    if (skippable !== null) {
      if (closedAt !== undefined) await showWait(context, null);
      return { kind: 'skipped', reasons: skippable };
    }
    if (isCheckpoint && closedAt === undefined) {
      const why = await checkPermission(context, run, { scope: 'all', at: deps.clock.nowMs() });
      if (why?.code === 'outside-window') return { kind: 'window-closed' };
      if (why !== null) return { kind: 'closed', why: [why] };
    }
    const blockers = findBlockers(context, run, step, input);
    const unmet = gate?.checksInstances ? checkStoppedMembers(context, snapshot, record) : [];
    const isOpen = blockers.length + unmet.length === 0;
    // Accepting a held update is of no use to a run whose first host has gone back.
    if (gate?.isCheckpoint && (isOpen || blockers.some(isHeldUpdate))) {
      const reverted = await checkFinishedHosts(context, run, snapshot.observation);
      if (reverted.length > 0) return { kind: 'closed', why: reverted };
    }
    if (isOpen) {
      if (step.call.kind === 'record-instances') PROBES_BEFORE_RECORD.set(context, probe);
      const delay = explainShutdownDelay(input, step);
      if (delay !== null || closedAt !== undefined) await showWait(context, delay);
      return { kind: 'open', isExplained: delay !== null };
    }
    const pkg = getPackaging(input.diagnosis);
    // Like a planner refusal, the reasons are stored as text, so that their params may change between versions.
    const formatReason = ({ code, says }: Reason) => ({ code, text: formatRefusalReason(says, pkg) });
    const reasons = blockers.map(formatReason);
    const title = formatStageTitle(run.plan, step.stage, pkg);
    const isFirst = closedAt === undefined;
    closedAt ??= now;
    faultySince = unmet.length === 0 && blockers.every(isWorkInProgress) ? undefined : (faultySince ?? now);
    const [since, limitMs] = faultySince === undefined ? [closedAt, OPERATION_WAIT_MS] : [faultySince, waitS * 1000];
    if (isLasting(blockers, unmet) || now - since >= limitMs) {
      const failures = unmet.map((condition) => ({ code: 'unmet', unmet: condition }) as const);
      // Harmed instances and stray copies are the cause. The other reasons of the same probe might have passed.
      const causes = failures.length > 0 ? blockers.filter(isStrayCopy).map(formatReason) : reasons;
      return { kind: 'closed', why: [...failures, { code: 'gate-closed', title, reasons: causes }] };
    }
    if (!isFirst || now - startedAt >= SHOW_AFTER_MS)
      await showWait(context, [{ code: 'gate-waits', title, reasons, waitS: limitMs / 1000 }]);
    // The stage's lease covers only `waitS`. If it cannot be extended, it expires and the step is not sent.
    if (waitedMs > waitS * 1000) await extendLease(context, run, computeStageLeaseMs(context, step.stage));
    if ((await deps.timers.sleep(PROBE_INTERVAL_MS, draining)) === 'aborted') return { kind: 'interrupted' };
  }
}

/** Returns the procedure's reasons or those of the stop check, because both may describe the same fault. */
function findBlockers(
  context: RunContext,
  run: Run,
  { stage, member, call }: Step,
  input: StrategyInput,
): readonly Reason[] {
  const { plan } = run;
  const procedure = readProcedure(plan);
  const added = stage.gate === undefined ? [] : checkStageGate(input, procedure, stage.gate, member);
  // A reading disturbs no user, and the next gate waits for their work.
  if (call.kind === 'record-instances') return added.filter((reason) => !isWorkInProgress(reason));
  if (!mayStopOnlineDaemon(stage) || !added.every(isWorkInProgress)) return added;
  const unsafe = checkStopGate(input, procedure, {
    stages: plan.stages.slice(plan.stages.findIndex(({ steps }) => steps[0]?.id === stage.steps[0]?.id)),
    hasBegun: listStageRecords(run, stage).some(mayHaveTakenEffect),
    baseline: loadRunStart(context.deps.store, run).stops,
  });
  return unsafe.length > 0 ? unsafe : added;
}

/**
 * Checks the instances of the members whose daemon the run has already stopped. If a host has rebooted and its daemon
 * waits for the others, its instances cannot start before the run has gone on, so the final verification judges them.
 */
function checkStoppedMembers(
  context: RunContext,
  { observation, diagnosis }: RunSnapshot,
  instances: RunInstanceRecord,
): readonly UnmetCondition[] {
  const run = context.journal.read();
  const stops = listRunSteps(run).filter(
    ({ call, record }) => getStepTraits(call.kind).stopsDaemon && record.state === 'done',
  );
  const start = loadRunStart(context.deps.store, run);
  const evidence = { start, baseline: start.baseline, record: instances, observation };
  const waiting = memberNames(diagnosis.members.filter(({ phase }) => phase === 'waiting'));
  const deferred = listRebooted(evidence).filter((member) => waiting.includes(member));
  const checked = [...new Set(memberNames(stops))].filter((member) => !deferred.includes(member));
  return checked.flatMap((member) => checkInstances(evidence, member));
}

/** Whether waiting is of no use. Only an operator can end a stray copy, or accept a held update. */
function isLasting(blockers: readonly Reason[], unmet: readonly UnmetCondition[]): boolean {
  return blockers.some(isStrayCopy) || blockers.some(isHeldUpdate) || unmet.some(({ lasting }) => lasting);
}

function isStrayCopy({ says }: Reason): boolean {
  return says.of === 'finding' && risksSecondCopy(says.finding);
}

/** Says why the step may take minutes, if its daemon will wait for a session or an operation. */
function explainShutdownDelay(input: StrategyInput, { member, call }: Step): readonly RunEvent[] | null {
  const planning = buildPlannerContext(input);
  const delay = findShutdownDelay(planning, member, call);
  return delay === null ? null : [{ code: 'text', text: formatShutdownDelay(member, delay, planning.pkg) }];
}

/** Shows on the run's card what it is waiting for. Whatever ends the run, or pauses it, replaces that. */
export async function showWait({ journal }: RunContext, explanation: readonly RunEvent[] | null): Promise<void> {
  const shown = journal.read().explanation;
  if (canonicalJson(shown) !== canonicalJson(explanation)) await journal.explainProgress(explanation);
}
