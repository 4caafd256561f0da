/** A fresh probe with its diagnosis, and planning over it: the engine's view of the cluster at this moment. */
import { diagnose, type Diagnosis } from '../domain/diagnosis/index.ts';
import type { ClusterObservation } from '../domain/observation/observation.ts';
import type { PlanInput } from '../domain/planner/index.ts';
import type { Run } from '../domain/run/run.ts';
import type { RunContext } from './run-context.ts';

/**
 * Per member. The first look of a process measures every installed binary: on a host with sixteen busy processes on two cores that
 * took 37 s. Whoever is about to change a cluster, or to judge its end, waits for that.
 */
export const PATIENCE_MS = 120_000;

export interface Seen {
  readonly observation: ClusterObservation;
  readonly diagnosis: Diagnosis;
}

export async function lookAgain({ deps, cluster }: RunContext): Promise<Seen> {
  const observation = await deps.prober.probe(cluster, { timeoutMs: PATIENCE_MS });
  return { observation, diagnosis: diagnose(observation, deps.releases) };
}

/** The question that the run's plan once answered, put to what is seen now. */
export function planInputOf({ deps, cluster }: RunContext, run: Run, seen: Seen): PlanInput {
  return {
    ...seen,
    cluster,
    releases: deps.releases,
    strategy: run.strategy,
    to: run.plan.to ?? null,
    channel: run.plan.upgrade?.channel ?? null,
    ...(run.plan.upgrade?.hold === undefined ? {} : { hold: run.plan.upgrade.hold }),
    undo: run.plan.undoes ?? null,
    instances: run.plan.instancesPolicy,
    confirmStop: run.plan.instancesStopped,
    run: run.id,
  };
}
