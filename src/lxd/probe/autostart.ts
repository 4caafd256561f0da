/**
 * Probe, which instances LXD will start when it becomes ready (canonical/lxd, `instanceShouldAutoStart`): those with `boot.autostart`, else
 * those whose last recorded state is running; never one that is protected from being started. A statement of its own, asked last: a
 * release whose tables differ must not cost the rest.
 */

/** Read at most so many, and one more to know that there are more. */
export const MOST_AUTOSTART = 300;

/** As LXD expands it: the instance's own value, else that of its last profile which has one. */
function valueOf(key: string): string {
  return [
    `COALESCE((SELECT value FROM instances_config WHERE instance_id = instances.id AND key = '${key}'),`,
    `(SELECT profiles_config.value FROM instances_profiles JOIN profiles_config`,
    `ON profiles_config.profile_id = instances_profiles.profile_id`,
    `WHERE instances_profiles.instance_id = instances.id AND profiles_config.key = '${key}'`,
    `ORDER BY instances_profiles.apply_order DESC LIMIT 1), '')`,
  ].join(' ');
}

const TRUE = `('true', '1', 'yes', 'on')`;

/** One line without double quotes: it goes into JSON and into a shell word. The first row is empty and always there. */
export const AUTOSTART_SQL = [
  `SELECT '' AS member, '' AS project, '' AS name UNION ALL SELECT member, project, name FROM (`,
  `SELECT nodes.name AS member, projects.name AS project, instances.name AS name,`,
  `${valueOf('boot.autostart')} AS autostart, ${valueOf('security.protection.start')} AS protected,`,
  `(SELECT value FROM instances_config WHERE instance_id = instances.id AND key = 'volatile.last_state.power') AS power`,
  `FROM instances JOIN nodes ON nodes.id = instances.node_id JOIN projects ON projects.id = instances.project_id`,
  `ORDER BY nodes.id, instances.name)`,
  `WHERE LOWER(protected) NOT IN ${TRUE} AND (LOWER(autostart) IN ${TRUE} OR (autostart = '' AND power = 'RUNNING'))`,
  `LIMIT ${String(MOST_AUTOSTART + 2)}`,
].join(' ');
