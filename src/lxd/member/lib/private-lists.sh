# Fetches the package lists of the private copy of the host's sources.
. lib/download.sh
. lib/host-updates.sh

# print_indexes APT_OPTION...: prints URI SUITE/COMPONENT … for each package index of the sources, without credentials.
# apt gets no lists, because it would first parse them all.
print_indexes() {
  # shellcheck disable=SC2016,SC2086 # apt expands its own format, and the options are split on purpose.
  apt-get $APT_OPTIONS $READ_ONLY_APT_OPTIONS -o "Dir::State::Lists=$APT_DIR/no-lists" "$@" \
    indextargets --no-release-info --format '$(DESCRIPTION)' 'Created-By: Packages'
}

has_security_index() { grep -qE '^[^ ]+ [^ ]*-security[/ ]'; }

# Writes each line or paragraph of the sources into a file NUMBER-NAME of its own in the directory `entries`.
split_sources() {
  rm -rf "$APT_DIR/entries" && mkdir "$APT_DIR/entries" || return 1
  for file in "$APT_DIR/sources.list" "$APT_DIR"/sources.list.d/*.list "$APT_DIR"/sources.list.d/*.sources; do
    [ ! -f "$file" ] || awk -v directory="$APT_DIR/entries" -v name="${file##*/}" '
      BEGIN { if (name ~ /[.]sources$/) RS = "" }
      RS == "" || $1 == "deb" { entry = directory "/" NR "-" name; print >entry; close(entry) }' "$file"
  done
}

# fetch_lists APT_OPTION...: fails if a source does that may have security updates. For any other, it prints
# `failed-source FILE URI SUITE…`, and apt goes on with that source's old lists. apt names a source that has failed only
# in prose, so each is then fetched on its own.
# shellcheck disable=SC2086 # The options are split on purpose.
fetch_lists() {
  : >"$APT_DIR/unfetched"
  # Such hooks tell other programs that the host's own lists are current.
  echo '#clear APT::Update::Post-Invoke-Success;' >"$APT_DIR/update.conf"
  set -- -c "$APT_DIR/update.conf" --error-on=any -o Acquire::Retries=1 "$@"
  run_apt "$@" update && return 0
  print_indexes 2>/dev/null | has_security_index && split_sources || return 1
  for entry in "$APT_DIR"/entries/*; do
    entry_options="-o Dir::Etc::SourceList=$entry -o Dir::Etc::SourceParts=/dev/null"
    run_apt "$@" $entry_options -o APT::Get::List-Cleanup=0 -o pkgCacheFile::Generate=0 update && continue
    indexes=$(print_indexes $entry_options 2>/dev/null) && ! echo "$indexes" | has_security_index || return 1
    echo "$indexes" >>"$APT_DIR/unfetched"
    entry_name=${entry##*/}
    [ -z "$indexes" ] || echo "failed-source ${entry_name#*-} $(echo "$indexes" | head -n 1)"
  done
}
