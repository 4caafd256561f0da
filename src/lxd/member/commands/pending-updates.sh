# Reports the updates that the host's own package lists offer, and the services that run replaced files. It answers in the
# probe's output format and changes nothing. This is separate from the probe because apt needs seconds of CPU time.
#
#   services-only=yes  leave out the updates
#
# The part `apt` has the records of lib/pending-updates.sh.
. lib/outdated-services.sh
. lib/pending-updates.sh
. probe/frame.sh

# The free space that apt's temporary cache requires, of which it takes less than a tenth: 1 GiB.
APT_CACHE_FREE_BYTES=1073741824

define_pending_updates() {
  describe none read
  required nonce is_nonce; nonce=$value
  optional services-only is_one_of yes; is_services_only=$value
}

run_pending_updates() {
  create_parts_dir
  record_probe_start
  capture_unlimited outdated print_outdated_services
  if [ -z "$is_services_only" ]; then
    # Only an empty part is replaced by its errors.
    capture_unlimited apt print_host_updates
    [ "$(first_line "$parts_dir/apt.rc")" = 0 ] || : >"$parts_dir/apt"
  fi
  print_frame
}

# Without a cache, each call of apt parses all lists again. The host's own cache must not be written.
print_cache_option() {
  stat -f -c '%a %S' "$parts_dir" | awk -v needed="$APT_CACHE_FREE_BYTES" '{ exit !($1 * $2 >= needed) }' || return 0
  echo "-o Dir::Cache::pkgcache=$parts_dir/pkgcache.bin"
}

print_host_updates() {
  query_dir=$parts_dir query_options="$READ_ONLY_APT_OPTIONS $(print_cache_option)"
  : >"$query_dir/unfetched"
  print_security_lists && print_update_records
}
