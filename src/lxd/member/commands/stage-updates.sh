# Selects this host's pending updates from current package lists, and downloads them. It changes nothing that is
# installed, and can safely be sent again.
#
#   security=yes  only the security updates, and what they depend on
#   preview=yes   download no package, and keep no file
#
# These lines come before the result:
#
#   package NAME FROM VERSION SHA256 security|other loaded|idle    `loaded`: a running service has mapped one of its files
#   left-out NAME security|other cluster|dependent|held|not-security
. lib/download.sh
. lib/host-updates.sh
. lib/outdated-services.sh

MAX_UPDATES=2000
# The free space that must remain after the download: 256 MiB.
UPDATES_RESERVE_BYTES=268435456

define_stage_updates() {
  describe packages unlocked-change
  optional security is_one_of yes; is_security_only=$value
  optional preview is_one_of yes; is_preview=$value
}

require_supported_system() {
  system_id=$(sed -n 's/^ID=//p' "$ROOT/etc/os-release" 2>/dev/null | tr -cd 'a-z0-9._-')
  case $system_id in debian | ubuntu) command -v apt-get >/dev/null && return 0 ;; esac
  refused reason=unsupported-system "system=${system_id:-unknown}"
}

# apt's unprivileged download user must be able to enter the directory.
open_staging_dir() {
  (umask 022 && mkdir -p "${UPDATES_DIR%/*}") || failed reason=folder
  if [ -n "$is_preview" ]; then
    preview_dir=$(mktemp -d "$UPDATES_DIR.XXXXXX") || failed reason=folder
    trap 'rm -rf "$preview_dir"' EXIT
    trap 'exit 129' HUP PIPE TERM
  fi
  use_updates_dir "${preview_dir:-$UPDATES_DIR}"
  (umask 022 && mkdir -p "$APT_DIR/archives/partial") && lock_updates_dir && chmod 755 "$APT_DIR" || failed reason=folder
  [ -n "$is_preview" ] || ! is_unit_busy "$UPDATES_UNIT" || refused reason=in-use
  rm -rf "$manifest_file" "$APT_DIR/cancel" "$APT_DIR/sources.list" "$APT_DIR/sources.list.d"
}

# The host's own lists are copied first, so that apt downloads only what has changed.
update_private_lists() {
  for entry in etc/apt/sources.list etc/apt/sources.list.d var/lib/apt/lists; do
    [ ! -e "$ROOT/$entry" ] || cp -RLp "$ROOT/$entry" "$APT_DIR" || failed reason=write
  done
  run_apt update --error-on=any || fail_with_apt_error apt-update
  # shellcheck disable=SC2086 # The options are split on purpose.
  security_sources=$(apt-cache $APT_OPTIONS policy | grep -cE '^ *-?[0-9]+ [^ ]+ [^ ]*-security(/| )')
  [ -z "$is_security_only" ] || [ "$security_sources" != 0 ] || refused reason=no-security-source
}

# Sets $pending to all updates, $allowed to those that do without the cluster's packages, and $selected to those to
# install. Filtering the list would not be enough, because another package could pull a new version of them in.
# shellcheck disable=SC2046,SC2086 # The options and names are split on purpose.
select_updates() {
  print_selection_preferences >"$APT_DIR/selection.pref"
  set -- $APT_OPTIONS -o "Dir::Etc::Preferences=$APT_DIR/selection.pref"
  print_pending_updates $APT_OPTIONS >"$APT_DIR/pending" 2>"$APT_LOG" || fail_with_apt_error apt
  pending=$(cat "$APT_DIR/pending") kept=$(print_kept_packages)
  allowed=$(print_pending_updates "$@" 2>"$APT_LOG") || fail_with_apt_error apt
  selected=$allowed
  if [ -n "$is_security_only" ]; then
    simulation=$(apt-get "$@" --simulate --no-remove install \
      $(echo "$allowed" | awk '$2 != "-" && $4 == "security" { print $1 }') 2>"$APT_LOG") &&
      selected=$(classify_installations "$simulation" "$@" 2>"$APT_LOG") || fail_with_apt_error apt
  fi
  ! echo "$selected" | grep -q ' cluster$' || refused reason=cluster-selected
  [ "$(echo "$selected" | wc -l)" -le "$MAX_UPDATES" ] || refused reason=too-many-updates "limit=$MAX_UPDATES"
}

