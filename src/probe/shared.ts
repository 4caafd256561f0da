/**
 * Looks that people and the watch ask for. Owns that of one cluster only one is under way at a time, and answers all who ask meanwhile;
 * and that while a run works on the cluster its members are left to it: who asks shortly after a look is answered by that one, which
 * says when it was. The engine's own looks don't come through here: they wait for nobody.
 */
import type { ClusterConfig } from '../domain/observation/cluster.ts';
import type { ClusterName } from '../domain/common/ids.ts';
import type { ClusterObservation, MemberObservation } from '../domain/observation/observation.ts';
import type { Clock } from '../ports/system.ts';
import { PROBE_TIMEOUT_MS, type ProbeOptions, type Prober } from './probe.ts';

export interface SharedProberParts {
  readonly prober: Prober;
  readonly clock: Pick<Clock, 'nowMs'>;
  /** Since when a run works on that cluster, ms; null when none does. */
  readonly atWorkSince: (cluster: ClusterName) => Promise<number | null>;
}

interface Look {
  /** Per member. Whoever is ready to wait longer is not answered by a look that gives up sooner. */
  readonly timeoutMs: number;
  readonly answered: MemberObservation[];
  readonly listeners: Set<(member: MemberObservation) => void>;
  readonly result: Promise<ClusterObservation>;
}

/** How long members are left to a run after a look, ms. A look keeps each of them busy for a second or two. */
const REST_MS = 15_000;

export function createSharedProber({ prober, clock, atWorkSince }: SharedProberParts): Prober {
  const underWay = new Map<ClusterName, Look>();
  const last = new Map<ClusterName, { readonly seen: ClusterObservation; readonly timeoutMs: number }>();

  async function recent(cluster: ClusterConfig, timeoutMs: number): Promise<ClusterObservation | null> {
    const known = last.get(cluster.name);
    if (known === undefined || known.timeoutMs < timeoutMs || clock.nowMs() - known.seen.endedAt > REST_MS) return null;
    const since = await atWorkSince(cluster.name);
    return since !== null && known.seen.startedAt >= since ? known.seen : null;
  }

  function begin(cluster: ClusterConfig, timeoutMs: number): Look {
    const answered: MemberObservation[] = [];
    const listeners: Look['listeners'] = new Set();
    const onMember = (member: MemberObservation): void => {
      answered.push(member);
      for (const tell of listeners) tell(member);
    };
    const ask = async (): Promise<ClusterObservation> => {
      const rested = await recent(cluster, timeoutMs);
      if (rested !== null) return rested;
      const seen = await prober.probe(cluster, { onMember, timeoutMs, yields: true });
      last.set(cluster.name, { seen, timeoutMs });
      return seen;
    };
    const look = { timeoutMs, answered, listeners, result: ask().finally(() => underWay.delete(cluster.name)) };
    underWay.set(cluster.name, look);
    return look;
  }

  return {
    async probe(cluster: ClusterConfig, options: ProbeOptions = {}): Promise<ClusterObservation> {
      const { timeoutMs = PROBE_TIMEOUT_MS, onMember } = options;
      let look = underWay.get(cluster.name);
      while (look !== undefined && look.timeoutMs < timeoutMs) {
        await look.result;
        look = underWay.get(cluster.name);
      }
      look ??= begin(cluster, timeoutMs);
      if (onMember !== undefined) {
        for (const member of look.answered) onMember(member);
        look.listeners.add(onMember);
      }
      return look.result;
    },
  };
}
