# Reads what the staged snap $staged_snap requires, and what the member provides. Lockstep compares the two. Nothing
# from the snap is executed.
. lib/daemon.sh
. lib/sql.sh
. lib/upgrade-paths.sh

EXTRACTED_SNAP_DIR="$STAGING_DIR/read"
# The requirements page of LXD's documentation, which the snap includes from 5.21 on.
REQUIREMENTS_PAGE=share/lxd-documentation/requirements/index.html

# parse_plain_word 'KEY: VALUE': sets $word to the first word of the value without quotes, or to `unknown` if it
# contains unexpected characters.
parse_plain_word() {
  word=${1#*: }
  word=${word%%[ #]*}
  word=${word#[\"\']}
  word=${word%[\"\']}
  case $word in '' | *[!A-Za-z0-9.+~_-]*) word=unknown ;; esac
}

# Exit code 2 from unsquashfs is not fatal: no snap has all of these files.
extract_snap_files() {
  rm -rf "$EXTRACTED_SNAP_DIR"
  timeout -k 1 120 unsquashfs -n -no-xattrs -d "$EXTRACTED_SNAP_DIR" "$staged_snap" \
    sbin/lxd bin/lxd meta/snap.yaml meta/hooks/configure "$REQUIREMENTS_PAGE" >/dev/null
  case $? in 0 | 2) ;; *) failed reason=unsquashfs ;; esac
  [ -s "$EXTRACTED_SNAP_DIR/sbin/lxd" ] || [ -s "$EXTRACTED_SNAP_DIR/bin/lxd" ] || failed reason=no-binary
  [ -s "$EXTRACTED_SNAP_DIR/meta/snap.yaml" ] || failed reason=no-snap-yaml
}

# Sets $snap_version, $snap_base and $min_snapd from snap.yaml, $zfs_tools to the ZFS versions that the snap has tools
# for, and $min_kernel from its documentation.
read_snap_requirements() {
  snap_version=unknown snap_base=none min_snapd=none yaml_section=
  while IFS= read -r line; do
    case $line in [a-z]*:*) yaml_section=${line%%:*} ;; esac
    case $line in
      'version: '*) parse_plain_word "$line"; snap_version=$word ;;
      'base: '*) parse_plain_word "$line"; snap_base=$word ;;
    esac
    case $yaml_section:$line in
      assumes:*snapd[0-9]*)
        min_snapd=${line##*snapd}
        min_snapd=${min_snapd%%[!0-9.]*}
        ;;
    esac
  done <"$EXTRACTED_SNAP_DIR/meta/snap.yaml"
  snap_listing=$(timeout -k 1 60 unsquashfs -l "$staged_snap") || failed reason=unsquashfs
  zfs_tools=$(printf '%s\n' "$snap_listing" | grep -E '^[^/]*/zfs-[0-9]+[.][0-9]+/bin$' |
    cut -d/ -f2 | cut -d- -f2 | tr '\n' ,)
  min_kernel=$(grep -som1 -E 'minimum supported kernel version is [0-9]+[.][0-9]+' \
    "$EXTRACTED_SNAP_DIR/$REQUIREMENTS_PAGE")
  min_kernel=${min_kernel##* }
}

# print_row_count TABLE CONDITION: prints the count, or `unknown`. The database is queried only if LXD is online,
# because connecting to the socket would otherwise start LXD.
print_row_count() {
  if is_ready && count_rows "$@"; then echo "$row_count"; else echo unknown; fi
}

# Collects the member's facts that are compared with the requirements. Call read_snap_requirements first.
read_host_capabilities() {
  has_base=no snapd_version=unknown zfs_external=no companion_snaps=
  if [ "$snap_base" = none ] || [ -e "$ROOT/snap/$snap_base/current" ]; then has_base=yes; fi
  snap_table=$(timeout -k 1 10 snap version)
  while read -r key value _; do
    [ "$key" = snapd ] || continue
    case $value in [0-9]*) parse_plain_word ": $value"; snapd_version=$word ;; esac
  done <<END
$snap_table
END
  parse_plain_word ": $(uname -r)"
  kernel_version=$word
  parse_plain_word ": $(first_line "$ROOT/sys/module/zfs/version")"
  zfs_module=$word
  # zfs.external counts only if the new snap supports that option.
  if grep -qs 'zfs[.]external' "$EXTRACTED_SNAP_DIR/meta/hooks/configure"; then
    case $(timeout -k 1 15 snap get lxd zfs.external 2>/dev/null) in true | 1 | yes | on) zfs_external=yes ;; esac
  fi
  for companion in microceph microovn microcloud; do
    [ ! -e "$ROOT/snap/$companion/current" ] || companion_snaps="$companion_snaps$companion,"
  done
  local_buckets=$(print_row_count storage_buckets \
    "storage_pool_id IN (SELECT id FROM storage_pools WHERE driver <> 'cephobject')")
  zfs_pools=$(print_row_count storage_pools "driver = 'zfs'")
  nvidia_runtime_uses=$(print_row_count \
    '(SELECT key, value FROM instances_config UNION ALL SELECT key, value FROM profiles_config)' \
    "key = 'nvidia.runtime' AND lower(value) IN ('true', '1', 'yes', 'on')")
}