# Sets $records to NAME VERSION SHA256 FILE SIZE for each selected package. The hashes are those of the signed lists.
# shellcheck disable=SC2046,SC2086 # The options and names are split on purpose.
describe_selected() {
  records=
  [ -n "$selected" ] || return 0
  records=$({
    { apt-cache $APT_OPTIONS show $(echo "$selected" | awk '{ print $1 "=" $3 }') && echo; } | parse_package_records | sed 's/^/record /'
    echo "$selected" | sed 's/^/install /'
  } | awk -v native="$(dpkg --print-architecture)" '
    $1 == "record" { key = ($3 == native || $3 == "all") ? $2 : $2 ":" $3; if (!(key in known)) known[key] = $0; next }
    { split(known[$2], record); version = $4; sub(/:/, "%3a", version)
      print $2, $4, record[5], record[2] "_" version "_" record[3] ".deb", record[6] }' | sort)
  ! echo "$records" | grep -qvE '^[^ ]+ [^ ]+ [0-9a-f]{64} ' || refused reason=no-package-hash
}

# A file from an earlier request is used again if its hash is right. `download` also copies from a local source.
# shellcheck disable=SC2046 # Names and versions have no spaces or wildcards.
download_selected() {
  manifest_file="$APT_DIR/manifest.new"
  echo "$records" | cut -d ' ' -f 1-4 >"$manifest_file" || failed reason=write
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
  sync -f "$APT_DIR" && mv -f "$manifest_file" "$APT_DIR/manifest" || failed reason=write
}

# Prints the selected packages of which a service has mapped a file. Paths are compared without /usr, because dpkg may
# know a file under /lib.
print_loaded_packages() {
  upgraded=$(echo "$selected" | awk 'NF > 0 && $2 != "-" { print $1 }')
  [ -n "$upgraded" ] || return 0
  # shellcheck disable=SC2086 # The names are split on purpose.
  { print_loaded_files | sed 's/^/loaded /'; dpkg-query --listfiles $upgraded; } |
    awk -v names="$(echo "$upgraded" | tr '\n' ' ')" '
      BEGIN { split(names, name); position = 1 }
      $1 == "loaded" { sub(/^\/usr/, "", $3); is_loaded[$3] = 1; next }
      NF == 0 { position++; next }
      { sub(/^\/usr/, "") }
      $0 in is_loaded { print name[position] }'
}

# shellcheck disable=SC2086 # The options and names are split on purpose.
print_selection() {
  {
    echo "$records" | sed 's/^/record /'
    print_loaded_packages | sed 's/^/loaded /'
    [ -z "$kept" ] || apt-cache $APT_OPTIONS policy $kept | parse_security_updates | sed 's/^/security /'
    echo "$selected" | sed 's/^/selected /'
    echo "$allowed" | sed 's/^/allowed /'
    echo "$pending" | sed 's/^/pending /'
    echo "$kept" | sed 's/^/kept /'
  } | awk 'NF < 2 { next }
    $1 == "record" { hash[$2] = $4 }
    { has[$1, $2] = 1 }
    $1 == "selected" { print "package", $2, $3, $4, hash[$2], $5, (("loaded", $2) in has ? "loaded" : "idle") }
    ("selected", $2) in has { next }
    $1 == "kept" { print "left-out", $2, (("security", $2) in has ? "security" : "other"), "held" }
    $1 == "pending" && $3 != "-" {
      print "left-out", $2, $5, ($6 == "cluster" ? "cluster" : ("allowed", $2) in has ? "not-security" : "dependent") }'
}

run_stage_updates() {
  require_supported_system
  open_staging_dir
  require_finished_packages
  update_private_lists
  select_updates
  require_boot_space "$(print_new_packages "$selected")"
  describe_selected
  if [ -z "$is_preview" ] && [ -n "$selected" ]; then download_selected; fi
  print_selection
  finish_done "packages=$(echo "$selected" | grep -c .)" "security-sources=$security_sources"
}
