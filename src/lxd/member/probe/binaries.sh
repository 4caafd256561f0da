# Lists and measures the lxd binary of each installed revision (the current one first), of the staged revision, and of
# the running daemon if that is a different file. A binary is identified by the key REVISION:SIZE:MTIME:INODE. One whose
# key is in $known_binaries is listed but not read again. A package's binary has the revision 0, and a staged one 1.
. lib/upgrade-paths.sh
. probe/frame.sh
. probe/processes.sh
. probe/staged.sh
. probe/elf.sh

# A key from the caller is only ever compared with the keys that are computed here.
is_binary_key() {
  case ${value%%:*} in running) ;; '' | *[!0-9x]*) return 1 ;; esac
  case ${value#*:} in *[!0-9:]* | *:*:*:*) return 1 ;; ?*:?*:?*) ;; *) return 1 ;; esac
  [ "${#value}" -le 69 ]
}

# Sets $current_revision. Only a dangling link costs a process.
read_current_revision() {
  current_revision=
  for revision_dir in "$SNAP_DIR"/[0-9x]*; do
    # shellcheck disable=SC3013 # dash and BusyBox have -ef, and POSIX has since 2024.
    if [ "$revision_dir" -ef "$SNAP_DIR/current" ] && [ ! -L "$revision_dir" ]; then current_revision=$revision_dir; fi
  done
  if [ -z "$current_revision" ] && [ -L "$SNAP_DIR/current" ]; then current_revision=$(readlink "$SNAP_DIR/current"); fi
  current_revision=${current_revision##*/}
}

# The caller must wait for the measurements, which run in the background.
collect_binaries() {
  read_current_revision
  read_recorded_pid
  # "$@" collects the paths, of at most eight installed revisions.
  set --
  for revision_dir in "$SNAP_DIR/$current_revision" "$SNAP_DIR"/*; do
    revision=${revision_dir##*/}
    case $revision in '' | *[!0-9x]*) continue ;; esac
    case " $* " in *"/$revision/"*) continue ;; esac
    for file in "$revision_dir/sbin/lxd" "$revision_dir/bin/lxd"; do
      [ -f "$file" ] || continue
      set -- "$@" "$file"
      break
    done
    [ $# -ge 8 ] && break
  done
  is_snap || set -- "$DAEMON_BINARY"
  if find_staged_binary; then
    case " $* " in *"/$staged_revision/"*) ;; *) set -- "$@" "$staged_binary" ;; esac
  fi
  [ -e "$PROC/$pid/exe" ] && set -- "$@" "$PROC/$pid/exe"
  {
    echo "current $current_revision"
    if [ "$pid" != 0 ] && [ -e "$PROC/$pid" ]; then
      echo "pid $pid"
      printf 'exe %s\n' "$(readlink "$PROC/$pid/exe")"
    fi
  } >"$parts_dir/binaries" 2>/dev/null
  if [ $# -gt 0 ]; then
    stat -Lc '%s %Y %i %d %n' "$@" 2>/dev/null >"$parts_dir/stats"
    measure_new_binaries <"$parts_dir/stats"
  fi
  add_part binaries 0
}

# Reads one line of `stat` per binary, lists it in the part `binaries`, and measures it in the background if it is new.
measure_new_binaries() {
  # $listed_files has a word SIZE:MTIME:INODE:DEVICE=KEY per binary, to recognize the one that the daemon runs.
  measured_count=0 listed_files=
  while read -r size mtime inode device file; do
    file_id="$size:$mtime:$inode:$device"
    case $file in
      "$PROC"/*)
        case $listed_files in
          *" $file_id="*)
            binary_key=${listed_files#*" $file_id="}
            echo "running ${binary_key%% *}" >>"$parts_dir/binaries"
            continue
            ;;
        esac
        revision=running
        ;;
      "$DAEMON_BINARY") revision=0 ;;
      "$STAGING_DIR"/*) revision=$staged_revision ;;
      *)
        revision=${file#"$SNAP_DIR/"}
        revision=${revision%%/*}
        ;;
    esac
    binary_key="$revision:$size:$mtime:$inode"
    listed_files="$listed_files $file_id=$binary_key "
    if [ "$revision" = running ]; then echo "running $binary_key" >>"$parts_dir/binaries"; fi
    echo "binary $binary_key $revision ${file#"$ROOT"}" >>"$parts_dir/binaries"
    case ",$known_binaries," in *",$binary_key,"*) continue ;; esac
    measured_count=$((measured_count + 1))
    measure_binary "$file" "binary-$measured_count" "$binary_key" &
  done
}

# measure_binary FILE PART KEY
measure_binary() {
  elf_file=$1 elf_report="$parts_dir/$2"
  echo "key $3" >"$elf_report"
  if read_elf_header && find_extension_list; then
    printf 'count %s\nschemas%s\n' "$extension_count" "$schema_versions" >>"$elf_report"
    report_extension_names || echo "nameless $elf_error" >>"$elf_report"
  else
    echo "error $elf_error" >>"$elf_report"
  fi
  add_part "$2" 0
}
