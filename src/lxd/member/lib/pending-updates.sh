# Prints records of the updates that this host lacks, which `src/lxd/parse/update-records.ts` joins. It changes none of
# the host's files, and works while another apt holds the lock. As in apt's output, only a package of a foreign
# architecture has that in its name.
#
#   version NAME VERSION PRIORITY TRAIT...  each version above the installed one, whatever its priority, newest first
#   allowed NAME FROM VERSION               an upgrade without the cluster's packages installs it. A new one is from `-`
#   possible NAME FROM VERSION              an upgrade with them does
#   held NAME
#   cluster NAME
#   unoffered NAME                          a newer kernel that no metapackage pulls in, oldest first
#   lists DATE;VALID_UNTIL                  a security suite of the distribution has package lists
#
# The traits are `candidate`, `phased`, `security`, and `unfetched` if only sources that have failed offer the version.

# The source packages of LXD, Incus, their database libraries, Ceph and OVN. They need an order across the members.
# These are wildcards, because apt would compile a regular expression in a pin once for every package in its lists.
CLUSTER_SOURCES='lxd incus cowsql dqlite* raft ceph ovn openvswitch'
READ_ONLY_APT_OPTIONS='-o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= -o Dir::Log::Planner= -o Debug::NoLocking=1'

print_cluster_pattern() { echo "^($CLUSTER_SOURCES)\$" | sed 's/[*]/.*/g; s/ /|/g'; }

# Reads a simulation, and prints NAME FROM VERSION for each package that it installs.
parse_installations() {
  awk '$1 != "Inst" { next }
    $3 ~ /^[(]/ { print $2, "-", substr($3, 2); next }
    { print $2, substr($3, 2, length($3) - 2), substr($4, 2) }'
}

# The functions below need $query_options for apt, and the directory $query_dir. Its file `unfetched` has the indexes
# that could not be fetched, as apt describes them.

# Without lists, apt reports neither updates nor an error. Another suite proves nothing about the distribution's fixes, so
# it needs the release's name or the distribution's origin. The files of a source that was removed do not count.
# shellcheck disable=SC2016,SC2086 # apt expands its own format, and the options are split on purpose.
print_security_lists() {
  targets=$(apt-get $query_options indextargets --no-release-info --format '$(RELEASE) $(FILENAME)' \
    'Created-By: Packages') || return 1
  codename=$(sed -n 's/^VERSION_CODENAME=//p' "$ROOT/etc/os-release" 2>/dev/null | tr -cd '[:lower:]')
  printf '%s\n' "$targets" | while read -r suite list_file; do
    case $suite in *-security) set -- "$list_file"* ;; *) continue ;; esac
    [ -e "$1" ] || continue
    cat "${list_file%_"$suite"_*}_${suite}_InRelease" "${list_file%_"$suite"_*}_${suite}_Release" 2>/dev/null |
      awk -v suite="$suite" -v names="^((old)*stable|testing|${codename:-stable})-" '
        /^Origin: *(Debian|Ubuntu)$/ { is_own = 1 }
        sub(/^Date: */, "") { date = $0 }
        sub(/^Valid-Until: */, "") { valid_until = $0 }
        END { if (is_own || suite ~ names) print "lists " date ";" valid_until }'
  done | sort -u
}

# print_installations EXCLUSIONS APT_ARGUMENT...: simulates a command, with the pins in that file before the host's own.
# A pin can ask for a downgrade, which apt refuses to simulate on a host that sets Assume-Yes.
print_installations() {
  preferences_option=$(print_preferences_option "$1") || return 1
  shift
  # shellcheck disable=SC2086 # The options are split on purpose.
  simulation=$(apt-get $query_options $preferences_option --simulate --allow-downgrades "$@") || return 1
  printf '%s\n' "$simulation" | parse_installations
}

# print_preferences_option EXCLUSIONS: the option replaces only the host's main file, which apt reads first.
print_preferences_option() {
  { cat "$query_dir/$1" && { [ ! -f "$ROOT/etc/apt/preferences" ] || cat "$ROOT/etc/apt/preferences"; }; } \
    >"$query_dir/preferences" && echo "-o Dir::Etc::Preferences=$query_dir/preferences"
}

