/**
 * Transport and prober for the model-based tests. They reach the fake cluster through gates and apply the faults that
 * the test injects. Each call of a step must belong to a stored run's plan. A command whose connection was lost can still
 * take effect until its timeout expires.
 */
import type { StepKind } from '../../../src/domain/plan/step-kinds.ts';
import { assertNever } from '../../../src/domain/common/assert-never.ts';
import { requireMemberName } from '../../../src/domain/common/ids.ts';
import type { PlanStep } from '../../../src/domain/plan/step.ts';
import type { Run } from '../../../src/domain/run/run.ts';
import type { RunnerDeps } from '../../../src/engine/deps.ts';
import { formatCall } from '../../../src/lxd/call.ts';
import { getCodeHash } from '../../../src/lxd/program.ts';
import type { Store } from '../../../src/ports/store.ts';
import type { Clock } from '../../../src/ports/system.ts';
import type { ExecOutcome, ExecRequest, SshTarget, Transport } from '../../../src/ports/transport.ts';
import { requireFakeCall } from '../../support/engine/fake-calls.ts';
import type { FakeCluster } from '../../support/engine/fake-cluster.ts';
import type { FakeLocks } from '../../support/engine/fake-locks.ts';
import type { Event } from './events.ts';
import type { Gates } from './gates.ts';

/**
 * Faults that can be injected into a step. With `late`, the response is lost and the command takes effect afterward.
 */
export const FAULTS = ['lost', 'lost-before', 'late', 'unreachable', 'failed', 'cut-off'] as const;
export type Fault = (typeof FAULTS)[number];

export interface Members {
  readonly cluster: FakeCluster;
  /** Faults for the next steps, in order. Null means no fault. */
  readonly faults: (Fault | null)[];
  /** Faults for the next steps of a specific kind. */
  readonly faultsOf: Map<StepKind, Fault[]>;
  /** The number of upcoming postcondition checks that are inconclusive. */
  blindLooks: number;
  /** Delayed effects that have not been applied yet, each with its due time. */
  readonly late: {
    readonly step: string;
    readonly reads: boolean;
    readonly at: number;
    readonly act: () => Promise<unknown>;
  }[];
  /** When a delayed command takes effect, as a fraction of its timeout from 0 to 1. */
  lateness: number;
}

export interface MembersDeps {
  readonly members: Members;
  readonly store: Store;
  readonly gates: Gates;
  readonly events: Event[];
  readonly markers: FakeLocks;
  readonly now: () => number;
}

const EMPTY_OUTPUT = { stdout: new Uint8Array(), stderr: new Uint8Array(), truncated: false, durationMs: 1 };

