# Downloads and unpacks packages from other Debian releases. Uses separate apt lists, so the host's lists are not changed.
# shellcheck shell=bash
CACHE=${XDG_CACHE_HOME:-$HOME/.cache}/lockstep-lab

# Prints the URL from which this machine gets a suite of Debian 12.
archive_of() { # CODENAME
  local archive
  archive=$(apt-get indextargets --format '$(REPO_URI) $(CODENAME)' 'Component: main' 'Created-By: Packages' | sed -n "s/ $1\$//p" | head -1)
  [ -n "$archive" ] || fail "apt has no package list for $1: add it to apt's sources if it is missing, and run apt-get update"
  echo "$archive"
}

# Prints the line for sources.list of a Debian release, on the mirror that this machine uses.
source_of() { # SUITE
  local archive
  archive=$(archive_of bookworm) || exit
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $archive $1 main"
}

unpack() { # WORK SUITE PACKAGE...: downloads to WORK/packages and extracts to WORK/root
  local work=$1 suite=$2 archive apt
  shift 2
  chmod 755 "$work"
  mkdir -p "$work"/{lists/partial,cache/archives/partial,packages,root}
  : > "$work/status"
  source_of "$suite" > "$work/sources.list"
  apt=(apt-get -qq -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=/dev/null -o "Dir::State::Lists=$work/lists"
    -o "Dir::State::status=$work/status" -o "Dir::Cache=$work/cache" -o Acquire::Languages=none -o APT::Sandbox::User=root
    -o Acquire::IndexTargets::deb::DEP-11::DefaultEnabled=false)
  "${apt[@]}" update
  (cd "$work/packages" && "${apt[@]}" download "$@")
  for archive in "$work"/packages/*.deb; do dpkg-deb -x "$archive" "$work/root"; done
}

copy_atomically() { # SOURCE_DIR TARGET_DIR
  mkdir -p "$(dirname "$2")"
  cp -a "$1" "$2.$$"
  mv -T "$2.$$" "$2" 2> /dev/null || rm -rf "$2.$$" # a concurrent process created it first
}
