/** Implements `incident list`. */
import { type IncidentList, incidentsData, incidentsMessage } from '../../chat/views/incident.ts';
import { type IncidentSeverity, UNRESOLVED_STATES } from '../../domain/incident/incident.ts';
import type { IncidentQuery, Store } from '../../ports/store.ts';
import { selectClusters } from '../context/cluster-lookup.ts';
import type { CommandContext } from '../context/command-context.ts';

const MAX_LISTED = 50;

export async function listIncidents(
  ctx: CommandContext,
  cluster: string | null,
  severity: IncidentSeverity | null = null,
): Promise<void> {
  const clusters = selectClusters(ctx, cluster).map(({ name }) => name);
  const list = loadIncidentList(ctx.deps.store, { clusters, ...(severity && { severity }) });
  const message = incidentsMessage(list, clusters[0] ?? null, severity);
  await ctx.post({ message, data: incidentsData(list.incidents) });
}

/** An unresolved incident is listed however many were opened after it. */
function loadIncidentList(store: Store, query: IncidentQuery): IncidentList {
  const newest = store.listIncidents({ ...query, limit: MAX_LISTED + 1 });
  if (newest.length <= MAX_LISTED) return { incidents: newest, hasOlder: false };
  const recent = newest.slice(0, MAX_LISTED);
  const unresolved = store.listIncidents({ ...query, states: UNRESOLVED_STATES });
  const older = unresolved.filter(({ id }) => !recent.some((incident) => incident.id === id));
  return { incidents: [...recent, ...older], hasOlder: true };
}
