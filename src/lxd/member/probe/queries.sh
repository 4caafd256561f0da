# Every SQL query of the probe. They are embedded in JSON, so they contain no double quote, backslash or newline.

# Selects * because LXD 4.0 names the state column `pending`.
NODES_SQL='SELECT * FROM nodes'
SCHEMA_SQL='SELECT MAX(version) AS version FROM schema'
SETTINGS_SQL="SELECT key, value FROM config \
WHERE key IN ('cluster.offline_threshold','cluster.healing_threshold','core.shutdown_timeout')"
RAFT_SQL='SELECT * FROM raft_nodes'
ADDRESS_SQL="SELECT key, value FROM config WHERE key = 'cluster.https_address'"

# LXD splits a request at the semicolons and returns one result for each statement.
GLOBAL_TABLES_SQL="$NODES_SQL; $SCHEMA_SQL; $SETTINGS_SQL"
LOCAL_TABLES_SQL="$RAFT_SQL; $SCHEMA_SQL; $ADDRESS_SQL"

# An instance's expanded setting, as LXD computes it: its own value, or else that of its last profile that has one.
INSTANCE_VALUE_SQL='SELECT value FROM instances_config WHERE instance_id = instances.id AND key ='
PROFILE_VALUE_SQL="SELECT profiles_config.value FROM instances_profiles \
JOIN profiles_config ON profiles_config.profile_id = instances_profiles.profile_id \
WHERE instances_profiles.instance_id = instances.id AND profiles_config.key ="
LAST_PROFILE_SQL='ORDER BY instances_profiles.apply_order DESC LIMIT 1'
TRUE_VALUES_SQL="('true', '1', 'yes', 'on')"

# The instances that LXD will start when it becomes ready (canonical/lxd, instanceShouldAutoStart): those with
# boot.autostart enabled or, if that key is unset, those last recorded as running. Start-protected instances are
# excluded. The query is sent separately and last, so that a release with different tables does not make the other
# queries fail.
#
# The first row is always empty, which distinguishes "no instances" from "nothing was read". Lockstep reports at most
# 300 instances, and one more shows that the list is incomplete.
AUTOSTART_SQL="SELECT '' AS member, '' AS project, '' AS name UNION ALL SELECT member, project, name FROM ( \
SELECT nodes.name AS member, projects.name AS project, instances.name AS name, \
COALESCE(($INSTANCE_VALUE_SQL 'boot.autostart'), \
($PROFILE_VALUE_SQL 'boot.autostart' $LAST_PROFILE_SQL), '') AS autostart, \
COALESCE(($INSTANCE_VALUE_SQL 'security.protection.start'), \
($PROFILE_VALUE_SQL 'security.protection.start' $LAST_PROFILE_SQL), '') AS protected, \
($INSTANCE_VALUE_SQL 'volatile.last_state.power') AS power \
FROM instances JOIN nodes ON nodes.id = instances.node_id JOIN projects ON projects.id = instances.project_id \
ORDER BY nodes.id, instances.name) \
WHERE LOWER(protected) NOT IN $TRUE_VALUES_SQL \
AND (LOWER(autostart) IN $TRUE_VALUES_SQL OR (autostart = '' AND power = 'RUNNING')) \
LIMIT 302"
