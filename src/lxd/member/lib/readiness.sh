# The evidence with which Lockstep tells an instance that the daemon started by itself from one that a user started.
. lib/daemon.sh
. lib/json.sh

# Call it as soon as the daemon is ready. Prints `ready-at=UPTIME`, and `requested=NAME,…` if users have asked to start or
# restart instances. LXD lists an operation until 5 s after its end. A name that is left out only makes the run pause.
print_readiness_values() {
  read -r ready_uptime _ <"$PROC/uptime" || return 0
  printf 'ready-at=%s' "$ready_uptime"
  command -v curl >/dev/null || return 0
  requested_names=$(timeout -k 1 4 curl -q -s -m 3 --unix-socket "$LXD_SOCKET" \
    'http://lxd/1.0/operations?recursion=1&all-projects=true' |
    select_json 'metadata/*/*' description resources/instances metadata/entity_url | awk '
      /"(Starting instance|Restarting instance|Restoring snapshot)"/ && match($0, /\/1\.0\/instances\/[A-Za-z0-9-]+/) {
        name = substr($0, RSTART + 15, RLENGTH - 15)
        if (!seen[name]++ && length(names) + length(name) < 200) names = names "," name
      }
      END { print substr(names, 2) }')
  [ -z "$requested_names" ] || printf ' requested=%s' "$requested_names"
} 2>/dev/null
