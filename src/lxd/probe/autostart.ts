/**
 * Probe query for the instances that LXD will start when it becomes ready (canonical/lxd, `instanceShouldAutoStart`):
 * those with `boot.autostart` enabled or, if that key is unset, those last recorded as running. Start-protected
 * instances are excluded. The query is sent separately and last, so that a release with different tables does not make
 * the probe's other queries fail.
 */

/** The maximum number of instances to report. The query fetches one more to detect that the list is incomplete. */
export const MAX_AUTOSTART_INSTANCES = 300;

/**
 * Builds the SQL expression for an expanded config key, as LXD computes it: the instance's own value, or else the value
 * from its last profile that sets the key.
 */
function buildConfigValueSql(key: string): string {
  return [
    `COALESCE((SELECT value FROM instances_config WHERE instance_id = instances.id AND key = '${key}'),`,
    `(SELECT profiles_config.value FROM instances_profiles JOIN profiles_config`,
    `ON profiles_config.profile_id = instances_profiles.profile_id`,
    `WHERE instances_profiles.instance_id = instances.id AND profiles_config.key = '${key}'`,
    `ORDER BY instances_profiles.apply_order DESC LIMIT 1), '')`,
  ].join(' ');
}

const TRUE_VALUES = `('true', '1', 'yes', 'on')`;

/**
 * The query is one line without double quotes, because it is embedded in JSON and in a shell argument. It always
 * returns an empty first row, which distinguishes "no instances" from "nothing was read".
 */
export const AUTOSTART_SQL = [
  `SELECT '' AS member, '' AS project, '' AS name UNION ALL SELECT member, project, name FROM (`,
  `SELECT nodes.name AS member, projects.name AS project, instances.name AS name,`,
  `${buildConfigValueSql('boot.autostart')} AS autostart, ${buildConfigValueSql('security.protection.start')} AS protected,`,
  `(SELECT value FROM instances_config WHERE instance_id = instances.id AND key = 'volatile.last_state.power') AS power`,
  `FROM instances JOIN nodes ON nodes.id = instances.node_id JOIN projects ON projects.id = instances.project_id`,
  `ORDER BY nodes.id, instances.name)`,
  `WHERE LOWER(protected) NOT IN ${TRUE_VALUES} AND (LOWER(autostart) IN ${TRUE_VALUES} OR (autostart = '' AND power = 'RUNNING'))`,
  `LIMIT ${String(MAX_AUTOSTART_INSTANCES + 2)}`,
].join(' ');