export function createGatedTransport({ members, store, gates, events, markers, now }: MembersDeps): Transport {
  const { cluster } = members;

  async function checkPostcondition(target: SshTarget, request: ExecRequest): Promise<ExecOutcome> {
    const outcome = await cluster.transport.exec(target, request);
    const isInconclusive = members.blindLooks > 0;
    if (isInconclusive) members.blindLooks -= 1;
    const checkResult =
      isInconclusive || outcome.kind !== 'exited' ? 'unknown' : new TextDecoder().decode(outcome.stdout);
    const step = `${request.call.command}@${target.member.name}`;
    const early = members.late.some((one) => one.step === step && !one.reads && !joinsRunningChange(one.step));
    events.push({ kind: 'look', step, verdict: checkResult, early });
    return { ...EMPTY_OUTPUT, kind: 'exited', code: 0, stdout: new TextEncoder().encode(checkResult) };
  }

  async function executeStep(target: SshTarget, request: ExecRequest): Promise<ExecOutcome> {
    const { run, step } = await findStep(store, target, request);
    await gates.wait(`exec ${step.call.kind}`);
    const act = (): Promise<ExecOutcome> => cluster.transport.exec(target, request);
    const fault = members.faultsOf.get(step.call.kind)?.shift() ?? members.faults.shift() ?? null;
    const ran = fault !== 'unreachable';
    const lock = markers.held.get(step.member);
    const heldBy = lock === undefined || lock.until <= now() ? null : lock.owner;
    events.push({ kind: 'exec', run: run.id, step: `${step.call.kind}@${step.member}`, ran, heldBy });
    switch (fault) {
      case null:
        return act();
      case 'lost':
        await act();
        return { ...EMPTY_OUTPUT, kind: 'lost', reason: 'reset' };
      case 'late':
        members.late.push({
          step: `${step.call.kind}@${step.member}`,
          reads: step.effect === 'read',
          at: now() + Math.floor(step.timeoutMs * members.lateness),
          act,
        });
        return { ...EMPTY_OUTPUT, kind: 'lost', reason: 'reset' };
      case 'lost-before':
        return { ...EMPTY_OUTPUT, kind: 'timed-out' };
      case 'unreachable':
        return { kind: 'unreachable', reason: 'no route' };
      case 'failed':
        return { ...EMPTY_OUTPUT, kind: 'exited', code: 5 };
      case 'cut-off':
        return { ...EMPTY_OUTPUT, kind: 'exited', code: 124 };
      default:
        return assertNever(fault);
    }
  }

  return {
    async exec(target, request) {
      const call = requireFakeCall(request);
      if (!markers.permits(target.member.name, call)) return { ...EMPTY_OUTPUT, kind: 'exited', code: 4 };
      if (call.mode !== 'check') return executeStep(target, request);
      await gates.wait('look');
      return checkPostcondition(target, request);
    },
    close: async () => undefined,
  };
}

/**
 * Finds the run and step that a call belongs to. Throws unless the run that the call names has stored exactly this call
 * for the member, apart from the arguments that the engine may add.
 */
async function findStep(
  store: Store,
  target: SshTarget,
  { call }: ExecRequest,
): Promise<{ readonly run: Run; readonly step: PlanStep }> {
  const { lock, approver: _approver, ...sent } = call.args;
  const { mode, 'keep-store-blocked': _keep, ...cleanup } = sent;
  const isCleanup = mode === 'cleanup' && ['remove-patch', 'tidy-upgrade'].includes(call.command);
  const text = formatCall({ command: call.command, args: isCleanup ? { ...cleanup, code: getCodeHash() } : sent });
  for (const run of store.listRuns({})) {
    if (lock !== `here:${run.id}`) continue;
    const compiled = run.compiled.find((one) => one.text === text && one.member === target.member.name);
    if (compiled === undefined) continue;
    const steps = run.plan.stages.flatMap((stage) => stage.steps);
    const step = steps.find(({ id, member }) => id === compiled.id && member === compiled.member);
    if (step !== undefined) return { run, step };
  }
  throw new Error(`unapproved call for ${target.member.name}: ${text}`);
}

export function buildProbeEvent({ members, healingS }: FakeCluster, by: 'engine' | 'recover'): Event {
  const facts = members.map(
    ({ daemon, row, patch, build, dead }) =>
      `${daemon === 'starting' ? 'crash-looping' : daemon} ${row} ${patch} ${build} ${dead}`,
  );
  const actualStates = members.map(({ name, daemon, row, patch, dead }) => ({
    name: requireMemberName(name),
    serves: daemon === 'serving' && !dead,
    row,
    patch,
  }));
  return { kind: 'probe', by, members: actualStates, healingS, facts: facts.join(', ') };
}

/**
 * snapd runs one change at a time, so a second refresh joins the first. A negative check is therefore enough to resend
 * a refresh.
 */
function joinsRunningChange(step: string): boolean {
  return step.startsWith('refresh@');
}

export function createGatedProber({ members, gates, events }: MembersDeps, clock: Clock): RunnerDeps['prober'] {
  return {
    async probe() {
      await gates.wait('probe');
      events.push(buildProbeEvent(members.cluster, 'engine'));
      return { ...members.cluster.observe(), startedAt: clock.nowMs(), endedAt: clock.nowMs() };
    },
  };
}
