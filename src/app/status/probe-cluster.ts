/** Probes and diagnoses a cluster for a command, and retries while the result is inconclusive. Probes are read-only. */
import type { RefusalCode } from '../../domain/finding/refusal-codes.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { ClusterObservation, MemberObservation } from '../../domain/observation/observation.ts';
import { isProbeIncomplete, isRefusalInconclusive, type ProbeResult } from '../../planner/inconclusive.ts';
import { diagnose } from '../../advice/triage.ts';
import { RUN_PROBE_TIMEOUT_MS } from '../../engine/reprobe.ts';
import { PROBE_TIMEOUT_MS } from '../../probe/prober.ts';
import type { CommandContext } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import type { Triage } from '../../domain/remediation/triage.ts';

export interface ProbePolicy {
  /** Timeout for one probe of one member. */
  readonly timeoutMs: number;
  readonly maxAttempts: number;
  /** No further probe starts once this much time has passed since the first one began. */
  readonly retryWithinMs: number;
  readonly isInconclusive: (result: ProbeResult) => boolean | Promise<boolean>;
  /** Also read the pending updates of the hosts whose last reading is outdated. */
  readonly renewsHostUpdates?: boolean;
}

export interface ProbeListener {
  readonly onMember?: (member: MemberObservation) => void;
  /** Called before the delay that precedes each retry. */
  readonly onRetry?: (attempt: number, maxAttempts: number) => void;
}

export const RETRY_PAUSE_MS = 1_500;

/**
 * The probe policy for commands that only report, such as `status`, where a prompt but incomplete reply is better than
 * a late one.
 */
export const REPORT_POLICY: ProbePolicy = {
  timeoutMs: PROBE_TIMEOUT_MS,
  maxAttempts: 3,
  retryWithinMs: 20_000,
  isInconclusive: isProbeIncomplete,
};

export const STATUS_POLICY: ProbePolicy = { ...REPORT_POLICY, renewsHostUpdates: true };

/**
 * Returns the probe policy for commands that create a plan. `refusalCodes` must return the planner's reasons for
 * refusing a probe result, or an empty list if the result leads to a plan.
 */
export function planningPolicy(
  refusalCodes: (result: ProbeResult) => readonly RefusalCode[] | Promise<readonly RefusalCode[]>,
): ProbePolicy {
  return {
    timeoutMs: RUN_PROBE_TIMEOUT_MS,
    maxAttempts: 6,
    retryWithinMs: 90_000,
    async isInconclusive(result) {
      const codes = await refusalCodes(result);
      return codes.length > 0 && isRefusalInconclusive(codes, result);
    },
  };
}

/** Returns the result of the last attempt, which may still be inconclusive. */
export async function probeCluster(
  { deps, detached }: CommandContext,
  cluster: ClusterConfig,
  { timeoutMs, maxAttempts, retryWithinMs, isInconclusive, renewsHostUpdates = false }: ProbePolicy,
  { onMember = () => undefined, onRetry }: ProbeListener = {},
): Promise<ProbeResult & { readonly diagnosis: Triage }> {
  const deadline = deps.clock.monotonicMs() + retryWithinMs;
  for (let attempt = 1; ; attempt += 1) {
    const probed = await deps.prober.probe(cluster, { timeoutMs, onMember });
    const observation = renewsHostUpdates ? ((await deps.hostUpdates?.renew(cluster, probed)) ?? probed) : probed;
    const result = { observation, diagnosis: diagnoseOnce(deps, observation) };
    const mayRetry = attempt < maxAttempts && deps.clock.monotonicMs() < deadline;
    if (!mayRetry || !(await isInconclusive(result))) return result;
    const findings = result.diagnosis.findings.map(({ kind }) => kind).join(',');
    deps.log.info('probe inconclusive, probing again', { cluster: cluster.name, attempt, findings });
    onRetry?.(attempt + 1, maxAttempts);
    if ((await deps.timers.sleep(RETRY_PAUSE_MS, detached)) === 'aborted') return result;
  }
}

/** Caches the diagnosis per observation, because concurrent commands share one probe. */
const DIAGNOSES = new WeakMap<ClusterObservation, Triage>();

function diagnoseOnce({ releases }: AppDeps, observation: ClusterObservation): Triage {
  const diagnosis = DIAGNOSES.get(observation) ?? diagnose(observation, releases);
  DIAGNOSES.set(observation, diagnosis);
  return diagnosis;
}
