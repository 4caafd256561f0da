/**
 * The final verification of a run. It probes repeatedly until the cluster is in the planned state, a condition fails
 * permanently, or the timeout expires. Successful steps alone never count as a successful run.
 */
import { listUnmetConditions } from '../../procedures/index.ts';
import { awaitsMove } from '../../domain/verification/placement.ts';
import { OPERATION_WAIT_MS } from '../../domain/maintenance/running-operations.ts';
import type { Run } from '../../domain/run/run.ts';
import { withoutSkippedStages } from '../../domain/run/skipped-stages.ts';
import { createVerifyHistory, updateVerifyHistory, computeVerifyTimeoutMs } from '../../domain/verification/index.ts';
import type { RunContext } from '../run-context.ts';
import { extendLease, hasLease, renewLease, VERIFY_LEASE_MS } from '../lease/run-lease.ts';
import { reprobeCluster, type RunSnapshot } from '../reprobe.ts';
import { loadRunStart } from '../admission/start-record.ts';
import { listRemainingSteps, runSteps } from './execute-step.ts';
import { updateInstanceRecord } from './stored-instance-record.ts';
import {
  type RunOutcome,
  buildStepFailureOutcome,
  buildVerifyFailureOutcome,
  buildLeaseFailureOutcome,
} from '../outcome.ts';
import { checkFinishedHosts } from './updated-hosts.ts';

/** Interval between probes while members are starting. */
const PROBE_INTERVAL_MS = 2_000;
/**
 * Interval between probes once all members are ready. Verification then only waits for new heartbeats, and any delay
 * postpones the result for the user.
 */
const READY_PROBE_INTERVAL_MS = 500;
/** Timeout for all members to become ready after the last step. */
const READY_TIMEOUT_MS = 60_000;

export async function verifyRun(context: RunContext, run: Run): Promise<RunOutcome> {
  const { deps, draining } = context;
  await deps.failpoints.hit('before-verify');
  const start = loadRunStart(deps.store, run);
  const plan = { ...withoutSkippedStages(run), baseline: start.baseline };
  const times = { begun: deps.clock.monotonicMs(), allReady: Infinity };
  let history = createVerifyHistory(start);
  for (;;) {
    const current = context.journal.read();
    if (draining.aborted) return { kind: 'as-it-is', run: current };
    if (current.abortRequestedBy !== null) return { kind: 'aborted', run: current };
    const probedAt = deps.clock.monotonicMs();
    const snapshot = await reprobeCluster(context);
    const instanceRecord = await updateInstanceRecord(deps.store, current, snapshot.observation);
    history = updateVerifyHistory(history, snapshot.observation, snapshot.diagnosis, plan.baseline.targets);
    if (history.allReadyAt !== null) times.allReady = Math.min(times.allReady, probedAt);
    // Steps that must wait for verification, such as restoring automatic healing, which is safe only once every member
    // is online.
    const due = listRemainingSteps(context, current).filter(({ stage }) => stage.after === 'verify');
    const unmet = listUnmetConditions({
      plan,
      ...snapshot,
      history,
      instanceRecord,
      areSettingsRestored: due.length === 0,
    });
    const met = unmet.length === 0;
    if (met && due.length === 0) {
      const reverted = await checkFinishedHosts(context, current, snapshot.observation);
      if (reverted.length > 0) return { kind: 'paused', why: reverted };
      // Confirm the lease, because the run must not claim a result that was reached while it did not hold the locks.
      const failure = await renewLease(context, current);
      if (failure !== null) return buildLeaseFailureOutcome(current, failure);
      return { kind: 'verified', run: current, snapshot };
    }
    if (met) {
      const failure = await extendLease(context, run, VERIFY_LEASE_MS);
      if (failure !== null) return buildLeaseFailureOutcome(current, failure);
      // All conditions so far are met, so run the steps that waited for verification. The next probe also verifies the
      // settings that they restore.
      const result = await runSteps(context, current, due);
      if (result.kind === 'done') continue;
      if (result.kind === 'closed') return { kind: 'paused', why: result.why };
      const after = context.journal.read();
      if (draining.aborted || after.abortRequestedBy !== null || !hasLease(context)) continue;
      return buildStepFailureOutcome(after, due);
    }
    // A user's move gets as long as at a gate. If the lease cannot be extended, the run fails to confirm it at the end.
    const isMoving = unmet.every(awaitsMove) && deps.clock.monotonicMs() - times.begun < OPERATION_WAIT_MS;
    if (isMoving) await extendLease(context, run, READY_TIMEOUT_MS);
    else if (unmet.some(({ lasting }) => lasting) || hasTimedOut(context, times, snapshot))
      return buildVerifyFailureOutcome(run.plan, unmet, snapshot.diagnosis.findings);
    const delayMs = history.allReadyAt === null || isMoving ? PROBE_INTERVAL_MS : READY_PROBE_INTERVAL_MS;
    await deps.timers.sleep(delayMs, draining);
  }
}

/** Timestamps on the monotonic clock. `allReady` is Infinity until a probe finds every member ready. */
interface VerifyTimes {
  readonly begun: number;
  readonly allReady: number;
}

function hasTimedOut({ deps }: RunContext, { begun, allReady }: VerifyTimes, { observation }: RunSnapshot): boolean {
  const current = deps.clock.monotonicMs();
  return allReady === Infinity
    ? current - begun > READY_TIMEOUT_MS
    : current - allReady > computeVerifyTimeoutMs(observation);
}
