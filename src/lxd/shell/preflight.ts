/** Shell functions that staging uses to read the new snap's requirements and to check what the member provides. */

/** The requirements page of LXD's documentation, which the snap includes from 5.21 on. */
const REQUIREMENTS_PAGE = 'share/lxd-documentation/requirements/index.html';

/**
 * `read_snap` sets `$version`, `$base` and `$wants` (the minimum snapd version) from `snap.yaml`, `$zfs_tools` (the ZFS
 * versions that the snap has tools for), and `$kernel_wanted` (the minimum kernel version in its documentation).
 */
export const READ_SNAP = `plain() {
  word=\${1#*: } word=\${word%%[ #]*} word=\${word#[\\"\\']} word=\${word%[\\"\\']}
  case $word in ''|*[!A-Za-z0-9.+~_-]*) word=unknown ;; esac
}
unpack() {
  rm -rf "$folder/read"
  timeout -k 1 120 unsquashfs -n -no-xattrs -d "$folder/read" "$file" sbin/lxd bin/lxd meta/snap.yaml meta/hooks/configure \\
    ${REQUIREMENTS_PAGE} >/dev/null
  case $? in 0|2) ;; *) failed reason=unsquashfs ;; esac
  [ -s "$folder/read/sbin/lxd" ] || [ -s "$folder/read/bin/lxd" ] || failed reason=no-binary
  [ -s "$folder/read/meta/snap.yaml" ] || failed reason=no-snap-yaml
}
read_snap() {
  version=unknown base=none wants=none section=
  while IFS= read -r line; do
    case $line in
      [a-z]*:*) section=\${line%%:*} ;;
    esac
    case $line in
      'version: '*) plain "$line"; version=$word ;;
      'base: '*) plain "$line"; base=$word ;;
    esac
    case $section:$line in
      assumes:*snapd[0-9]*) wants=\${line##*snapd} wants=\${wants%%[!0-9.]*} ;;
    esac
  done <"$folder/read/meta/snap.yaml"
  listing=$(timeout -k 1 60 unsquashfs -l "$file") || failed reason=unsquashfs
  zfs_tools=$(printf '%s\\n' "$listing" | grep -E '^[^/]*/zfs-[0-9]+[.][0-9]+/bin$' | cut -d/ -f2 | cut -d- -f2 | tr '\\n' ,)
  kernel_wanted=$(grep -som1 -E 'minimum supported kernel version is [0-9]+[.][0-9]+' "$folder/read/${REQUIREMENTS_PAGE}")
  kernel_wanted=\${kernel_wanted##* }
}
`;

/**
 * `read_host` collects the member's facts that are compared with the new snap's requirements, such as its snapd, kernel
 * and ZFS versions. It queries the database only if LXD is online, because connecting to the socket would otherwise
 * start LXD. `zfs.external` counts only if the new snap supports that option.
 */
export const READ_HOST = `count() { is_ready && count_in "$@" && echo "$number" || echo unknown; }
read_host() {
  has_base=no snapd=unknown zfs_external=no companions=
  if [ "$base" = none ] || [ -e "$R/snap/$base/current" ]; then has_base=yes; fi
  table=$(timeout -k 1 10 snap version)
  while read -r name number _; do
    [ "$name" = snapd ] && case $number in [0-9]*) plain ": $number"; snapd=$word ;; esac
  done <<TABLE
$table
TABLE
  plain ": $(uname -r)"; kernel=$word
  plain ": $(first_line "$R/sys/module/zfs/version")"; zfs_module=$word
  if grep -qs 'zfs[.]external' "$folder/read/meta/hooks/configure"; then
    case $(timeout -k 1 15 snap get lxd zfs.external 2>/dev/null) in true|1|yes|on) zfs_external=yes ;; esac
  fi
  for name in microceph microovn microcloud; do [ ! -e "$R/snap/$name/current" ] || companions="$companions$name,"; done
  buckets=$(count storage_buckets "storage_pool_id IN (SELECT id FROM storage_pools WHERE driver <> 'cephobject')")
  zfs_pools=$(count storage_pools "driver = 'zfs'")
  nvidia=$(count '(SELECT key, value FROM instances_config UNION ALL SELECT key, value FROM profiles_config)' \\
    "key = 'nvidia.runtime' AND lower(value) IN ('true', '1', 'yes', 'on')")
}
`;
