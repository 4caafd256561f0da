# Downloads one version of the product's installed Debian packages with its dependencies, and extracts the daemon's binary.
. lib/apt.sh
. lib/fetch-snap.sh
. lib/staging.sh

# The free space that unpacking needs, with new dependencies such as QEMU: 512 MiB.
UNPACK_BYTES=536870912

# run_apt ARGUMENT...: cancel-staging can end it.
run_apt() {
  exec_apt "$@" &
  await_download $!
  return "$download_exit_code"
}

# Completes $target_revision, which may be the beginning of a version. Without one, it takes apt's candidate.
resolve_package_version() {
  # shellcheck disable=SC2086 # The options are split on purpose.
  package_version=$(apt-cache $APT_OPTIONS "-oAPT::Cache::AllVersions=$((${#target_revision} > 0))" show "$PACKAGE" |
    awk -v wanted="$target_revision" '$1 != "Version:" { next }
      { bare = $2; sub(/^[0-9]+:/, "", bare) }
      wanted == "" || $2 == wanted "" { found = $2; exit }
      found == "" && index(bare, wanted) == 1 && substr(bare, length(wanted) + 1, 1) !~ /[0-9]/ { found = $2 }
      END { print found }')
  [ -n "$package_version" ] || refused reason=no-package-version
  target_revision=$package_version
}

# Saves what the last simulation installs besides $package_requests, and sets $dependencies to it.
save_dependencies() {
  dependencies=$(awk -v requests=" $package_requests" '$1 == "Inst" && !index(requests, " " $2 "=") {
    print $2 "=" substr($3 ~ /^[(]/ ? $3 : $4, 2) }' "$APT_LOG")
  echo "$dependencies" >"$APT_DEPENDENCIES" || failed reason=write
}

# shellcheck disable=SC2086 # The options and requests are split on purpose.
stage_packages() {
  rm -f "$STAGING_DIR/staged" "$SAVED_SETTINGS_FILE"
  (umask 022 && mkdir -p "$APT_DIR/archives/partial") && mkdir -p "${STAGED_DAEMON%/*}" &&
    cp -a "$ROOT/var/lib/apt/lists" "$APT_DIR" || failed reason=write
  require_staging_space "$ROOT/usr" "$UNPACK_BYTES" /usr
  find_package
  # Stale lists would hide the newest version, but they do no harm if the version was requested.
  run_apt update --error-on=any || [ -n "$target_revision" ] || fail_with_apt_error apt-update
  resolve_package_version
  are_packages_installed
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
    "bytes=$(stat -c %s "$STAGED_DAEMON")" has-base=yes "packages=$package_count" \
    "previous=$(apt-cache $APT_OPTIONS madison "$PACKAGE" | grep -cF " $installed_revision |")"
  printf '%s\n' "$@" >"$STAGING_DIR/.staged" && sync -f "$APT_DIR" "$STAGING_DIR" &&
    mv -f "$STAGING_DIR/.staged" "$STAGING_DIR/staged" || failed reason=write
  finish_done "$@"
}
