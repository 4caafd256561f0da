# Lists what apt would upgrade on this host. It writes nothing, and works while another apt holds the lock.

# The source packages of LXD, Incus, their database libraries, Ceph and OVN. They need an order across the members.
# These are wildcards, because apt would compile a regular expression in a pin once for every package in its lists.
CLUSTER_SOURCES='lxd incus cowsql dqlite* raft ceph ovn openvswitch'
READ_ONLY_APT_OPTIONS='-o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= -o Dir::Log::Planner= -o Debug::NoLocking=1'

# Reads a simulation, and prints NAME FROM VERSION for each package that it installs. FROM is `-` for a new package.
parse_installations() {
  awk '$1 != "Inst" { next }
    $3 ~ /^[(]/ { print $2, "-", substr($3, 2); next }
    { print $2, substr($3, 2, length($3) - 2), substr($4, 2) }'
}

# Reads `apt-cache policy`, and prints the packages for which a security suite has a version above the installed one,
# up to the candidate. The candidate itself may be a later version from another suite.
parse_security_updates() {
  awk '/^[^ ]/ { name = substr($1, 1, length($1) - 1); is_pending = 0; next }
    $1 == "Candidate:" { candidate = $2; next }
    $1 == "***" { is_pending = 0; next }
    NF == 2 && $1 == candidate "" { is_pending = 1; next }
    is_pending && $3 ~ /-security(\/|$)/ { print name; is_pending = 0 }'
}

# Reads `apt-cache show`, and prints NAME ARCHITECTURE SOURCE SHA256 SIZE for each record.
parse_package_records() {
  awk '$1 == "Package:" { name = source = $2; hash = "-"; size = 0 }
    $1 == "Source:" { source = $2 }
    $1 == "Architecture:" { architecture = $2 }
    $1 == "SHA256:" { hash = $2 }
    $1 == "Size:" { size = $2 }
    $0 == "" { print name, architecture, source, hash, size }' FS='[ ]'
}

# classify_installations SIMULATION APT_OPTION...: prints NAME FROM VERSION security|other cluster|host.
# shellcheck disable=SC2046 # Names and versions have no spaces or wildcards.
classify_installations() {
  installations=$(printf '%s\n' "$1" | parse_installations)
  shift
  [ -n "$installations" ] || return 0
  policies=$(apt-cache "$@" policy $(echo "$installations" | cut -d ' ' -f 1)) &&
    records=$(apt-cache "$@" show $(echo "$installations" | awk '{ print $1 "=" $3 }')) || return 1
  {
    printf '%s\n' "$policies" | parse_security_updates | sed 's/^/security /'
    printf '%s\n\n' "$records" | parse_package_records | sed 's/^/record /'
    echo "$installations" | sed 's/^/install /'
  } | awk -v sources="$CLUSTER_SOURCES" '
    BEGIN { gsub(/[*]/, ".*", sources); gsub(/ /, "|", sources); sources = "^(" sources ")$" }
    $1 == "security" { is_security[$2] = 1 }
    $1 == "record" && $4 ~ sources { is_cluster[$2] = is_cluster[$2 ":" $3] = 1 }
    $1 == "install" { print $2, $3, $4, ($2 in is_security ? "security" : "other"), ($2 in is_cluster ? "cluster" : "host") }'
}

# print_pending_updates APT_OPTION...: prints the lines of classify_installations for an upgrade that takes new
# dependencies and removes nothing, and sets $simulation to apt's output. Fails if apt does.
print_pending_updates() {
  # shellcheck disable=SC2086 # The options are split on purpose.
  set -- $READ_ONLY_APT_OPTIONS "$@"
  simulation=$(apt-get "$@" --simulate upgrade --with-new-pkgs) && classify_installations "$simulation" "$@"
}

# Prints the packages that apt's simulation has kept back, because they are held or phased, or would remove another.
print_kept_packages() {
  printf '%s\n' "$simulation" | awk '/^[^ ]/ { is_kept = /kept back|due to phasing/; next }
    is_kept { for (i = 1; i <= NF; i++) print $i }'
}

# Prints apt preferences that keep back the cluster's packages and whatever needs them. They replace the host's own file.
print_selection_preferences() {
  printf 'Package: %s\nPin: version *\nPin-Priority: -1\n\n' "$(echo "$CLUSTER_SOURCES" | sed 's/[^ ][^ ]*/src:&:any/g')"
  cat "$ROOT/etc/apt/preferences" 2>/dev/null
}
