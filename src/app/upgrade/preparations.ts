/** Upgrades that are being prepared: there is no run yet, so they are kept here, one per cluster, where `abort` can reach them. */
import type { ClusterName } from '../../domain/common/ids.ts';
import { lxd, phrase } from '../../domain/common/rich-text.ts';
import type { ClusterConfig } from '../../domain/observation/cluster.ts';
import { describePerson } from '../../domain/policy/person.ts';
import { notDone } from '../../messages/answers/not-done.ts';
import { STAGING_CARD } from '../../messages/cards/staging.ts';
import { refuse } from '../context/answer.ts';
import { refusalOf, refusedRole, visibleClusters } from '../context/authorise.ts';
import type { Call } from '../context/command-context.ts';
import type { AppDeps } from '../context/deps.ts';
import { message, text } from '../../chat/build.ts';
import { isEnded } from '../../domain/run/run.ts';
import { whichRunTitle } from '../../messages/answers/which-run.ts';
import { visibleRuns } from '../run/visible-runs.ts';

const preparations = new WeakMap<AppDeps, Map<ClusterName, AbortController>>();

function preparationsOf(deps: AppDeps): Map<ClusterName, AbortController> {
  const known = preparations.get(deps) ?? new Map<ClusterName, AbortController>();
  preparations.set(deps, known);
  return known;
}

/** The signal's reason is who aborted it. Null if that cluster has a preparation already. */
export function beginPreparation(deps: AppDeps, cluster: ClusterName): AbortSignal | null {
  const all = preparationsOf(deps);
  if (all.has(cluster)) return null;
  const controller = new AbortController();
  all.set(cluster, controller);
  return controller.signal;
}

/** From here on it cannot be aborted as a preparation: its plan is being stored, or it has ended. */
export function endPreparation(deps: AppDeps, cluster: ClusterName, signal: AbortSignal): void {
  const all = preparationsOf(deps);
  if (all.get(cluster)?.signal === signal) all.delete(cluster);
}

export function listPreparing({ deps, person }: Call): readonly ClusterConfig[] {
  return visibleClusters(person, deps.clusters).filter(({ name }) => preparationsOf(deps).has(name));
}

export async function abortPreparation(call: Call, cluster: ClusterConfig): Promise<void> {
  const title = notDone('abort', cluster.name);
  const role = refusedRole(call.person, 'operate', cluster);
  if (role !== null) return refuse(call, title, role);
  const controller = preparationsOf(call.deps).get(cluster.name);
  if (controller === undefined) {
    const reason = { code: 'no-pending-run', text: STAGING_CARD.none(cluster.name) } as const;
    return refuse(call, title, refusalOf(cluster, [reason], lxd('runs')));
  }
  controller.abort(describePerson(call.person));
  const words = STAGING_CARD.aborting(cluster.name);
  await call.post({ message: message(words, 'neutral', [text(words)]), data: null });
}

/** A bare `abort` must not guess between a download and a run, or between two downloads. */
export async function abortOnlyPreparation(call: Call): Promise<void> {
  const [first, ...others] = listPreparing(call);
  if (first === undefined) return;
  const open = (await visibleRuns(call)).filter(({ state }) => !isEnded(state));
  if (others.length + open.length === 0) return abortPreparation(call, first);
  const reason = {
    code: 'ambiguous-run',
    text: STAGING_CARD.several([first, ...others].map(({ name }) => name).join(', ')),
  } as const;
  const next = phrase`${lxd(`abort --staging ${first.name}`)}${open[0] === undefined ? '' : phrase` or ${lxd(`abort ${open[0].id}`)}`}`;
  return refuse(call, whichRunTitle('abort'), refusalOf(first, [reason], next));
}
