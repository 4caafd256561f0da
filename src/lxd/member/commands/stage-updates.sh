# Selects this host's pending updates from current package lists, and downloads them. It changes nothing that is
# installed, and can safely be sent again.
#
#   run=RUN          the run that will install them. Without it, this is a preview, which downloads and keeps nothing
#   keep=RUN,...     the other runs whose files are still needed
#   security=yes     only the security updates, and what they depend on
#   only=NAME,...    only these packages, and what they depend on
#   except=NAME,...  neither these packages, nor what depends on their new versions
#
# The records of lib/pending-updates.sh and lib/private-lists.sh come before the result, and these:
#
#   selected NAME FROM VERSION SHA256
#   loaded NAME                        an update of this package, of any architecture, may make a reboot due
#   restart SERVICE                    it may be restarted, and is outdated or will be
#   removed NAME                       a package of an old kernel
#   named NAME, excepted NAME          an installed package that `only` or `except` matches
#   blocked NAME                       `except` keeps its update back
#   unmatched NAME                     a name in `only` or `except` that matches no installed package
. lib/outdated-services.sh
. lib/package-names.sh
. lib/private-lists.sh

MAX_UPDATES=2000

define_stage_updates() {
  describe packages unlocked-change
  optional security is_one_of yes; is_security_only=$value
  optional run is_run_id; run_id=$value
  optional keep is_list_of 50 is_run_id; kept_runs=$value
  optional only is_list_of 50 is_package_name; only_names=$value
  optional except is_list_of 50 is_package_name; except_names=$value
}

require_supported_system() {
  system_id=$(sed -n 's/^ID=//p' "$ROOT/etc/os-release" 2>/dev/null | tr -cd 'a-z0-9._-')
  case $system_id in debian | ubuntu) command -v apt-get >/dev/null && return 0 ;; esac
  refused reason=unsupported-system "system=${system_id:-unknown}"
}

# A directory that no run needs becomes this run's, so that repeated requests neither download again nor fill the disk.
adopt_unneeded_dir() {
  unneeded_dir=$(print_unneeded_dirs "$kept_runs" | tail -n 1)
  [ -n "$unneeded_dir" ] && [ ! -e "$APT_DIR" ] || return 0
  flock -n "$UPDATES_PARENT/$unneeded_dir" mv -T "$UPDATES_PARENT/$unneeded_dir" "$APT_DIR"
}

# apt's unprivileged download user must be able to enter the directory.
open_staging_dir() {
  (umask 022 && mkdir -p "$UPDATES_PARENT") || failed reason=folder
  # A reboot during a dry run leaves its directory behind.
  find "$UPDATES_PARENT" -maxdepth 1 -type d -name "$UPDATES_NAME.??????" -mmin +10 -exec flock -n {} rm -rf {} ';'
  if [ -z "$run_id" ]; then
    preview_dir=$(mktemp -d "$UPDATES_PARENT/$UPDATES_NAME.XXXXXX") || failed reason=folder
    trap 'rm -rf "$preview_dir"' EXIT
    trap 'exit 129' HUP PIPE TERM
    use_updates_dir "$preview_dir"
  else
    ! is_unit_busy "$UPDATES_UNIT" || refused reason=in-use
    use_run_updates_dir
    adopt_unneeded_dir
  fi
  (umask 022 && mkdir -p "$APT_DIR/archives/partial") && lock_updates_dir && chmod 755 "$APT_DIR" || failed reason=folder
  rm -rf "$manifest_file" "$APT_DIR/cancel" "$APT_DIR/sources.list" "$APT_DIR/sources.list.d"
}

# The host's own lists are copied first, so that apt downloads only what has changed.
update_private_lists() {
  lists_kib=$(du -sk "$ROOT/var/lib/apt/lists" 2>/dev/null | cut -f 1)
  require_staging_space "$APT_DIR" "$((${lists_kib:-0} * 1024 + UPDATES_RESERVE_BYTES))" /var/cache
  for entry in etc/apt/sources.list etc/apt/sources.list.d var/lib/apt/lists; do
    [ ! -e "$ROOT/$entry" ] || cp -RLp "$ROOT/$entry" "$APT_DIR" || failed reason=write
  done
  indexes=$(print_indexes 2>"$APT_LOG") || fail_with_apt_error apt
  [ -z "$is_security_only" ] || echo "$indexes" | has_security_index || refused reason=no-security-source
  fetch_lists || fail_with_apt_error apt-update
  security_sources=$(print_security_lists | wc -l)
}

