# Lists the instances of the whole cluster from LXD's database. The API is not used, because its response contains every
# instance's configuration, and it waits for each member that does not answer.
#
#   source=live   ask the daemon, if it is online
#   source=disk   read the database dump on this member's disk
. lib/listing.sh
. lib/sql.sh

# The first row is always empty, which distinguishes "no instances" from "nothing was read". A user can set the power
# state to any text, so only the two known values are passed on. Lockstep reports at most 20,000 instances, and one more
# shows that the list is incomplete.
INSTANCES_SQL="SELECT '' AS member, '' AS project, '' AS name, '' AS kind, '' AS power UNION ALL SELECT * FROM ( \
SELECT nodes.name, projects.name, instances.name, CASE instances.type WHEN 1 THEN 'vm' ELSE 'container' END, \
CASE (SELECT value FROM instances_config WHERE instance_id = instances.id AND key = 'volatile.last_state.power') \
WHEN 'RUNNING' THEN 'running' WHEN 'STOPPED' THEN 'stopped' ELSE '' END \
FROM instances JOIN nodes ON nodes.id = instances.node_id JOIN projects ON projects.id = instances.project_id \
ORDER BY instances.id LIMIT 20001)"

define_list_instances() {
  describe none read
  required nonce is_nonce; nonce=$value
  required source is_one_of live disk; listing_source=$value
}

run_list_instances() {
  serve_listing collect_instance_records
}

collect_instance_records() {
  if [ "$listing_source" = disk ]; then
    add_records_from_disk "$INSTANCES_SQL"
  elif require_online; then
    if send_sql "$INSTANCES_SQL" >"$parts_dir/rows" 2>"$parts_dir/error"; then
      add_records <"$parts_dir/rows"
    else
      add_part error $?
    fi
  fi
}
