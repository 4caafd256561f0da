# Lists the operations of the whole cluster, if the daemon is online.
#
#   per-project=yes   send one request per project, for LXD before 5.0.3, which ignores `all-projects`
#
# An operation's `metadata` holds the secrets of join tokens and `exec` sessions, and must never leave the member. LXD
# writes an operation's fields in a fixed order, so this command selects the fields before `metadata` and those after
# it, as two lines. Nothing inside `metadata` can match: its keys are sorted, and the quotes in its strings are escaped.
. lib/listing.sh

OPERATION_RESOURCES="(null|\\{($JSON_STRING|[^{}\"])*\\})"
OPERATION_START="\\{\"id\": ?\"[0-9a-z-]+\",\"class\": ?\"[a-z]*\",\"description\": ?$JSON_STRING,\
\"created_at\": ?\"[^\"]*\",\"updated_at\": ?\"[^\"]*\",\"status\": ?\"[A-Za-z ]*\",\"status_code\": ?[0-9]+,\
\"resources\": ?$OPERATION_RESOURCES"
# `may_cancel` also matches alone, so that Lockstep notices an operation in a format that it does not know.
OPERATION_END="\"may_cancel\": ?(true|false)\
(,\"err\": ?$JSON_STRING,(\"err_code\": ?[0-9]+,)?\"location\": ?$JSON_STRING)?"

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
  fetch_response "/1.0/operations?recursion=1&$1" || return 1
  grep -aoE "$OPERATION_START|$OPERATION_END" "$parts_dir/response"
  return 0
}

# The list of projects has URLs, in which the names are already escaped.
print_operations_by_project() {
  fetch_response /1.0/projects || return 0
  projects_deadline=$(($(date +%s) + MAX_PROJECT_SECONDS))
  grep -aoE '/1\.0/projects/[^"]+' "$parts_dir/response" >"$parts_dir/projects"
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
