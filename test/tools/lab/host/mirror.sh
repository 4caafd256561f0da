# An apt mirror on the lab's bridge. It serves Debian's signed indexes and packages unchanged from a cache, which this
# machine fills from its own mirror, and the dummy packages in $LAB/mirror/lab.
# shellcheck shell=bash
MIRROR_CACHE=$CACHE/mirror
MIRROR_PORT=3142
# The security suite's index expires after a week, and Debian removes the packages that it no longer lists.
INDEX_MAX_AGE_MINUTES=720

# Starts the mirror unless it is running, and prints its URL.
start_mirror() {
  if ! live_pid "$LAB/mirror.pid" > /dev/null; then
    fetch_indexes debian trixie
    fetch_indexes debian-security trixie-security
    mkdir -p "$LAB/mirror/lab"
    ln -sf "$MIRROR_CACHE"/{debian,debian-security} "$LAB/mirror/"
    setsid /usr/bin/python3 -Ium http.server --bind "$NET.254" --directory "$LAB/mirror" "$MIRROR_PORT" \
      < /dev/null > "$LAB/mirror.log" 2>&1 &
    note_process $! "$LAB/mirror.pid"
    wait_for 60 'the mirror' grep -q Serving "$LAB/mirror.log"
  fi
  echo "http://$NET.254:$MIRROR_PORT"
}

stop_mirror() {
  local pid
  for pid in $(live_pid "$LAB/mirror.pid"); do kill -KILL "$pid"; done
}

fetch_indexes() { # ARCHIVE SUITE
  local dists=$1/dists/$2
  [ -z "$(find "$MIRROR_CACHE/$dists/InRelease" -cmin "-$INDEX_MAX_AGE_MINUTES" 2> /dev/null)" ] || return 0
  fetch_file "$dists/main/binary-$(dpkg --print-architecture)/Packages.xz"
  fetch_file "$dists/InRelease"
}

fetch_missing_files() { # PATH...
  local path
  for path; do [ -e "$MIRROR_CACHE/$path" ] || fetch_file "$path"; done
}

# apt's own downloader follows this machine's settings for proxies and authentication.
fetch_file() { # PATH, which begins with debian/ or debian-security/
  local target=$MIRROR_CACHE/$1 codename=bookworm archive
  [ "${1%%/*}" = debian ] || codename=bookworm-security
  archive=$(archive_of "$codename")
  mkdir -p "${target%/*}"
  /usr/lib/apt/apt-helper -qq -o APT::Sandbox::User=root download-file "$archive${1#*/}" "$target.$$" >&2 ||
    fail "$1 could not be downloaded from $archive"
  mv "$target.$$" "$target"
}
