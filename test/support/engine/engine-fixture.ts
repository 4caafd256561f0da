/**
 * Test fixture that runs the engine against a fake cluster, a fake clock and an in-memory store. It comes with one run,
 * drafted and approved the way the app does it.
 */
import { checkApprovals } from '../../../src/app/run/approvers.ts';
import type { Strategy } from '../../../src/domain/common/strategy-names.ts';
import type { RunId } from '../../../src/domain/common/ids.ts';
import type { OperationRequest } from '../../../src/domain/plan/operations/requests.ts';
import type { BackupPolicy } from '../../../src/domain/observation/cluster-config.ts';
import type { RollbackTarget } from '../../../src/domain/plan/effects.ts';
import type { Plan } from '../../../src/domain/plan/plan.ts';
import { planRecovery } from '../../../src/planner/index.ts';
import { planOperation } from '../../../src/planner/plan-operation.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { createRun } from '../../../src/domain/run/new-run.ts';
import type { ApprovalRecord, Run } from '../../../src/domain/run/run.ts';
import type { RunnerDeps } from '../../../src/engine/deps.ts';
import { createFailpoints, type Failpoint, type Failpoints } from '../../../src/engine/failpoints.ts';
import { createRunner, type Runner } from '../../../src/engine/runner.ts';
import { compilePlan } from '../../../src/lxd/compile.ts';
import type { Store } from '../../../src/ports/store.ts';
import { aCluster } from '../observation/cluster.ts';
import { createFakeTime, type FakeTime } from '../system/fake-clock.ts';
import { createFakeCluster, type FakeCluster } from './fake-cluster.ts';
import { createFakeLocks, type FakeLocks } from './fake-locks.ts';
import { makeKillable, NEVER } from './killable-port.ts';
import { buildMaintenance } from '../observation/maintenance.ts';
import { createMemoryStore } from '../sqlite/memory-store.ts';
import type { DaemonState } from '../observation/observation-spec.ts';
import { requirePlan, RUN } from '../decisions/planning.ts';
import { RELEASES } from '../observation/releases.ts';
import { SILENT_LOG } from '../system/silent-log.ts';

export interface EngineFixture {
  readonly world: FakeCluster;
  readonly locks: FakeLocks;
  readonly time: FakeTime;
  readonly store: Store;
  readonly failpoints: Failpoints;
  readonly runner: Runner;
  /** Starts the run and simulates `kill -9` when it reaches the failpoint for the nth time. */
  readonly startAndCrashAt: (place: Failpoint, nth?: number) => Promise<void>;
  /**
   * Simulates a restarted process that begins crash recovery and is killed when it reaches the failpoint for the nth
   * time.
   */
  readonly reconcileAndCrashAt: (place: Failpoint, nth?: number) => Promise<void>;
  /** Drafts and approves another run. */
  readonly draft: (options: DraftOptions) => Promise<void>;
  /** Simulates a restart: returns a new runner on the same store, with no failpoints armed. */
  readonly restart: (changes?: Partial<RunnerDeps>) => Runner;
  readonly run: () => Promise<Run>;
  /** Messages that were sent directly to the chat, bypassing the outbox. */
  readonly notifications: readonly string[];
  /** Runs that lost their worker and can only be recovered by another process. */
  readonly orphanedRuns: readonly RunId[];
  /** Returns the state of each step as `kind@member=state`. */
  readonly steps: () => Promise<readonly string[]>;
}

export interface EngineFixtureOptions extends Omit<DraftOptions, 'run'> {
  readonly daemon?: DaemonState;
  readonly prepare?: (world: FakeCluster) => void;
  readonly backups?: BackupPolicy;
}

interface CrashPoint {
  readonly place: Failpoint;
  readonly nth: number;
}

function crashAt(
  failpoints: Failpoints,
  processState: { isOver: boolean },
  { place, nth }: CrashPoint,
  start: () => Promise<unknown>,
): Promise<void> {
  let remaining = nth;
  return new Promise<void>((resolve, reject) => {
    failpoints.arm(place, () => {
      remaining -= 1;
      if (remaining > 0) return undefined;
      processState.isOver = true;
      resolve();
      return NEVER;
    });
    start().then(() => reject(new Error(`${place} was not reached ${nth} times`)), reject);
  });
}

