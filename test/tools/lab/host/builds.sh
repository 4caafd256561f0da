# Real LXD builds for a lab: those in LOCKSTEP_LAB_BUILDS, or else Debian 13's package in addition to the host's. Both Debian builds
# report version 5.0.2, but one has 318 API extensions and the other 334.
# shellcheck shell=bash
PAIR=$CACHE/debian-13
PAIR_REVISION=503
# The package and the libraries that are too old in Debian 12. All other libraries come from the host.
PAIR_PACKAGES='lxd libc6 libdqlite0 libsqlite3-0 liblxc1t64'

# Adds each DIR/REVISION/{lxd,version} to the lab's snap store. Libraries are next to these files or in lib/.
add_builds() {
  local build revision store
  for build in "$1"/*/; do
    revision=$(basename "$build")
    [ -f "$build/lxd" ] && [ -f "$build/version" ] || continue
    [[ $revision =~ ^[1-9][0-9]{0,8}$ ]] || fail "$build: the directory name must be a revision number"
    store=$LAB/store/$revision
    [ ! -e "$store" ] || fail "revision $revision in $1 is reserved for a built-in lab revision: use another number"
    mkdir "$store"
    copy_build "$build" "$store"
  done
}

# copy_build DIR STORE_DIR
copy_build() {
  local file
  [ -f "$1/lxd" ] && [ -f "$1/version" ] || fail "$1 is not a build: it needs the files lxd and version"
  install -m 755 "$1/lxd" "$2/lxd"
  cp "$1/version" "$2/version"
  for file in "$1"/* "$1"/lib/*; do
    case ${file##*/} in lxd | version | lib | '*') continue ;; esac
    mkdir -p "$2/lib"
    cp -a "$file" "$2/lib/"
  done
}

# Downloads Debian 13's package unless it is already cached.
fetch_pair() {
  local work
  [ ! -d "$PAIR" ] || return 0
  work=$(mktemp -d)
  # shellcheck disable=SC2064
  trap "rm -rf '$work'" EXIT
  # shellcheck disable=SC2086
  unpack "$work" trixie $PAIR_PACKAGES
  mkdir "$work/build"
  cp "$work/root/usr/bin/lxd" "$work/build/lxd"
  dpkg-deb -f "$work"/packages/lxd_*.deb Version | sed 's/\.[0-9a-f]*-.*//' > "$work/build/version"
  cp -a "$work"/root/usr/lib/*-linux-gnu "$work/build/lib"
  mkdir "$work/pair"
  mv "$work/build" "$work/pair/$PAIR_REVISION"
  copy_atomically "$work/pair" "$PAIR"
}
