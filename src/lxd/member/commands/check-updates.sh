# Lists the snaps for which the snap store has an update. This is separate from the probe because snapd contacts the
# snap store over the network, which may be slow or fail, and the probe must not wait for that.
. probe/store.sh

define_check_updates() {
  describe none read
  required nonce is_nonce; nonce=$value
}

run_check_updates() {
  print_store_frame offer snap refresh --list
}