# Prints the allowed updates that are, or follow, a version in a security suite.
print_security_names() {
  awk '$1 == "allowed" && $3 != "-" { target[$2] = $4 }
    $1 != "version" { next }
    $3 == target[$2] "" { is_included[$2] = 1 }
    $2 in is_included && / security/ { print $2 }' "$APT_DIR/all-records" | sort -u
}

# Reads package names, and prints those that are also the first word of one of these LINES.
filter_names() { grep -xF "$(echo "$1" | cut -d ' ' -f 1)"; }

apply_exceptions() {
  print_exception_pins "$except_names" >>"$APT_DIR/selection.pref" || failed reason=write
  selected=$(print_installations selection.pref upgrade --with-new-pkgs 2>"$APT_LOG") || fail_with_apt_error apt
  print_named_packages "$except_names" | awk '{ print "excepted", $2 }'
  echo "$allowed" | grep -vxF "$selected" | awk 'NF > 0 { print "blocked", $1 }'
}

# Narrows $selected to the requested updates and their dependencies. apt would add other packages of the same source.
select_requested() {
  requested=$(echo "$selected" | awk '$2 != "-" { print $1 }')
  [ -z "$is_security_only" ] || requested=$(print_security_names | filter_names "$requested")
  set --
  if [ -n "$only_names" ]; then
    named=$(print_named_packages "$only_names" | cut -d ' ' -f 2 | sort -u)
    echo "$named" | sed -n 's/./named &/p'
    requested=$(echo "$named" | filter_names "$requested")
    set -- -o APT::Get::Upgrade-By-Source-Package=false --no-install-recommends
  fi
  # shellcheck disable=SC2086 # The names are split on purpose.
  selected=$(print_installations selection.pref "$@" --no-remove install $requested 2>"$APT_LOG") || fail_with_apt_error apt
}

# Sets $selected to NAME FROM VERSION for each package to install. The installer has the last word: what its own
# simulation would not install, such as a downgrade and whatever needs that, is dropped.
select_updates() {
  print_update_records >"$APT_DIR/all-records" 2>"$APT_LOG" || fail_with_apt_error apt
  selected=$allowed
  print_unmatched_names "$only_names,$except_names" | sed 's/^/unmatched /'
  [ -z "$except_names" ] || apply_exceptions
  [ -z "$is_security_only$only_names" ] || select_requested
  [ "$(echo "$selected" | wc -l)" -le "$MAX_UPDATES" ] || refused reason=too-many-updates "limit=$MAX_UPDATES"
  manifest_file="$APT_DIR/manifest.new"
  while [ -n "$selected" ]; do
    echo "$selected" | cut -d ' ' -f 1,3 >"$manifest_file" || failed reason=write
    simulate_installer apt
    [ "$(echo "$installations" | sort)" != "$(echo "$selected" | sort)" ] || break
    selected=$installations
  done
}

# Reads `apt-cache show`, and prints NAME VERSION SHA256 FILE SIZE KIB SOURCE for each package's first record.
parse_package_records() {
  awk -v native="$(dpkg --print-architecture)" '
    $1 == "Package:" { split("", field); field["Source:"] = $2; field["SHA256:"] = "-" }
    /^[^ ]/ { field[$1] = $2 }
    $0 != "" || !("Package:" in field) { next }
    { name = field["Package:"]; architecture = field["Architecture:"]; version = field["Version:"] }
    { key = (architecture == native || architecture == "all") ? name : name ":" architecture }
    "Architecture-Variant:" in field { architecture = field["Architecture-Variant:"] }
    { sub(/:/, "%3a", version); file = name "_" version "_" architecture ".deb" }
    !seen[key]++ {
      print key, field["Version:"], field["SHA256:"], file, field["Size:"] + 0, field["Installed-Size:"] + 0, field["Source:"]
    }'
}

# Sets $records to those of the selected packages. The hashes are those of the signed lists.
# shellcheck disable=SC2046,SC2086 # The options and names are split on purpose.
describe_selected() {
  records=$({ apt-cache $APT_OPTIONS show $(echo "$selected" | awk '{ print $1 "=" $3 }') && echo; } | parse_package_records | sort)
  [ "$(echo "$records" | grep -cE '^[^ ]+ [^ ]+ [0-9a-f]{64} ')" = "$(echo "$selected" | grep -c .)" ] ||
    refused reason=no-package-hash
  ! echo "$records" | cut -d ' ' -f 7 | grep -qE "$(print_cluster_pattern)" || refused reason=cluster-selected
}

# Writes how many bytes dpkg needs: what the packages grow by, and the old copy of the one that it is replacing.
write_unpack_size() {
  echo "$records" | awk 'FILENAME != "-" { before[$1] = $5; next }
    $6 > before[$1] { growth += $6 - before[$1] }
    before[$1] > largest { largest = before[$1] }
    END { printf "%.0f\n", (growth + largest) * 1024 }' "$APT_DIR/installed" - >"$APT_DIR/unpack-bytes" || failed reason=write
}

