# Lists the revision in each of LXD's channels in the snap store.
. probe/store.sh

define_list_channels() {
  describe none read
  required nonce is_nonce; nonce=$value
}

run_list_channels() {
  print_store_frame channels snap info lxd
}
