# The newest Incus that Debian packages, in a layer above Debian 13's Incus 7.0, whose libraries it uses. It is downloaded again each week.
# shellcheck shell=bash
# shellcheck source=/dev/null
PACKAGING=incus-7 . "$HERE/real/deb.sh"
NEXT_LAYER=$(cache_of "incus-next-$(date +%G-%V)" "$HERE"/real/{debian-root,deb,incus-next}.sh)
LAYERS=$NEXT_LAYER:$LAYERS

prepare_layers() {
  build_once "$MEMBER_ROOT" 'Debian 13 with systemd and snapd' build_member_root snapd
  PACKAGING=incus-7 build_once "$CONTAINER_LAYER" 'a member with the packages of incus-7' build_layer
  build_once "$NEXT_LAYER" "Debian's newest Incus" build_next_layer
}

# Debian keeps the feature releases in experimental.
build_next_layer() (
  local work version
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  unpack "$work" experimental incus-base incus-client
  version=$(dpkg-deb --field "$work"/packages/incus-base_*.deb Version)
  mkdir -p "$1/var/lib/dpkg"
  cp -a "$work/root/usr" "$1/"
  sed "/^Package: incus-\(base\|client\)$/,/^$/ s/^Version: .*/Version: $version/" "$CONTAINER_LAYER/var/lib/dpkg/status" \
    > "$1/var/lib/dpkg/status"
)
