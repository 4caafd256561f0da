/**
 * Helpers for testing the final verification of a run. The default is a fully successful recovery of three members to
 * 387 API extensions; a test overrides parts of it and reads the unmet conditions.
 */
import type { Diagnosis } from '../../../src/domain/diagnosis/types.ts';
import type { ClusterListEntry, ClusterObservation } from '../../../src/domain/observation/observation.ts';
import type { Plan } from '../../../src/domain/plan/plan.ts';
import { advanceInstanceRecord } from '../../../src/domain/run/advance-instances.ts';
import type { RunInstanceRecord } from '../../../src/domain/run/instance-record.ts';
import { diagnose } from '../../../src/advice/triage.ts';
import { verifyFinalState, type UnmetCondition, type VerifyHistory } from '../../../src/domain/verification/index.ts';
import { formatVerificationFailure } from '../../../src/messages/runs/verification.ts';
import type { MemberSpec, ObservationSpec } from '../observation/observation-spec.ts';
import { NOW, buildObservation } from '../observation/observation.ts';
import { downgradedAll, planAndFormat, requirePlan } from './planning.ts';
import { RELEASES } from '../observation/releases.ts';
import { SNAP_LXD } from '../../../src/domain/observation/packaging.ts';

/** Builds the `lxc cluster list` entries of the three members, which are online unless `statuses` overrides them. */
export function buildClusterList(statuses: Readonly<Record<string, string>> = {}): readonly ClusterListEntry[] {
  return ['m1', 'm2', 'm3'].map((name) => ({ name, url: null, status: statuses[name] ?? 'Online' }));
}

export function buildFinalObservation(
  perMember: Readonly<Record<string, Omit<MemberSpec, 'name'>>> = {},
  spec: Partial<ObservationSpec> = {},
): ClusterObservation {
  const facts = { clusterList: buildClusterList() };
  const members = ['m1', 'm2', 'm3'].map((name) => {
    const overrides = perMember[name];
    return { build: '5.21.2' as const, ...overrides, name, facts: { ...facts, ...overrides?.facts } };
  });
  return buildObservation({ members, rows: 387, ...spec });
}

/**
 * Builds a history in which all members were ready 20 s before `NOW`, each with one heartbeat before that time and two
 * after it.
 */
export function buildHealthyHistory(changes: Partial<VerifyHistory> = {}): VerifyHistory {
  const forAllMembers = <T>(value: T): Record<string, T> => ({ m1: value, m2: value, m3: value });
  return {
    start: { heartbeats: forAllMembers(1), pids: forAllMembers(null), bootIds: {}, instances: [] },
    allReadyAt: NOW - 20_000,
    heartbeats: forAllMembers([NOW - 24_000, NOW - 14_000, NOW - 4_000]),
    heartbeatsAtReady: forAllMembers(NOW - 24_000),
    restarts: forAllMembers(0),
    ...changes,
  };
}

/** Builds the start record of a run at which the instances of the plan's baseline were running. */
export function buildStartOf({ baseline }: Pick<Plan, 'baseline'>): VerifyHistory['start'] {
  const instances = baseline.instances.flatMap(({ member, pids }) =>
    pids.map((pid) => ({ member, pid, name: `c${pid}`, isRecorded: false })),
  );
  return { ...buildHealthyHistory().start, instances };
}

/** Builds the record of a run without steps after these probes. */
export function recordProbes(
  start: VerifyHistory['start'],
  ...observations: readonly ClusterObservation[]
): RunInstanceRecord {
  const run = { plan: { stages: [] }, steps: [] };
  return observations.reduce((record, observation) => advanceInstanceRecord(record, run, start.pids, observation), {
    probedAt: 0,
    bootIds: start.bootIds ?? {},
    running: start.instances ?? [],
    changes: [],
  });
}

export interface VerificationSpec {
  readonly plan?: Plan;
  readonly end?: ClusterObservation;
  readonly history?: VerifyHistory;
  /** Overrides for the diagnosis of the final observation. */
  readonly diagnosed?: Partial<Diagnosis>;
  readonly areSettingsRestored?: boolean;
}

function findUnmetConditions({
  end = buildFinalObservation(),
  diagnosed = {},
  areSettingsRestored,
  ...options
}: VerificationSpec): readonly UnmetCondition[] {
  const plan = options.plan ?? requirePlan(planAndFormat(downgradedAll()));
  const history = options.history ?? buildHealthyHistory({ start: buildStartOf(plan) });
  const input = {
    plan,
    observation: end,
    diagnosis: { ...diagnose(end, RELEASES), ...diagnosed },
    history,
    instanceRecord: recordProbes(history.start, end),
  };
  return verifyFinalState(areSettingsRestored === undefined ? input : { ...input, areSettingsRestored }).unmet;
}

/**
 * Returns one line per unmet condition: its code, the member, `permanent` if waiting cannot resolve it, and the
 * message.
 */
export function listUnmetConditions(spec: VerificationSpec): readonly string[] {
  return findUnmetConditions(spec).map(
    (condition) =>
      `${condition.code} ${condition.member ?? 'all'}${condition.lasting ? ' permanent' : ''}: ${formatVerificationFailure(condition, SNAP_LXD)}`,
  );
}
