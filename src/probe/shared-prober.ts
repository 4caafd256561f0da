/**
 * Shares probes between users, monitoring and runs. At most one probe per cluster is started for users and monitoring, and
 * its result goes to all concurrent callers. While a run is active, they join the run's probe or reuse a recent result with
 * its original timestamps, so that they do not compete with the run for the members. A run never waits for them.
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
}

interface ActiveProbe {
  readonly depth: Depth;
  readonly answered: MemberObservation[];
  readonly listeners: Set<(member: MemberObservation) => void>;
  readonly result: Promise<ClusterObservation>;
}

/** How long a probe result is reused during a run. A probe occupies each member for a second or two. */
const REUSE_DURING_RUN_MS = 15_000;

export function createSharedProber({ prober, clock, loadRunStartTime }: SharedProberDeps): SharedProber {
  const ofCallers = new Map<ClusterName, ActiveProbe>();
  const ofRuns = new Map<ClusterName, ActiveProbe>();
  /** A run's probe goes first on the members, so it can end before a caller's that was started earlier. */
  const overtakers = new Map<ClusterName, (observation: ClusterObservation, offered: Depth) => void>();
  const lastResults = new Map<ClusterName, { readonly seen: ClusterObservation; readonly depth: Depth }>();

  async function findReusableResult(cluster: ClusterConfig, depth: Depth): Promise<ClusterObservation | null> {
    const cached = lastResults.get(cluster.name);
    if (cached === undefined || !covers(cached.depth, depth)) return null;
    if (clock.nowMs() - cached.seen.endedAt > REUSE_DURING_RUN_MS) return null;
    const since = await loadRunStartTime(cluster.name);
    return since !== null && cached.seen.startedAt >= since ? cached.seen : null;
  }

  function startProbe(cluster: ClusterConfig, depth: Depth): ActiveProbe {
    const { timeoutMs, skipsLinkTests } = depth;
    return trackProbe(ofCallers, cluster.name, depth, async (onMember) => {
      const reused = await findReusableResult(cluster, depth);
      if (reused !== null) return reused;
      const observation = await new Promise<ClusterObservation>((resolve, reject) => {
        overtakers.set(cluster.name, (seen, offered) => {
          if (covers(offered, depth)) resolve(seen);
        });
        prober.probe(cluster, { timeoutMs, skipsLinkTests, onMember, yields: true }).then(resolve, reject);
      });
      lastResults.set(cluster.name, { seen: observation, depth });
      return observation;
    });
  }

  return {
    async probe(cluster: ClusterConfig, options: ProbeOptions = {}): Promise<ClusterObservation> {
      const depth = getDepth(cluster, options);
      const ofRun = ofRuns.get(cluster.name);
      if (ofRun !== undefined && covers(ofRun.depth, depth)) return joinProbe(ofRun, options);
      let active = ofCallers.get(cluster.name);
      while (active !== undefined && !covers(active.depth, depth)) {
        await active.result;
        active = ofCallers.get(cluster.name);
      }
      return joinProbe(active ?? startProbe(cluster, depth), options);
    },
    forRuns: {
      async probe(cluster: ClusterConfig, options: ProbeOptions = {}): Promise<ClusterObservation> {
        const start = (onMember: MemberListener) => prober.probe(cluster, { ...options, onMember });
        const depth = getDepth(cluster, options);
        const observation = await joinProbe(trackProbe(ofRuns, cluster.name, depth, start), options);
        overtakers.get(cluster.name)?.(observation, depth);
        return observation;
      },
    },
  };
}

type MemberListener = (member: MemberObservation) => void;

function getDepth(
  cluster: ClusterConfig,
  { timeoutMs = PROBE_TIMEOUT_MS, skipsLinkTests = false }: ProbeOptions,
): Depth {
  return { members: JSON.stringify(cluster.members), timeoutMs, skipsLinkTests };
}

function covers(offered: Depth, needed: Depth): boolean {
  const hasLinkTests = needed.skipsLinkTests || !offered.skipsLinkTests;
  return offered.members === needed.members && offered.timeoutMs >= needed.timeoutMs && hasLinkTests;
}

/** Starts a probe, and keeps it in `active` until it ends. */
function trackProbe(
  active: Map<ClusterName, ActiveProbe>,
  cluster: ClusterName,
  depth: Depth,
  start: (onMember: MemberListener) => Promise<ClusterObservation>,
): ActiveProbe {
  const answered: MemberObservation[] = [];
  const listeners = new Set<MemberListener>();
  const result = start((member) => {
    answered.push(member);
    for (const notify of listeners) notify(member);
  });
  const end = (): void => {
    active.delete(cluster);
    listeners.clear();
  };
  const probe = { depth, answered, listeners, result: result.finally(end) };
  active.set(cluster, probe);
  return probe;
}

function joinProbe(probe: ActiveProbe, { onMember }: ProbeOptions): Promise<ClusterObservation> {
  if (onMember !== undefined) {
    for (const member of probe.answered) onMember(member);
    probe.listeners.add(onMember);
  }
  return probe.result;
}