# print_versions NAMES [APT_OPTION...]: prints the `version` records of these packages.
print_versions() {
  [ -n "$1" ] || return 0
  package_names=$1
  shift
  # shellcheck disable=SC2086 # The options and names are split on purpose.
  apt-cache $query_options "$@" policy $package_names >"$query_dir/policy" || return 1
  awk 'function flush() {
      if (record != "") print record (is_security ? " security" : "") (is_fetched ? "" : " unfetched")
      record = ""; is_security = is_fetched = 0
    }
    FILENAME ~ /unfetched$/ { is_unfetched[$0] = 1; next }
    /^[^ ]/ { flush(); name = substr($1, 1, length($1) - 1); is_above = 1; next }
    $1 == "Installed:" { installed = $2 }
    $1 == "Candidate:" { candidate = $2 }
    $1 == "***" || $1 == installed "" && /^     [^ ]/ { flush(); is_above = 0 }
    !is_above { next }
    /^     [^ ]/ {
      flush()
      record = "version " name " " $1 " " $2 ($1 == candidate "" ? " candidate" : "") ($3 == "(phased" ? " phased" : "")
    }
    /^      / {
      if ($3 ~ /-security(\/|$)/) is_security = 1
      sub(/^ *[^ ]+ /, "")
      if (!($0 in is_unfetched)) is_fetched = 1
    }
    END { flush() }' "$query_dir/unfetched" "$query_dir/policy"
}

# Prints NAME WANT SOURCE VERSION KIB for each installed package.
# shellcheck disable=SC2016 # dpkg-query expands its own format.
print_package_rows() {
  dpkg_rows=$(dpkg-query -W -f \
    '${Package} ${Architecture} ${db:Status-Status} ${db:Status-Want} ${source:Package} ${Version} ${Installed-Size}\n') || return 1
  printf '%s\n' "$dpkg_rows" | awk -v native="$(dpkg --print-architecture)" '$3 != "not-installed" && $3 != "config-files" {
    print ($2 == native || $2 == "all" ? $1 : $1 ":" $2), $4, $5, $6, $7 }'
}

# A kernel's fix is a package of another name, which only a metapackage makes an update. Without one, this prints the
# newer kernels of the running one's series and flavor.
print_unoffered_kernels() {
  ! grep -v '^linux-image-unsigned-' "$query_dir/installed" | grep -q '^linux-image-[a-z]' || return 0
  kernel_pattern=$(first_line "$PROC/sys/kernel/osrelease" |
    sed -nE 's/^([0-9]+\.[0-9]+)\.[^-]*(-[0-9]+)?-([a-z][a-z0-9-]*)$/^linux-image-\1[.][^-]*(-[0-9]+)?-\3$/p')
  [ -n "$kernel_pattern" ] && cut -d ' ' -f 1 "$query_dir/installed" | grep -qE "$kernel_pattern" || return 0
  # shellcheck disable=SC2086 # The options are split on purpose.
  apt-cache $query_options pkgnames linux-image- | grep -E "$kernel_pattern" | sort -V |
    awk 'FILENAME != "-" { is_installed[$1] = 1; next }
      { newer = ($1 in is_installed) ? "" : newer "unoffered " $1 "\n" }
      END { printf "%s", newer }' "$query_dir/installed" -
}

# Writes the pins `unfetched.pref` against versions that cannot be downloaded, and `selection.pref`, which adds the
# cluster's packages. If the host prefers such a version, the package must not fall back to another source.
write_exclusions() {
  awk '/ unfetched$/ { printf "Package: %s\nPin: version %s\nPin-Priority: -1\n\n", $2, ($4 > 500 ? "*" : $3) }' \
    "$query_dir/versions" >"$query_dir/unfetched.pref" || return 1
  printf 'Package: %s\nPin: version *\nPin-Priority: -1\n\n' "$(echo "$CLUSTER_SOURCES" | sed 's/[^ ][^ ]*/src:&:any/g')" |
    cat - "$query_dir/unfetched.pref" >"$query_dir/selection.pref"
}

# Whether the upgrade leaves out a candidate that is not on hold.
is_candidate_left_out() {
  awk '$1 == "allowed" || $1 == "held" { is_explained[$2] = 1 }
    $5 == "candidate" && !($2 in is_explained) { is_found = 1 }
    END { exit !is_found }' "$query_dir/records" "$query_dir/versions"
}

# Fails if apt does. Only apt's solver knows what needs the cluster's packages, so they are excluded with a pin.
print_update_records() {
  print_package_rows >"$query_dir/installed" &&
    print_versions "$(cut -d ' ' -f 1 "$query_dir/installed")" >"$query_dir/versions" &&
    write_exclusions &&
    allowed=$(print_installations selection.pref upgrade --with-new-pkgs) || return 1
  {
    awk -v pattern="$(print_cluster_pattern)" '$2 == "hold" { print "held", $1 } $3 ~ pattern { print "cluster", $1 }' \
      "$query_dir/installed"
    echo "$allowed" | sed -n 's/./allowed &/p'
    print_unoffered_kernels
  } >"$query_dir/records"
  if is_candidate_left_out; then
    possible=$(print_installations unfetched.pref upgrade --with-new-pkgs) || return 1
    echo "$possible" | sed -n 's/./possible &/p'
  fi
  cat "$query_dir/records" "$query_dir/versions" &&
    print_versions "$(awk '$1 == "unoffered" || $3 == "-" { print $2 }' "$query_dir/records")"
}
