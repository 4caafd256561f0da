# Downloads one version of the product's installed Debian packages with its dependencies, and extracts the daemon's binary.
. lib/apt.sh
. lib/apt-checks.sh
. lib/download.sh
. lib/pending-updates.sh
. lib/staging.sh

# The free space that unpacking needs, with new dependencies such as QEMU: 512 MiB.
UNPACK_BYTES=536870912
APT_UPDATE_LOG="$STAGING_DIR/update.log"

# Sets $sources to `current`, to `failed` if any source could not be updated, or to `none` if none has the package.
# Only current lists show that there is no newer version.
update_package_lists() {
  # shellcheck disable=SC2086 # The options are split on purpose.
  if ! run_apt update --error-on=any; then
    sources=failed
  elif apt-cache $APT_OPTIONS madison "$PACKAGE" | grep -q ' Packages$'; then
    sources=current
  else
    sources=none
  fi
  mv -f "$APT_LOG" "$APT_UPDATE_LOG" || failed reason=write
}

# print_package_version WANTED: prints that version, else the newest that begins with it. Without one, it prints apt's
# candidate.
print_package_version() {
  # shellcheck disable=SC2086 # The options are split on purpose.
  apt-cache $APT_OPTIONS "-oAPT::Cache::AllVersions=$((${#1} > 0))" show "$PACKAGE" |
    awk -v wanted="$1" '$1 != "Version:" { next }
      { bare = $2; sub(/^[0-9]+:/, "", bare) }
      wanted == "" || $2 == wanted "" { found = $2; exit }
      found == "" && index(bare, wanted) == 1 && substr(bare, length(wanted) + 1, 1) !~ /[0-9]/ { found = $2 }
      END { print found }'
}

# Prints the newest build of the same release as $target_revision, if that is a full version.
print_other_build() {
  print_priorities "$PACKAGE" | awk -v release="${target_revision%%-*}-" 'index($1, release) == 1 { print $1; exit }'
}

# Completes $target_revision. A full version may be the build for another member's OS release, so this member then
# takes its own build. Lockstep compares what the members have selected.
resolve_package_version() {
  package_version=$(print_package_version "$target_revision")
  if [ "$sources" = failed ] && { [ -z "$target_revision" ] || [ -z "$package_version" ]; }; then
    finish_with_apt_error "$APT_UPDATE_LOG" failed reason=apt-update
  fi
  [ -n "$package_version" ] || package_version=$(print_other_build)
  [ -n "$package_version" ] || refused reason=no-package-version
  target_revision=$package_version
}

# Saves what the last simulation installs besides $package_requests, and sets $dependencies to it.
save_dependencies() {
  dependencies=$(parse_installations <"$APT_LOG" |
    awk -v requests=" $package_requests" '!index(requests, " " $1 "=") { print $1 "=" $3 }')
  echo "$dependencies" >"$APT_DEPENDENCIES" || failed reason=write
}

# shellcheck disable=SC2086 # The options and requests are split on purpose.
stage_packages() {
  rm -f "$STAGING_DIR/staged" "$SAVED_SETTINGS_FILE"
  (umask 022 && mkdir -p "$APT_DIR/archives/partial") && mkdir -p "${STAGED_DAEMON%/*}" &&
    cp -a "$ROOT/var/lib/apt/lists" "$APT_DIR" || failed reason=write
  require_staging_space "$ROOT/usr" "$UNPACK_BYTES" /usr
  find_package
  update_package_lists
  resolve_package_version
  are_packages_installed
  require_clean_dpkg
  require_no_pin
  run_apt $APT_INSTALL --simulate
  save_dependencies
  run_apt $APT_INSTALL --simulate $package_requests $dependencies || fail_with_apt_error apt
  save_dependencies
  package_count=$(grep -c '^Inst ' "$APT_LOG")
  run_apt $APT_INSTALL --download-only $package_requests $dependencies || fail_with_apt_error apt
  if [ "$installed_revision" = "$target_revision" ]; then
    cp "$DAEMON_BINARY" "$STAGED_DAEMON"
  else
    run_apt download "$PACKAGE=$target_revision" || fail_with_apt_error apt
    dpkg-deb --fsys-tarfile "$APT_DIR/archives/$PACKAGE"_*.deb | tar -xO ".${DAEMON_BINARY#"$ROOT"}" >"$STAGED_DAEMON"
  fi || failed reason=write
  set -- "revision=$target_revision" "version=$target_revision" "sha256=$(print_staged_sha256)" \
    "bytes=$(stat -c %s "$STAGED_DAEMON")" has-base=yes "packages=$package_count" "sources=$sources" \
    "previous=$(apt-cache $APT_OPTIONS madison "$PACKAGE" | grep -cF " $installed_revision |")"
  printf '%s\n' "$@" >"$STAGING_DIR/.staged" && sync -f "$APT_DIR" "$STAGING_DIR" &&
    mv -f "$STAGING_DIR/.staged" "$STAGING_DIR/staged" || failed reason=write
  finish_with_apt_error "$APT_UPDATE_LOG" finish_done "$@"
}
