/** The runs as a person finds them now. Those of clusters that the person may not view don't exist for them. */
import { RUN_ID_PATTERN, type RunId } from '../../domain/common/ids.ts';
import type { Run } from '../../domain/run/run.ts';
import { visibleClusters } from '../context/authorise.ts';
import type { Call } from '../context/command-context.ts';
import { expirePlans } from './waiting.ts';

/** Closed approvals first, so that nobody approves a run whose time is over. */
export async function expireOld(call: Call): Promise<void> {
  await expirePlans(call.deps);
}

function isRunId(text: string): text is RunId {
  return RUN_ID_PATTERN.test(text);
}

/** What buttons and whole ids name. */
export async function findVisible(call: Call, id: string): Promise<Run | null> {
  const run = isRunId(id) ? await call.deps.store.findRun(id) : null;
  const clusters = visibleClusters(call.person, call.deps.clusters);
  return clusters.some(({ name }) => name === run?.cluster) ? run : null;
}

/** Of each cluster. One that waits or is under way is among them: there can be no newer one but such as never began. */
export const MOST_RECENT = 50;

/** The newest first, of the clusters that the person may view. Each run is read whole, and years of them block everybody else. */
export async function visibleRuns(call: Call): Promise<readonly Run[]> {
  const clusters = visibleClusters(call.person, call.deps.clusters);
  const runs = await Promise.all(
    clusters.map(({ name }) => call.deps.store.listRuns({ cluster: name, limit: MOST_RECENT })),
  );
  return runs.flat().toSorted((a, b) => b.createdAt - a.createdAt);
}

/** For the beginning of an id, and for a button of years ago: it may be any run. */
export async function allRuns(call: Call): Promise<readonly Run[]> {
  const visible = new Set(visibleClusters(call.person, call.deps.clusters).map((cluster) => cluster.name));
  const runs = await call.deps.store.listRuns({});
  return runs.filter((run) => visible.has(run.cluster));
}
