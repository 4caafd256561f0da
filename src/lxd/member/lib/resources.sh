# Finds the storage pools and networks that LXD could not bring up on this member.
. lib/api.sh
. lib/json.sh

# Validates a URL-encoded member name: up to 255 characters of up to four bytes each.
is_encoded_member_name() {
  case $value in *[!A-Za-z0-9._%-]* | *% | *%? | *%[!0-9A-Fa-f]* | *%?[!0-9A-Fa-f]*) return 1 ;; esac
  [ "${#value}" -le 3060 ]
}

# fetch_api_resource PATH: sets $answer to the response of the local LXD, or fails and sets it to the error.
fetch_api_resource() { answer=$(request_lxd -f 10 GET "$1" 2>&1); }

# find_unavailable_resources MEMBER: sets $unavailable to `,pool:NAME,network:NAME,`. Only a request with a target
# returns the member's own status. A resource whose status cannot be read counts as unavailable, unless it was deleted.
find_unavailable_resources() {
  unavailable=,
  for collection in storage-pools networks; do
    fetch_api_resource "/1.0/$collection" && resource_urls=$(select_json_in "$answer" 'metadata/*') || return 1
    for resource_url in $(printf '%s' "$resource_urls" | grep -oE "/1[.]0/$collection/[A-Za-z0-9%._:@+~-]+"); do
      if fetch_api_resource "$resource_url?target=$1"; then
        case $(select_json_in "$answer" metadata/status) in
          Unavailable) ;;
          # A host interface that LXD does not manage has no status.
          '') [ "$(select_json_in "$answer" metadata/managed)" != false ] || continue ;;
          *) continue ;;
        esac
      else
        case $answer in *'error: 404'* | *' not found'*) continue ;; esac
      fi
      case $collection in networks) resource_type=network ;; *) resource_type=pool ;; esac
      unavailable="$unavailable$resource_type:${resource_url##*/},"
    done
  done
  # Networks of other projects are reported together, on releases whose readiness check covers them.
  case $unavailable in *,network:*) return 0 ;; esac
  fetch_api_resource '/internal/ready?network=true' || unavailable="${unavailable}network:other-projects,"
}
