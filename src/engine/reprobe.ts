/** Probes and diagnoses the cluster for the engine, and builds the planner input from the result. */
import type { Triage } from '../domain/remediation/triage.ts';
import type { ClusterObservation } from '../domain/observation/observation.ts';
import type { PlanInput } from '../planner/index.ts';
import { diagnose } from '../advice/triage.ts';
import type { StageGate } from '../domain/plan/step.ts';
import type { Run } from '../domain/run/run.ts';
import type { RunContext } from './run-context.ts';
import { isStrategy } from '../domain/common/strategy-names.ts';
import type { MaintenanceObservation } from '../domain/observation/maintenance-facts.ts';
import type { RaftLogObservation } from '../domain/observation/raft-log.ts';
import { getRules } from '../procedures/index.ts';
import { listSkippedMembers, readProcedure } from '../domain/plan/plan.ts';

/**
 * Probe timeout per member. A process's first probe measures every installed LXD binary, which took 37 s on a two-core
 * host with 16 busy processes. Callers that change or verify a cluster must wait for that.
 */
export const RUN_PROBE_TIMEOUT_MS = 120_000;

export interface RunSnapshot {
  readonly observation: ClusterObservation;
  readonly diagnosis: Triage;
  readonly maintenance?: MaintenanceObservation;
  readonly raftLogs?: RaftLogObservation;
}

export async function reprobeCluster({ deps, cluster }: RunContext): Promise<RunSnapshot> {
  const observation = await deps.prober.probe(cluster, { timeoutMs: RUN_PROBE_TIMEOUT_MS });
  return { observation, diagnosis: diagnose(observation, deps.releases) };
}

/** Probes for a decision about the run's plan, which for some operations needs more facts than the probe has. */
export async function reprobeForPlan(context: RunContext, { plan }: Run, gate?: StageGate): Promise<RunSnapshot> {
  const { deps, cluster } = context;
  const members = cluster.members.map(({ name }) => name).filter((name) => !listSkippedMembers(plan).includes(name));
  const procedure = readProcedure(plan);
  const { needsMaintenanceFacts, needsRaftLogs } = getRules(procedure);
  const probing = reprobeCluster(context);
  const [snapshot, maintenance, raftLogs] = await Promise.all([
    probing,
    needsMaintenanceFacts?.(procedure, gate) ? deps.maintenance?.read(cluster, members, procedure, probing) : undefined,
    needsRaftLogs ? deps.raftLogs?.read(cluster, members) : undefined,
  ]);
  return { ...snapshot, ...(maintenance && { maintenance }), ...(raftLogs && { raftLogs }) };
}

/** Combines the run's original planning request with a fresh snapshot. */
export function buildPlanInput({ deps, cluster }: RunContext, run: Run, snapshot: RunSnapshot): PlanInput {
  return {
    ...snapshot,
    cluster,
    releases: deps.releases,
    strategy: isStrategy(run.strategy) ? run.strategy : null,
    to: run.plan.to ?? null,
    channel: run.plan.upgrade?.channel ?? null,
    ...(run.plan.upgrade?.hold === undefined ? {} : { hold: run.plan.upgrade.hold }),
    undo: run.plan.undoes ?? null,
    instances: run.plan.instancesPolicy,
    confirmStop: run.plan.instancesStopped,
    run: run.id,
  };
}
