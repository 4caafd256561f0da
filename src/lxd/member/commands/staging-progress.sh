# Reports the progress of `stage`. `at` is the phase: `nothing`, `download`, `read` (the downloaded snap is being
# inspected) or `staged`. `bytes` is the size so far, and `of` is the estimated total.
. lib/upgrade-paths.sh

define_staging_progress() {
  describe none read
}

run_staging_progress() {
  staging_phase=nothing downloaded_bytes=0 expected_bytes=$(first_line "$STAGING_DIR/expected")
  for download_file in "$STAGING_DIR"/lxd_*.snap.part* "$STAGING_DIR"/lxd_*.snap; do
    [ -f "$download_file" ] || continue
    downloaded_bytes=$(stat -c %s "$download_file") staging_phase=download
    case $download_file in
      *.snap)
        staging_phase='read' expected_bytes=$downloaded_bytes
        break
        ;;
    esac
  done
  [ ! -e "$STAGING_DIR/staged" ] || staging_phase=staged
  finish_done "at=$staging_phase" "bytes=$downloaded_bytes" "of=${expected_bytes:-0}"
}
