# Reproduces the tools of Ubuntu 26.04: uutils instead of GNU coreutils (except cp, mv and rm), and sudo-rs instead of sudo. Debian
# packages both as alternatives. Overlaying them on the host's /usr puts them on the PATH of every script.
# shellcheck shell=bash
RUST_SUITE=${LOCKSTEP_LAB_RUST:-trixie}
RUST=$CACHE/rust-$RUST_SUITE

rust() { # CMD...: runs CMD with these tools; without CMD, prints their directory
  fetch_rust
  [ $# -gt 0 ] || { echo "$RUST"; return; }
  unshare --mount --propagation private sh -c 'mount -t overlay -o "ro,lowerdir=$0:/usr" tools /usr && exec "$@"' "$RUST" "$@"
}

fetch_rust() {
  local work name
  [ ! -d "$RUST" ] || return 0
  work=$(mktemp -d)
  # shellcheck disable=SC2064
  trap "rm -rf '$work'" EXIT
  unpack "$work" "$RUST_SUITE" rust-coreutils sudo-rs libc6 libsystemd0
  mkdir -p "$work"/usr/{bin,lib}
  cp -a "$work"/root/usr/lib/*-linux-gnu "$work/usr/lib/"
  cp "$work/root/usr/bin/coreutils" "$work/usr/bin/"
  for name in "$work"/root/usr/lib/cargo/bin/coreutils/*; do
    case ${name##*/} in cp | mv | rm) ;; *) [ ! -e "/usr/bin/${name##*/}" ] || ln -s coreutils "$work/usr/bin/${name##*/}" ;; esac
  done
  install -m 4755 "$work/root/usr/lib/cargo/bin/sudo" "$work/usr/bin/sudo"
  chmod 755 "$work/usr"
  copy_atomically "$work/usr" "$RUST"
}
