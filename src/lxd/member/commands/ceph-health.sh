# Reports the health of Ceph. It answers in the probe's output format and changes nothing.
. probe/frame.sh
. probe/services.sh

define_ceph_health() {
  describe none read
  required nonce is_nonce; nonce=$value
}

run_ceph_health() {
  create_parts_dir
  record_probe_start
  collect_ceph_health
  print_frame
}
