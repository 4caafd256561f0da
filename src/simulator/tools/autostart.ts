/**
 * Answers the queries that read LXD's tables of instances, and returns null for any other query. The model keeps
 * instances on the members, so LXD's instance tables are generated just for these queries.
 */
import { POWER_KEY } from '../model/evacuation.ts';
import { executeSql, type SqlDatabase, type SqlResult, type SqlTable } from '../model/sql.ts';
import { listNodeRows } from '../model/tables.ts';
import type { World } from '../model/world.ts';

export function runAutostartQuery({ state }: World, sql: string): SqlResult | null {
  if (!sql.includes("'volatile.last_state.power'") && !sql.includes('FROM warnings')) return null;
  return executeSql({ ...state.database, ...buildInstanceTables(state) }, sql, state.now).results[0] ?? null;
}

function buildInstanceTables({ members, database }: World['state']): SqlDatabase {
  const all = members.flatMap(({ name: member, instances }) => instances.map((one) => ({ ...one, member })));
  const nodes = new Map(listNodeRows(database).map(({ id, name }) => [name, id]));
  const rows = all.map(({ name, member, kind }, index) => ({
    id: index + 1,
    node_id: nodes.get(member) ?? null,
    name,
    project_id: 1,
    type: kind === 'virtual-machine' ? 1 : 0,
  }));
  const settings = all.flatMap(({ autostart, pid, config }, index) =>
    Object.entries({
      'boot.autostart': String(autostart),
      ...(pid === null ? {} : { [POWER_KEY]: 'RUNNING' }),
      ...config,
    }).map(([key, value]) => ({ instance_id: index + 1, key, value })),
  );
  return {
    projects: table(['id', 'name'], [{ id: 1, name: 'default' }]),
    instances: table(['id', 'node_id', 'name', 'project_id', 'type'], rows),
    instances_config: table(['instance_id', 'key', 'value'], settings),
    instances_profiles: table(['instance_id', 'profile_id', 'apply_order'], []),
    profiles_config: table(['profile_id', 'key', 'value'], []),
  };
}

function table(columns: readonly string[], rows: SqlTable['rows']): SqlTable {
  return { columns, rows, key: null };
}
