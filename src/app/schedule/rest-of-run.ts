/** Requests the hosts that a run has left at the end of its maintenance window, for the next window. */
import { SCHEDULE_PRINCIPAL, toDisplayName } from '../../domain/common/person.ts';
import { ok } from '../../domain/common/result.ts';
import type { ClusterConfig } from '../../domain/observation/cluster-config.ts';
import type { OperationRequest } from '../../domain/plan/operations/requests.ts';
import { findNextOpening, findWindowEnd } from '../../domain/policy/change-window.ts';
import type { Run } from '../../domain/run/run.ts';
import { listHostsLeft, listUpdatesLeft } from '../../domain/run/window-end.ts';
import { formatRequesterOfRest, formatRestReason, SCHEDULE_NAME } from '../../messages/update-schedule.ts';
import { META_KEYS } from '../../ports/meta-keys.ts';
import { clockTime } from '../../text/time.ts';
import type { AppDeps } from '../context/deps.ts';
import { requestOperation } from '../run/operation.ts';
import { findRunWithHostsLeft } from '../staged-snaps/needed-updates.ts';
import { type OwnRefusal, reportUnplanned, requestAsLockstep } from './own-request.ts';

export async function requestRest(deps: AppDeps, cluster: ClusterConfig): Promise<void> {
  const { store, clock } = deps;
  const run = findRunWithHostsLeft(store, cluster.name);
  if (run?.plan.operation === undefined) return;
  const { name, options } = run.plan.operation;
  const request = { name, members: listHostsLeft(run), options };
  const at = findNextWindow(cluster, clock.nowMs());
  const refusal = isRequested(deps, run) ? null : await submit(deps, cluster, run, request, at);
  await store.transaction((tx) => {
    tx.setMeta(META_KEYS.runWithHostsLeft(cluster.name), '');
    if (refusal === null || refusal.hasNothingToDo) return;
    reportUnplanned({ ...deps, tx }, cluster, request, { at: at ?? clock.nowMs(), restOf: run.id, refusal });
  });
  deps.outbox.kick();
}

/** A window that is open now leaves no time for an approval. Null if the window has since been removed. */
function findNextWindow({ changeWindow }: ClusterConfig, now: number): number | null {
  return changeWindow === null ? null : findNextOpening(changeWindow, findWindowEnd(changeWindow, now) ?? now);
}

/** Lockstep may have stopped just after its request. */
function isRequested({ store }: AppDeps, { id, cluster }: Run): boolean {
  return store.listRuns({ cluster, limit: 1 }).some(({ reason }) => reason === formatRestReason(id));
}

/** The hosts get the same versions as those before them. The requester stays the same, and so cannot approve. */
function submit(
  deps: AppDeps,
  cluster: ClusterConfig,
  run: Run,
  request: OperationRequest,
  at: number | null,
): Promise<OwnRefusal | null> {
  const displayName =
    run.requestedBy === SCHEDULE_PRINCIPAL
      ? SCHEDULE_NAME
      : formatRequesterOfRest(toDisplayName(run.requesterDescribedAs));
  const values = { at: at === null ? null : clockTime(at), reason: formatRestReason(run.id), 'dry-run': false };
  const staged = new Map(listUpdatesLeft(run).map((host) => [host.member, ok(host)]));
  return requestAsLockstep(deps, cluster, { actsFor: run.requestedBy, displayName }, (ctx) =>
    requestOperation(ctx, cluster, request, values, staged),
  );
}
