/**
 * Shares probes between users and monitoring. At most one probe per cluster is in progress, and its result goes to all
 * concurrent callers. While a run is active, a recent result is reused with its original timestamps, so that probes do
 * not compete with the run for the members. The engine's own probes bypass this module and never wait for it.
 */
import type { ClusterConfig } from '../domain/observation/cluster-config.ts';
import type { ClusterName } from '../domain/common/ids.ts';
import type { ClusterObservation, MemberObservation } from '../domain/observation/observation.ts';
import type { Clock } from '../ports/system.ts';
import { PROBE_TIMEOUT_MS, type ProbeOptions, type Prober } from './prober.ts';

export interface SharedProberDeps {
  readonly prober: Prober;
  readonly clock: Pick<Clock, 'nowMs'>;
  /** Returns the start time (epoch ms) of the run that is executing on the cluster, or null if there is none. */
  readonly loadRunStartTime: (cluster: ClusterName) => Promise<number | null>;
}

interface ActiveProbe {
  /** The timeout per member. A caller with a longer timeout does not share a probe that has a shorter one. */
  readonly timeoutMs: number;
  readonly answered: MemberObservation[];
  readonly listeners: Set<(member: MemberObservation) => void>;
  readonly result: Promise<ClusterObservation>;
}

/** How long a probe result is reused during a run. A probe occupies each member for a second or two. */
const REUSE_DURING_RUN_MS = 15_000;

export function createSharedProber({ prober, clock, loadRunStartTime }: SharedProberDeps): Prober {
  const inProgress = new Map<ClusterName, ActiveProbe>();
  const lastResults = new Map<ClusterName, { readonly seen: ClusterObservation; readonly timeoutMs: number }>();

  async function findReusableResult(cluster: ClusterConfig, timeoutMs: number): Promise<ClusterObservation | null> {
    const cached = lastResults.get(cluster.name);
    if (
      cached === undefined ||
      cached.timeoutMs < timeoutMs ||
      clock.nowMs() - cached.seen.endedAt > REUSE_DURING_RUN_MS
    )
      return null;
    const since = await loadRunStartTime(cluster.name);
    return since !== null && cached.seen.startedAt >= since ? cached.seen : null;
  }

  function startProbe(cluster: ClusterConfig, timeoutMs: number): ActiveProbe {
    const answered: MemberObservation[] = [];
    const listeners: ActiveProbe['listeners'] = new Set();
    const onMember = (member: MemberObservation): void => {
      answered.push(member);
      for (const notify of listeners) notify(member);
    };
    const runProbe = async (): Promise<ClusterObservation> => {
      const reused = await findReusableResult(cluster, timeoutMs);
      if (reused !== null) return reused;
      const observation = await prober.probe(cluster, { onMember, timeoutMs, yields: true });
      lastResults.set(cluster.name, { seen: observation, timeoutMs });
      return observation;
    };
    const active = {
      timeoutMs,
      answered,
      listeners,
      result: runProbe().finally(() => inProgress.delete(cluster.name)),
    };
    inProgress.set(cluster.name, active);
    return active;
  }

  return {
    async probe(cluster: ClusterConfig, options: ProbeOptions = {}): Promise<ClusterObservation> {
      const { timeoutMs = PROBE_TIMEOUT_MS, onMember } = options;
      let active = inProgress.get(cluster.name);
      while (active !== undefined && active.timeoutMs < timeoutMs) {
        await active.result;
        active = inProgress.get(cluster.name);
      }
      active ??= startProbe(cluster, timeoutMs);
      if (onMember !== undefined) {
        for (const member of active.answered) onMember(member);
        active.listeners.add(onMember);
      }
      return active.result;
    },
  };
}
