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
  /** Returns when the cluster's executing run last began or ended a step (epoch ms), or null if there is no such run. */
  readonly loadRunChangeTime: (cluster: ClusterName) => number | null;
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

interface SharedResult {
  readonly observation: ClusterObservation;
  readonly isDuringRun: boolean;
}

interface ActiveProbe {
  readonly depth: Depth;
  readonly answered: MemberObservation[];
  readonly listeners: Set<MemberListener>;
  readonly result: Promise<SharedResult>;
}

/** How long a probe result is reused during a run. A probe occupies each member for a second or two. */
const REUSE_DURING_RUN_MS = 15_000;

export function createSharedProber({ prober, clock, loadRunChangeTime }: SharedProberDeps): SharedProber {
  const inProgress = new Map<ClusterName, ActiveProbe>();
  /** A run's probes go first on the members, so a run that keeps probing would starve the others. */
  const overtakers = new Map<ClusterName, (observation: ClusterObservation, offered: Depth) => void>();
  const lastResults = new Map<ClusterName, { readonly seen: ClusterObservation; readonly depth: Depth }>();

  function findReusableResult(cluster: ClusterConfig, depth: Depth, runChangedAt: number): ClusterObservation | null {
    const cached = lastResults.get(cluster.name);
    if (cached === undefined || !covers(cached.depth, depth) || isOutdated(cached.seen, clock.nowMs())) return null;
    return cached.seen.startedAt >= runChangedAt ? cached.seen : null;
  }

  async function runProbe(cluster: ClusterConfig, depth: Depth, onMember: MemberListener): Promise<SharedResult> {
    const runChangedAt = loadRunChangeTime(cluster.name);
    const reused = runChangedAt === null ? null : findReusableResult(cluster, depth, runChangedAt);
    if (reused !== null) return { observation: reused, isDuringRun: true };
    const { timeoutMs, skipsLinkTests, isMonitoring } = depth;
    const observation = await new Promise<ClusterObservation>((resolve, reject) => {
      overtakers.set(cluster.name, (seen, offered) => {
        if (covers(offered, depth)) resolve(seen);
      });
      prober.probe(cluster, { timeoutMs, skipsLinkTests, isMonitoring, onMember, yields: true }).then(resolve, reject);
    });
    lastResults.set(cluster.name, { seen: observation, depth });
    return { observation, isDuringRun: runChangedAt !== null };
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

  async function shareProbe(cluster: ClusterConfig, options: ProbeOptions): Promise<SharedResult> {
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
  }

  return {
    async probe(cluster: ClusterConfig, options: ProbeOptions = {}): Promise<ClusterObservation> {
      const requestedAt = clock.nowMs();
      const { observation, isDuringRun } = await shareProbe(cluster, options);
      if (!isDuringRun || !isOutdated(observation, requestedAt)) return observation;
      // The caller has joined a slow probe, and the run may have changed the members that answered it early.
      return (await shareProbe(cluster, options)).observation;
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

/** The age counts from the probe's start, because it ends only when its slowest member has answered or timed out. */
function isOutdated({ startedAt }: ClusterObservation, requestedAt: number): boolean {
  return requestedAt - startedAt > REUSE_DURING_RUN_MS;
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
