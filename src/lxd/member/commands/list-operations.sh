# Lists the operations of the whole cluster, if the daemon is online.
#
#   per-project=yes   send one request per project, for LXD before 5.0.3, which ignores `all-projects`
#
# An operation's `metadata` holds the secrets of join tokens and `exec` sessions. Only its `entity_url` leaves the
# member, because newer releases name the operation's subject there. The result has one JSON object per line.
. lib/listing.sh

MAX_PROJECT_SECONDS=15

define_list_operations() {
  describe none read
  required nonce is_nonce; nonce=$value
  optional per-project is_one_of yes; per_project=$value
}

run_list_operations() {
  serve_listing collect_operation_records
}

collect_operation_records() {
  require_online || return 0
  if [ -n "$per_project" ]; then print_operations_by_project; else print_operations all-projects=true; fi | add_records
}

# print_operations QUERY_PARAMETER
print_operations() {
  fetch_selection "/1.0/operations?recursion=1&$1" 'metadata/*/*' \
    id class description created_at status resources may_cancel err location metadata/entity_url
}

# The list of projects has URLs, in which the names are already escaped.
print_operations_by_project() {
  fetch_selection /1.0/projects 'metadata/*' >"$parts_dir/projects" || return 0
  projects_deadline=$(($(date +%s) + MAX_PROJECT_SECONDS))
  while IFS=/ read -r _ _ _ project_name; do
    case $project_name in
      *[!A-Za-z0-9._~%-]*)
        add_part truncated 0
        continue
        ;;
    esac
    if [ "$(date +%s)" -gt "$projects_deadline" ]; then
      add_part truncated 0
      return 0
    fi
    print_operations "project=$project_name" || return 0
  done <"$parts_dir/projects"
}
