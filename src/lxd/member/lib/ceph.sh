# The Ceph daemons on this host, read with Ceph's own client. MicroCeph ships that client as microceph.ceph.
. lib/json.sh

CEPH_TIMEOUT_S=15

# has_ceph_process NAME: tests whether the host runs this daemon. A daemon in another PID namespace belongs to an
# instance, unless the host has a data directory of cephadm, which runs each daemon in a container.
has_ceph_process() {
  found=$(grep -lsx "$1" "$PROC"/[0-9]*/comm)
  for entry in $found; do
    entry=${entry%/comm}
    # shellcheck disable=SC3013 # dash and BusyBox have -ef, and POSIX has since 2024.
    if [ "$entry/ns/pid" -ef "$PROC/self/ns/pid" ] || [ ! -e "$entry/ns/pid" ]; then return 0; fi
    for ceph_dir in "$ROOT"/var/lib/ceph/*/"${1#ceph-}".*; do [ ! -d "$ceph_dir" ] || return 0; done
  done
  return 1
}

# call_ceph ARGUMENT...: both outputs go through pipes, because AppArmor can keep MicroCeph's confined client from writing
# to an inherited file.
call_ceph() {
  { ceph_errors=$(relay_ceph_output "$@" 2>&1 >&3 3>&-); ceph_code=$?; } 3>&1
  [ -z "$ceph_errors" ] || printf '%s\n' "$ceph_errors" >&2
  return "$ceph_code"
}

# Without a quorum of monitors the client would wait for minutes.
relay_ceph_output() {
  ceph_client=$(command -v microceph.ceph || echo ceph)
  ceph_output=$(timeout -k 1 "$CEPH_TIMEOUT_S" "$ceph_client" "$@" </dev/null)
  ceph_code=$?
  [ -z "$ceph_output" ] || printf '%s\n' "$ceph_output"
  return "$ceph_code"
}

# Sets $ceph_osds and $ceph_monitors to the IDs that Ceph lists for this host, running or not, separated by spaces.
# Fails if a daemon runs here that Ceph does not list under this host's name, because it would escape every check.
read_ceph_daemons() {
  ceph_nodes=$(call_ceph node ls -f json) || return
  ceph_host=$(uname -n)
  ceph_osds=$(print_ceph_ids osd) ceph_monitors=$(print_ceph_ids mon)
  case $ceph_osds in *[!0-9\ ]*) ceph_osds= ;; esac
  case " $ceph_monitors" in *[!A-Za-z0-9._\ -]* | *' -'*) ceph_monitors= ;; esac
  if { [ -z "$ceph_osds" ] && has_ceph_process ceph-osd; } || { [ -z "$ceph_monitors" ] && has_ceph_process ceph-mon; }
  then
    echo "ceph node ls does not list the daemons that run on $ceph_host" >&2
    return 1
  fi
}

# print_ceph_ids TYPE: reads $ceph_nodes, which has the form {"mon":{"HOST":["ID"]},"osd":{"HOST":[0,1]}}. Ceph records
# either the full or the short host name.
print_ceph_ids() {
  for ceph_name in "$ceph_host" "${ceph_host%%.*}"; do
    ceph_ids=$(select_json_in "$ceph_nodes" "$1/$ceph_name/*") || continue
    printf '%s' "$ceph_ids" | tr '\n' ' '
    return 0
  done
}
