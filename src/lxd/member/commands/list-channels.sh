# Lists the revision in each of LXD's channels in the snap store, or the versions in apt's package lists.
. probe/store.sh

define_list_channels() {
  describe none read
  required nonce is_nonce; nonce=$value
}

run_list_channels() {
  is_snap || find_package
  if is_snap; then
    print_store_frame channels snap info lxd
  else
    # Without these options, apt-cache rewrites the host's cache files.
    print_store_frame channels apt-cache -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache= policy "$PACKAGE"
  fi
}
