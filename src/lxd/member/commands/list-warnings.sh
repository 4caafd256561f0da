# Lists the warnings of the whole cluster that are not resolved.
#
#   source=live   ask the daemon, if it is online. The result has one JSON object per line.
#   source=disk   read the database dump on this member's disk
. lib/listing.sh

# The first row is always empty, which distinguishes "no warnings" from "nothing was read". Status 3 means resolved.
UNRESOLVED_WARNINGS_SQL="SELECT '' AS uuid, '' AS member, '' AS project, '' AS code, '' AS status, '' AS count, \
'' AS first_seen, '' AS last_seen, '' AS message UNION ALL SELECT * FROM ( \
SELECT warnings.uuid, nodes.name, projects.name, $WARNING_TYPE_SQL, status, count, \
first_seen_date, last_seen_date, SUBSTR(last_message, 1, 500) FROM warnings \
LEFT JOIN nodes ON nodes.id = warnings.node_id LEFT JOIN projects ON projects.id = warnings.project_id \
WHERE status != 3 ORDER BY last_seen_date DESC LIMIT 5001)"

define_list_warnings() {
  describe none read
  required nonce is_nonce; nonce=$value
  required source is_one_of live disk; listing_source=$value
}

run_list_warnings() {
  serve_listing collect_warning_records
}

collect_warning_records() {
  if [ "$listing_source" = disk ]; then
    add_records_from_disk "$UNRESOLVED_WARNINGS_SQL"
  elif require_online; then
    fetch_selection '/1.0/warnings?recursion=1' 'metadata/*' \
      status uuid location project type severity entity_url count first_seen_at last_seen_at last_message |
      grep -av '^{"status":"resolved"' | add_records
  fi
}
