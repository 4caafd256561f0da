/**
 * Checks which updates the snap store has for the members, at a low rate and a few members at a time. Results are
 * persisted, so a restart repeats neither queries nor notifications. Probes never wait for a check, and use its result
 * the next time.
 */
import * as z from 'zod';
import pLimit from 'p-limit';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { ClusterName } from '../../domain/common/ids.ts';
import type { ClusterObservation } from '../../domain/observation/observation.ts';
import {
  listDueForUpdateCheck,
  type TrackingMember,
  type UpdateCheckState,
  withUpdateCheck,
} from '../../domain/watch/update-checks.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import type { UpdateReader } from '../context/deps.ts';
import type { WatchDeps } from './watch-deps.ts';
import { lenientRecord } from '../context/stored-schemas.ts';
import { parseJson } from '../../domain/common/json.ts';

export interface UpdateChecker {
  /** Returns the results of the cluster's last update checks, including those from before a restart. */
  loadState(cluster: ClusterName): UpdateCheckState;
  /** Starts a background check of the members that are due. Does nothing if a check of this cluster is in progress. */
  check(cluster: ClusterConfig, observation: ClusterObservation): void;
  /** Resolves when no update check is in progress, which is soon after monitoring stops. */
  idle(): Promise<void>;
}

type UpdateCheckerDeps = Pick<WatchDeps, 'store' | 'clock' | 'log'>;

/** Maximum number of members queried concurrently, across all clusters. */
const MAX_CONCURRENCY = 4;

export function createUpdateChecker(
  deps: UpdateCheckerDeps,
  reader: UpdateReader,
  stopping: AbortSignal,
): UpdateChecker {
  const { store, clock, log } = deps;
  const limit = pLimit(MAX_CONCURRENCY);
  const states = new Map<ClusterName, UpdateCheckState>();
  const inProgress = new Map<ClusterName, Promise<void>>();

  function loadState(cluster: ClusterName): UpdateCheckState {
    const state = states.get(cluster) ?? parseUpdateState(store.getMeta(META_KEYS.updateChecks(cluster)));
    states.set(cluster, state);
    return state;
  }

  async function checkMember(cluster: ClusterConfig, trackingMember: TrackingMember): Promise<void> {
    const member = cluster.members.find(({ name }) => name === trackingMember.member);
    if (member === undefined || stopping.aborted) return;
    const answer = await reader.read(cluster, member, stopping);
    if (stopping.aborted) return;
    if (answer.kind === 'unknown') {
      log.info('could not read available updates', {
        cluster: cluster.name,
        member: member.name,
        said: answer.text,
      });
    }
    const state = withUpdateCheck(loadState(cluster.name), trackingMember, answer, clock.nowMs());
    states.set(cluster.name, state);
    await store.setMeta(META_KEYS.updateChecks(cluster.name), JSON.stringify(state));
  }

  async function checkDueMembers(cluster: ClusterConfig, observation: ClusterObservation): Promise<void> {
    const due = listDueForUpdateCheck(loadState(cluster.name), observation, clock.nowMs());
    for (const trackingMember of due) await limit(checkMember, cluster, trackingMember);
  }

  return {
    loadState,
    check(cluster, observation) {
      if (stopping.aborted || inProgress.has(cluster.name)) return;
      const work = checkDueMembers(cluster, observation)
        .catch((cause: unknown) => log.error('update check failed', { cluster: cluster.name }, cause))
        .finally(() => inProgress.delete(cluster.name));
      inProgress.set(cluster.name, work);
    },
    async idle() {
      await Promise.all(inProgress.values());
    },
  };
}

const UPDATE = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('up-to-date') }),
  z.object({ kind: z.literal('offered'), version: z.string(), revision: z.string() }),
]);

const UPDATES = lenientRecord(
  z.object({
    tracking: z.string(),
    revision: z.string(),
    triedAt: z.number(),
    answer: z.object({ offer: UPDATE, at: z.number() }).nullable().catch(null),
  }),
);

export function parseUpdateState(text: string | null): UpdateCheckState {
  return UPDATES.safeParse(parseJson(text)).data ?? {};
}
