# Reads a response of `GET /1.0`.
. lib/json.sh

# has_api_extension RESPONSE NAME
has_api_extension() {
  select_json_in "$1" 'metadata/api_extensions/*' | grep -qxF "$2"
}

# read_name_from RESPONSE: sets $server_name, and $server_name_hex, which is safe inside SQL and JSON. Fails for a
# name with escapes.
read_name_from() {
  server_name=$(select_json_in "$1" metadata/environment/server_name) || return 1
  case $server_name in '' | *\\*) return 1 ;; esac
  server_name_hex=$(printf '%s' "$server_name" | od -An -v -tx1 | tr -d ' \n' | tr a-f A-F)
}
