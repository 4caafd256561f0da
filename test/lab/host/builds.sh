# Real builds of LXD for a lab: those of LOCKSTEP_LAB_BUILDS, else Debian 13's package beside the machine's own. Both of Debian's call
# themselves 5.0.2, and one counts 318 API extensions, the other 334.
# shellcheck shell=bash
PAIR=$CACHE/debian-13
PAIR_REVISION=503
# What the package needs newer than Debian 12 has it. The rest of its libraries is the machine's.
PAIR_PACKAGES='lxd libc6 libdqlite0 libsqlite3-0 liblxc1t64'

# DIR/REVISION/{lxd,version}, with its libraries beside them or in lib/.
add_builds() {
  local build revision store file
  for build in "$1"/*/; do
    revision=$(basename "$build")
    [ -f "$build/lxd" ] && [ -f "$build/version" ] || continue
    [[ $revision =~ ^[1-9][0-9]{0,8}$ ]] || fail "$build: a revision is a number"
    store=$LAB/store/$revision
    [ ! -e "$store" ] || fail "revision $revision of $1 is one that the lab makes itself: give it another number"
    mkdir "$store"
    install -m 755 "$build/lxd" "$store/lxd"
    cp "$build/version" "$store/version"
    for file in "$build"/* "$build"/lib/*; do
      case ${file##*/} in lxd | version | lib | '*') continue ;; esac
      mkdir -p "$store/lib"
      cp -a "$file" "$store/lib/"
    done
  done
}

# Debian 13's package, once.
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
  keep "$work/pair" "$PAIR"
}
