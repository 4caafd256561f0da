/**
 * Shares probes between users, monitoring and runs. At most one probe per cluster is started for users and monitoring, and
 * its result goes to all concurrent callers. While a run is active, they take the result of the run's probe if that ends
 * first, or reuse a recent one with its original timestamps. A run never waits for them.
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

export interface SharedProber extends Prober {
  /** Starts a new probe for each call. */
  readonly forRuns: Prober;
}

/**
 * A caller does not share a probe that has a shorter timeout per member, or that skips tests which it needs. A run can
 * leave out members, which the caller would take for removed.
 */
interface Depth {
  readonly members: string;
  readonly timeoutMs: number;
  readonly skipsLinkTests: boolean;
  readonly isMonitoring: boolean;
}

type MemberListener = (member: MemberObservation) => void;

interface ActiveProbe {
  readonly depth: Depth;
  readonly answered: MemberObservation[];
  readonly listeners: Set<MemberListener>;
  readonly result: Promise<ClusterObservation>;
}

/** How long a probe result is reused during a run. A probe occupies each member for a second or two. */
const REUSE_DURING_RUN_MS = 15_000;

export function createSharedProber({ prober, clock, loadRunStartTime }: SharedProberDeps): SharedProber {
  const inProgress = new Map<ClusterName, ActiveProbe>();
  /** A run's probes go first on the members, so a run that keeps probing would starve the others. */
  const overtakers = new Map<ClusterName, (observation: ClusterObservation, offered: Depth) => void>();
  const lastResults = new Map<ClusterName, { readonly seen: ClusterObservation; readonly depth: Depth }>();

  async function findReusableResult(cluster: ClusterConfig, depth: Depth): Promise<ClusterObservation | null> {
    const cached = lastResults.get(cluster.name);
    if (cached === undefined || !covers(cached.depth, depth)) return null;
    if (clock.nowMs() - cached.seen.endedAt > REUSE_DURING_RUN_MS) return null;
    const since = await loadRunStartTime(cluster.name);
    return since !== null && cached.seen.startedAt >= since ? cached.seen : null;
  }

  async function runProbe(cluster: ClusterConfig, depth: Depth, onMember: MemberListener): Promise<ClusterObservation> {
    const reused = await findReusableResult(cluster, depth);
    if (reused !== null) return reused;
    const { timeoutMs, skipsLinkTests, isMonitoring } = depth;
    const observation = await new Promise<ClusterObservation>((resolve, reject) => {
      overtakers.set(cluster.name, (seen, offered) => {
        if (covers(offered, depth)) resolve(seen);
      });
      prober.probe(cluster, { timeoutMs, skipsLinkTests, isMonitoring, onMember, yields: true }).then(resolve, reject);
    });
    lastResults.set(cluster.name, { seen: observation, depth });
    return observation;
  }

  function startProbe(cluster: ClusterConfig, depth: Depth): ActiveProbe {
    const answered: MemberObservation[] = [];
    const listeners: ActiveProbe['listeners'] = new Set();
    const onMember = (member: MemberObservation): void => {
      answered.push(member);
      for (const notify of listeners) notify(member);
    };
    const end = (): void => {
      inProgress.delete(cluster.name);
      listeners.clear();
    };
    const active = { depth, answered, listeners, result: runProbe(cluster, depth, onMember).finally(end) };
    inProgress.set(cluster.name, active);
    return active;
  }

  return {
    async probe(cluster: ClusterConfig, options: ProbeOptions = {}): Promise<ClusterObservation> {
      const { onMember } = options;
      const depth = getDepth(cluster, options);
      let active = inProgress.get(cluster.name);
      while (active !== undefined && !covers(active.depth, depth)) {
        await active.result;
        active = inProgress.get(cluster.name);
      }
      active ??= startProbe(cluster, depth);
      if (onMember !== undefined) {
        for (const member of active.answered) onMember(member);
        active.listeners.add(onMember);
      }
      return active.result;
    },
    forRuns: {
      async probe(cluster: ClusterConfig, options: ProbeOptions = {}): Promise<ClusterObservation> {
        const observation = await prober.probe(cluster, options);
        overtakers.get(cluster.name)?.(observation, getDepth(cluster, options));
        return observation;
      },
    },
  };
}

function getDepth(
  cluster: ClusterConfig,
  { timeoutMs = PROBE_TIMEOUT_MS, skipsLinkTests = false, isMonitoring = false }: ProbeOptions,
): Depth {
  return { members: JSON.stringify(cluster.members), timeoutMs, skipsLinkTests, isMonitoring };
}

function covers(offered: Depth, needed: Depth): boolean {
  const hasLinkTests = needed.skipsLinkTests || !offered.skipsLinkTests;
  return offered.members === needed.members && offered.timeoutMs >= needed.timeoutMs && hasLinkTests;
}
