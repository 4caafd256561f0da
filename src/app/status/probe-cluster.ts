/** Probes and diagnoses a cluster for a command, and probes again while the result is inconclusive. Probes only read. */
import { diagnose } from '../../domain/diagnosis/index.ts';
import type { Diagnosis } from '../../domain/diagnosis/types.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import type { ClusterObservation, MemberObservation } from '../../domain/observation/observation.ts';
import type { RefusalCode } from '../../domain/plan/refusal.ts';
import { isProbeIncomplete, isRefusalInconclusive, type ProbeResult } from '../../domain/planner/inconclusive.ts';
import { PATIENCE_MS } from '../../engine/reprobe.ts';
import { PROBE_TIMEOUT_MS } from '../../probe/probe.ts';
import type { Call } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';

export interface ProbePolicy {
  /** For one probe of one member. */
  readonly timeoutMs: number;
  readonly maxAttempts: number;
  /** No further probe starts once this much time has passed since the first one began. */
  readonly retryWithinMs: number;
  readonly isInconclusive: (result: ProbeResult) => boolean | Promise<boolean>;
}

export interface ProbeListener {
  readonly onMember?: (member: MemberObservation) => void;
  /** Before the pause that precedes the second and each later attempt. */
  readonly onRetry?: (attempt: number, maxAttempts: number) => void;
}

export const RETRY_PAUSE_MS = 1_500;

/** For commands that report: a prompt answer that names its gaps is better than a late one. */
export const REPORT_POLICY: ProbePolicy = {
  timeoutMs: PROBE_TIMEOUT_MS,
  maxAttempts: 3,
  retryWithinMs: 20_000,
  isInconclusive: isProbeIncomplete,
};

/** For commands that plan. `refusalCodes` is empty when the probe leads to a plan. */
export function planningPolicy(
  refusalCodes: (result: ProbeResult) => readonly RefusalCode[] | Promise<readonly RefusalCode[]>,
): ProbePolicy {
  return {
    timeoutMs: PATIENCE_MS,
    maxAttempts: 6,
    retryWithinMs: 90_000,
    async isInconclusive(result) {
      const codes = await refusalCodes(result);
      return codes.length > 0 && isRefusalInconclusive(codes, result);
    },
  };
}

/** Returns the last probe, which may still be inconclusive. */
export async function probeCluster(
  { deps, detached }: Call,
  cluster: ClusterConfig,
  { timeoutMs, maxAttempts, retryWithinMs, isInconclusive }: ProbePolicy,
  { onMember = () => undefined, onRetry }: ProbeListener = {},
): Promise<ProbeResult> {
  const deadline = deps.clock.monotonicMs() + retryWithinMs;
  for (let attempt = 1; ; attempt += 1) {
    const observation = await deps.prober.probe(cluster, { timeoutMs, onMember });
    const result = { observation, diagnosis: diagnoseOnce(deps, observation) };
    const mayRetry = attempt < maxAttempts && deps.clock.monotonicMs() < deadline;
    if (!mayRetry || !(await isInconclusive(result))) return result;
    const findings = result.diagnosis.findings.map(({ kind }) => kind).join(',');
    deps.log.info('probe inconclusive, probing again', { cluster: cluster.name, attempt, findings });
    onRetry?.(attempt + 1, maxAttempts);
    if ((await deps.timers.sleep(RETRY_PAUSE_MS, detached)) === 'aborted') return result;
  }
}

/** One probe answers everyone who asked while it ran. */
const DIAGNOSES = new WeakMap<ClusterObservation, Diagnosis>();

function diagnoseOnce({ releases }: AppDeps, observation: ClusterObservation): Diagnosis {
  const diagnosis = DIAGNOSES.get(observation) ?? diagnose(observation, releases);
  DIAGNOSES.set(observation, diagnosis);
  return diagnosis;
}