link_downloaded_files() {
  while read -r _ _ _ package_file; do
    for other_file in "$UPDATES_PARENT/$UPDATES_NAME"*/archives/"$package_file"; do
      [ -e "$APT_DIR/archives/$package_file" ] || ln "$other_file" "$APT_DIR/archives" 2>/dev/null
    done
  done <"$manifest_file"
}

# A file from another request is used again if its hash is right. `download` also copies from a local source.
# shellcheck disable=SC2046 # Names and versions have no spaces or wildcards.
download_selected() {
  echo "$records" | cut -d ' ' -f 1-4 >"$manifest_file" || failed reason=write
  link_downloaded_files
  missing_files=$(print_changed_files)
  missing=$(echo "$records" | awk -v files=" $(echo "$missing_files" | tr '\n' ' ')" 'index(files, " " $4 " ")')
  if [ -n "$missing" ]; then
    (cd "$APT_DIR/archives" && rm -f $(echo "$missing" | cut -d ' ' -f 4))
    require_staging_space "$APT_DIR" \
      "$(echo "$missing" | awk -v sum="$UPDATES_RESERVE_BYTES" '{ sum += $5 } END { printf "%.0f", sum }')" /var/cache
    chown _apt "$APT_DIR/archives" 2>/dev/null
    run_apt download $(echo "$missing" | awk '{ print $1 "=" $2 }') || fail_with_apt_error apt-download
    chown -R "$(id -u)" "$APT_DIR/archives" && [ -z "$(print_changed_files)" ] || failed reason=write
  fi
  # shellcheck disable=SC2086 # The command is split on purpose.
  (exec_apt $installer_command --download-only --no-download) || fail_with_apt_error apt
  require_unpack_space
  sync -f "$APT_DIR" && mv -f "$manifest_file" "$APT_DIR/manifest" || failed reason=write
}

# An update outdates a running service that has mapped one of the package's files, or whose unit is one of them. It needs a
# reboot unless that service may be restarted, and also if its script can ask for one. Paths are compared without /usr,
# because dpkg may know a file under /lib.
# shellcheck disable=SC2016,SC2046 # dpkg-query expands its own format, and the names are split on purpose.
print_loaded_packages() {
  {
    print_loaded_files | awk '{ print "used", $1, $2 }'
    print_service_processes |
      awk '{ sub(/@.*/, "@", $2); print "used", $2, "/lib/systemd/system/" $2 ".service\nused", $2, "/etc/init.d/" $2 }'
    dpkg-query -W -f 'package ${Package}\n${db-fsys:Files}' $(echo "$selected" | awk '$2 != "-" { print $1 }')
  } | awk -v restartable="^($RESTARTABLE_SERVICES)\$" '{ path = $NF; sub(/^\/usr/, "", path) }
    $1 == "used" && $2 ~ restartable { restarts[path] = restarts[path] "restart " $2 "\n"; next }
    $1 == "used" { is_used[path] = 1; next }
    $1 == "package" { name = $2; next }
    path in restarts { printf "%s", restarts[path] }
    path in is_used { print "loaded", name }' | sort -u
  grep -ls reboot-required "$ROOT"/var/lib/dpkg/info/*.postinst | sed 's|.*/|loaded |; s/\(:.*\)*[.]postinst$//'
}

select_old_kernels() {
  : >"$removals_file" || failed reason=write
  has_new_kernel "$selected" || return 0
  print_old_kernels >"$removals_file" || failed reason=write
  require_boot_space "$(cat "$removals_file")"
  sed 's/^/removed /' "$removals_file"
}

stage_selected() {
  select_old_kernels
  describe_selected
  write_unpack_size
  require_unpack_space
  [ -z "$run_id" ] || download_selected
  { echo "$records" && echo "$selected"; } | awk 'NF > 3 { hash[$1] = $3; next } { print "selected", $0, hash[$1] }'
  print_loaded_packages
}

run_stage_updates() {
  require_supported_system
  open_staging_dir
  require_finished_packages
  update_private_lists
  select_updates
  [ -z "$selected" ] || stage_selected
  print_outdated_services | grep -xE "$RESTARTABLE_SERVICES" | sed 's/^/restart /'
  cat "$APT_DIR/all-records"
  finish_done "packages=$(echo "$selected" | grep -c .)" "security-sources=$security_sources" \
    ${is_security_only:+security=yes} ${only_names:+only=yes}
}
