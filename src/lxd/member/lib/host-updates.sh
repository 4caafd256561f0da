# The host updates that are staged for a run. apt works on its own copy of the sources and the package lists, so nothing
# that happens to the mirror or to the host's lists changes what an approved run installs.
. lib/apt-checks.sh
. lib/installer-unit.sh
. lib/old-kernels.sh
. lib/pending-updates.sh
. lib/polled-step.sh
. lib/saved-settings.sh
. lib/staging-space.sh

# Each run has the directory NAME-RUN. The one directory of 0.8.0 has no suffix.
UPDATES_PARENT="$ROOT/var/cache"
UPDATES_NAME=lockstep-updates
UPDATES_UNIT=lockstep-updates
# The free space that must remain after the download, and after the installation: 256 MiB.
UPDATES_RESERVE_BYTES=268435456

# use_updates_dir DIRECTORY: points apt, its log and the cancellation of downloads away from an upgrade's files.
use_updates_dir() {
  APT_DIR=$1 STAGING_DIR=$1 APT_LOG="$1/apt.log"
  APT_OPTIONS="-o Dir::State::Lists=$1/lists -o Dir::Cache=$1 -o Dir::Cache::Archives=$1/archives -o Dir::Log::Planner= \
-o Dir::Etc::SourceList=$1/sources.list -o Dir::Etc::SourceParts=$1/sources.list.d -o APT::Keep-Downloaded-Packages=true"
  # This cache is private, so even a listing may write it. Without it, every call of apt parses all lists again.
  APT_OPTIONS="$APT_OPTIONS -o Dir::Cache::pkgcache=pkgcache.bin -o Dir::Cache::srcpkgcache=srcpkgcache.bin"
  query_dir=$1 query_options="$APT_OPTIONS -o Debug::NoLocking=1"
  # One line NAME VERSION SHA256 FILE for each package, sorted. The approval covers the first three fields.
  manifest_file="$1/manifest"
  # The packages of old kernels that go before a new one is installed, sorted. The approval covers them too.
  removals_file="$1/removals"
}

use_run_updates_dir() { use_updates_dir "$UPDATES_PARENT/$UPDATES_NAME-$run_id"; }

# print_unneeded_dirs RUN,...: prints the names of the directories that belong to none of these runs.
print_unneeded_dirs() {
  for staged_dir in "$UPDATES_PARENT/$UPDATES_NAME" "$UPDATES_PARENT/$UPDATES_NAME"-r??????; do
    case ,$1, in *,"${staged_dir##*-}",*) continue ;; esac
    [ ! -d "$staged_dir" ] || echo "${staged_dir##*/}"
  done
}

# Opens the directory as descriptor 9, and locks it against a second call. Fails if there is none.
lock_updates_dir() {
  [ ! -L "$APT_DIR" ] || foreign reason=link
  [ -d "$APT_DIR" ] || return 1
  exec 9<"$APT_DIR"
  flock -w 15 9 || waiting reason=updates-busy
}

# Prints the staged files that are missing or do not have their hash. apt itself compares only the size.
print_changed_files() {
  awk '{ print $3 "  " $4 }' "$manifest_file" | (cd "$APT_DIR/archives" && sha256sum --check 2>/dev/null) |
    sed -n 's/: FAILED.*//p'
}

require_approved_files() {
  [ -s "$manifest_file" ] && [ -d "$APT_DIR/archives" ] || refused reason=updates-gone
  staged_sha256=$({ cut -d ' ' -f 1-3 "$manifest_file" && sed 's/^/remove /' "$removals_file"; } | sha256sum | cut -c 1-64)
  [ "$staged_sha256" = "$approved_sha256" ] || refused reason=updates-replaced
  changed_files=$(print_changed_files | cut -d _ -f 1 | paste -s -d ,)
  [ -z "$changed_files" ] || refused reason=updates-changed "$(print_label_value packages "$changed_files")"
}

# Writes pins that allow only the manifest's versions, except for those that the host's own pins have since ruled out.
# shellcheck disable=SC2046 # The option is split on purpose.
write_approved_pins() {
  print_versions "$(cut -d ' ' -f 1 "$manifest_file")" $(print_preferences_option selection.pref) >"$APT_DIR/versions" &&
    awk 'FILENAME ~ /versions$/ { if ($5 != "candidate") is_ruled_out[$2, $3] = 1; else is_candidate[$2, $3] = 1; next }
      !(($1, $2) in is_ruled_out) || ($1, $2) in is_candidate { printf "Package: %s\nPin: version %s\nPin-Priority: 990\n\n", $1, $2 }
      END { print "Package: *\nPin: release *\nPin-Priority: -1" }' "$APT_DIR/versions" "$manifest_file" >"$APT_DIR/approved.pref"
}

# simulate_installer REASON: sets $installer_command to apt's arguments, and $installations to what they would install
# now. It refuses if that is more than the manifest. A default release would outrank the pin against other versions.
simulate_installer() {
  write_approved_pins 2>"$APT_LOG" || fail_with_apt_error apt
  installer_command="-o Dir::Etc::Preferences=$APT_DIR/approved.pref -o Dir::Etc::PreferencesParts=/dev/null \
-o APT::Default-Release= -o APT::Get::Always-Include-Phased-Updates=true upgrade -qy --with-new-pkgs --no-remove --fix-broken"
  # shellcheck disable=SC2086 # The command is split on purpose.
  (exec_apt $installer_command --simulate) || finish_with_apt_error "$APT_LOG" refused "reason=$1"
  installations=$(parse_installations <"$APT_LOG")
  unapproved=$(echo "$installations" | awk 'FILENAME != "-" { is_approved[$1, $2] = 1; next }
    NF > 0 && !(($1, $3) in is_approved) { printf ",%s", $1 }' "$manifest_file" -)
  [ -z "$unapproved" ] || refused "reason=$1" "$(print_label_value packages "$unapproved")"
}

require_unpack_space() {
  require_staging_space "$ROOT/usr" "$(($(first_line "$APT_DIR/unpack-bytes") + UPDATES_RESERVE_BYTES))" /usr usr-full
}

# Another run, or an upgrade that is prepared, still needs the wrapper.
remove_staged_updates() {
  is_unit_busy "$UPDATES_UNIT" && waiting reason=apt-running
  rm -rf "$APT_DIR" || failed reason=remove
  [ -e "$SAVED_SETTINGS_FILE" ] || [ -n "$(print_unneeded_dirs '')" ] || rm -rf "$WRAPPER_DIR"
}

# print_list_values KEY LINES: prints the number of lines, and as many of them as a value holds.
print_list_values() {
  [ -n "$2" ] || return 0
  printf '%s-count=%s ' "$1" "$(echo "$2" | wc -l)"
  print_label_value "$1" "$(echo "$2" | tr -c '\n!-+.-}-' _ | paste -s -d ,)"
}