export async function createEngineFixture(options: EngineFixtureOptions = {}): Promise<EngineFixture> {
  const time = createFakeTime();
  const locks = createFakeLocks(time.clock);
  const world = createFakeCluster(time.clock, options.daemon ?? 'crash-looping', locks);
  options.prepare?.(world);
  const store = createMemoryStore();
  const failpoints = createFailpoints();
  const notifications: string[] = [];
  const orphanedRuns: RunId[] = [];
  const cluster = { ...aCluster(), ...(options.backups === undefined ? {} : { backups: options.backups }) };
  const deps: RunnerDeps = {
    store,
    transport: world.transport,
    prober: world.prober,
    maintenance: { read: async () => world.readMaintenance?.() ?? buildMaintenance() },
    catalog: world.catalogue,
    leaseClient: locks.of('here'),
    releases: RELEASES,
    findCluster: (name) => (name === cluster.name ? cluster : undefined),
    clock: time.clock,
    timers: time.timers,
    log: SILENT_LOG,
    codeVersion: '0.1.0',
    failpoints,
    checkApprovals: (run, scope) => checkApprovals({ store, clusters: [cluster], clock: time.clock }, run, scope),
    onChange: () => undefined,
    notify: (_run, message) => void notifications.push(message),
    onOrphaned: (run) => void orphanedRuns.push(run),
  };
  await draftApproved(store, world, time, options);
  const processState = { isOver: false };
  const killablePorts = (state: { isOver: boolean }): Partial<RunnerDeps> => ({
    store: makeKillable(store, state),
    transport: makeKillable(world.transport, state),
    leaseClient: makeKillable(deps.leaseClient, state),
  });
  const runner = createRunner({ ...deps, ...killablePorts(processState) });
  const run = async (): Promise<Run> => store.findRun(RUN)!;
  return {
    world,
    locks,
    time,
    store,
    failpoints,
    notifications,
    orphanedRuns,
    runner,
    startAndCrashAt: (place, nth = 1) => crashAt(failpoints, processState, { place, nth }, () => runner.start(RUN)),
    reconcileAndCrashAt(place, nth = 1) {
      const next = { isOver: false };
      const armed = createFailpoints();
      const process = createRunner({ ...deps, ...killablePorts(next), failpoints: armed });
      return crashAt(armed, next, { place, nth }, () => process.reconcile());
    },
    draft: (draftOptions) => draftApproved(store, world, time, draftOptions),
    restart: (changes = {}) => createRunner({ ...deps, failpoints: createFailpoints(), ...changes }),
    run,
    steps: async () =>
      (await run()).steps.map(({ id, member, state }) => `${id.replace(/^\d+-/, '')}@${member}=${state}`),
  };
}

interface DraftOptions {
  readonly run?: RunId;
  readonly strategy?: Strategy;
  readonly operation?: OperationRequest;
  readonly to?: string;
  readonly undo?: RollbackTarget;
  /** Modifies the generated plan before it is approved. */
  readonly altered?: (plan: Plan) => Plan;
  /** Modifies the text of each compiled step, to imitate a run that another version stored. */
  readonly stored?: (text: string) => string;
  readonly approvals?: readonly Pick<ApprovalRecord, 'by' | 'reason'>[];
}

async function draftApproved(
  store: Store,
  world: FakeCluster,
  time: FakeTime,
  {
    run: id = RUN,
    strategy,
    operation,
    to,
    undo,
    altered,
    stored = (text) => text,
    approvals = [{ by: 'console:bob', reason: null }],
  }: DraftOptions,
): Promise<void> {
  const observation = world.observe();
  const cluster = aCluster();
  const input = {
    observation,
    diagnosis: diagnose(observation, RELEASES),
    cluster,
    releases: RELEASES,
    instances: 'keep',
    strategy: strategy ?? null,
    to: to ?? null,
    undo: undo ?? null,
    confirmStop: null,
    maintenance: buildMaintenance(),
    run: id,
  } as const;
  const planned = requirePlan(operation === undefined ? planRecovery(input) : planOperation(input, operation));
  const plan = altered === undefined ? planned : altered(planned);
  const compiled = compilePlan(plan).map((step) => ({ ...step, text: stored(step.text) }));
  const now = time.clock.nowMs();
  const drafted = await store.draftRun({
    run: createRun({
      id,
      plan,
      compiled,
      requestedBy: 'console:alice',
      requesterDescribedAs: 'console:alice (OS user root)',
      reason: null,
      createdAt: now,
      expiresMs: 900_000,
      codeVersion: '0.1.0',
    }),
    actions: [],
    cards: [
      {
        id: id === RUN ? 'card' : `card-${id}`,
        subject: { kind: 'run', run: id },
        address: { platform: 'console', channel: 'here', user: null, thread: null },
        parent: null,
      },
    ],
    entries: [],
  });
  if (!drafted.ok) throw new Error(`${drafted.error.id} is ${drafted.error.state}`);
  for (const { by, reason } of approvals) {
    const record = { by, describedAs: by.replace(/^\w+:/, ''), at: now, decision: 'approve', reason } as const;
    await store.decide({ run: id, record, required: approvals.length, entries: [], tokenHash: null });
  }
}

/**
 * Creates a fixture whose plan writes the patch file on m1 only, for tests that follow a single file. The other members
 * appear to be waiting during planning and are crash-looping afterward.
 */
export async function createSinglePatchFixture(): Promise<EngineFixture> {
  const setOthers = (world: EngineFixture['world'], daemon: 'waiting' | 'crash-looping'): void => {
    for (const name of ['m2', 'm3']) world.member(name).daemon = daemon;
  };
  const fixture = await createEngineFixture({ prepare: (world) => setOthers(world, 'waiting') });
  setOthers(fixture.world, 'crash-looping');
  return fixture;
}
