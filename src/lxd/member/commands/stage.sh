# Stages a snap revision or a package version for an upgrade, without changing anything that is running. It refuses if
# the disk space is insufficient or a run is using the staged files. If the snap is already fully staged, only the
# member's prerequisites are checked again.
. lib/apt-installer.sh
. lib/snapd.sh
. lib/staging.sh
. lib/fetch-packages.sh
. lib/fetch-snap.sh
. lib/snap-requirements.sh

# The estimated maximum size of the new snap, as a percentage of the installed snap's size.
SNAP_SIZE_ESTIMATE_PERCENT=130
# The size to assume for the installed snap or its binary if the file cannot be read: 130 MB.
DEFAULT_SNAP_BYTES=130000000
# The disk space to keep free beyond what staging needs: 64 MiB.
STAGING_RESERVE_BYTES=67108864

define_stage() {
  describe snap unlocked-change
  if is_snap; then required revision is_revision; else optional revision is_revision; fi
  target_revision=$value
}

# print_size_or FILE DEFAULT: prints the size of the file in bytes, or the default if it cannot be read.
print_size_or() { stat -Lc %s "$1" 2>/dev/null || echo "$2"; }

# Checks the disk space for the snap file, snapd's copy of it and the extracted binary. The sizes are added up if both
# directories are on the same file system. The estimated size of the snap is saved for staging-progress.
require_space_for_snap() {
  expected_bytes=$(print_size_or "$SNAPD_SNAPS_DIR/lxd_$installed_revision.snap" "$DEFAULT_SNAP_BYTES")
  expected_bytes=$((expected_bytes * SNAP_SIZE_ESTIMATE_PERCENT / 100))
  binary_bytes=$(print_size_or "$SNAP_DIR/current/bin/lxd" "$DEFAULT_SNAP_BYTES")
  binary_bytes=$(print_size_or "$SNAP_DIR/current/sbin/lxd" "$binary_bytes")
  downloaded_bytes=0
  for download_file in "$staged_snap.part" "$staged_snap.partial" "$staged_snap"; do
    downloaded_bytes=$(print_size_or "$download_file" "$downloaded_bytes")
  done
  echo "$expected_bytes" >"$STAGING_DIR/expected" || failed reason=write
  staging_bytes=$((expected_bytes + binary_bytes - downloaded_bytes)) snapd_bytes=$expected_bytes
  [ -d "$SNAPD_SNAPS_DIR" ] || mkdir -p "$SNAPD_SNAPS_DIR"
  if [ "$(stat -c %d "$STAGING_DIR")" = "$(stat -c %d "$SNAPD_SNAPS_DIR")" ]; then
    staging_bytes=$((staging_bytes + snapd_bytes)) snapd_bytes=0
  fi
  require_staging_space "$STAGING_DIR" $((staging_bytes + STAGING_RESERVE_BYTES)) lockstep
  require_staging_space "$SNAPD_SNAPS_DIR" "$snapd_bytes" snapd
}

# Tests that the snap file has the revision and size recorded in `staged`. Sets $staged_sha256 and $staged_bytes to the
# recorded values.
is_target_staged() {
  [ -f "$STAGING_DIR/staged" ] || return 1
  staged_sha256='' staged_bytes=''
  while IFS='=' read -r key value; do
    case $key in
      revision) [ "$value" = "$target_revision" ] || return 1 ;;
      sha256) staged_sha256=$value ;;
      bytes) staged_bytes=$value ;;
    esac
  done <"$STAGING_DIR/staged"
  [ -n "$staged_sha256" ] && [ "$(print_size_or "$staged_snap" 0)" = "$staged_bytes" ]
}

# Removes the files of any other revision, then fetches and extracts the target. Sets $staged_sha256 and $staged_bytes.
replace_staged_snap() {
  read_snap_state || failed reason=snapd
  # A change in progress is accepted if snapd already has the revision, because the change on a member that waits for
  # the others cannot finish.
  is_snapd_idle || is_target_installed || [ -s "$SNAPD_SNAPS_DIR/lxd_$target_revision.snap" ] ||
    refused reason=change-in-progress "change=$change_id"
  rm -f "$STAGING_DIR/staged"
  for entry in "$STAGING_DIR"/lxd_*; do
    case $entry in "$STAGING_DIR/lxd_$target_revision."*) ;; *) rm -f "$entry" ;; esac
  done
  require_space_for_snap
  fetch_snap
  staged_bytes=$(stat -c %s "$staged_snap") || failed reason=size
  staged_sha256=$(sha256sum "$staged_snap") || failed reason=sha256
  staged_sha256=${staged_sha256%% *}
  extract_snap_files
}

# `staged` is written last and atomically. The probe ignores the other files until it exists.
write_staged_metadata() {
  printf '%s\n' "revision=$target_revision" "version=$snap_version" "sha256=$staged_sha256" "bytes=$staged_bytes" \
    "base=$snap_base" "has-base=$has_base" "snapd-wanted=$min_snapd" "snapd=$snapd_version" \
    "local-buckets=$local_buckets" "kernel=$kernel_version" "kernel-wanted=$min_kernel" \
    "zfs-tools=$zfs_tools" "zfs-module=$zfs_module" "zfs-pools=$zfs_pools" "zfs-external=$zfs_external" \
    "nvidia-runtime=$nvidia_runtime_uses" "companions=$companion_snaps" >"$STAGING_DIR/.staged" &&
    sync "$staged_snap" "$STAGING_DIR/.staged" &&
    mv -f "$STAGING_DIR/.staged" "$STAGING_DIR/staged"
}

stage_under_lock() {
  lock_staging_dir
  rm -f "$STAGING_DIR/cancel"
  is_snap || { remove_staged_packages; stage_packages; }
  was_staged=yes
  if ! is_target_staged; then
    was_staged=no
    replace_staged_snap
  fi
  read_snap_requirements
  read_host_capabilities
  write_staged_metadata || failed reason=write
  set -- "revision=$target_revision" "version=$snap_version" "sha256=$staged_sha256" "bytes=$staged_bytes"
  if [ "$was_staged" = yes ]; then already "$@"; else finish_done "$@"; fi
}

run_stage() {
  staged_snap="$STAGING_DIR/lxd_$target_revision.snap"
  staged_assertions="$STAGING_DIR/lxd_$target_revision.assert"
  [ -d "$COMMON_DIR" ] || refused reason=no-lxd
  ! is_snap || command -v unsquashfs >/dev/null || refused reason=no-unsquashfs
  [ ! -L "$STAGING_DIR" ] || foreign reason=link
  mkdir -p "$STAGING_DIR" && chmod 0700 "$STAGING_DIR" || failed reason=folder
  { stage_under_lock; } 9<"$STAGING_DIR"
  # The directory could not be opened.
  failed reason=folder
}
