# Lists the installed packages. It answers in the probe's output format and changes nothing. The part `packages` has a line
# `NAME VERSION` for each. As in apt's output, only a package of a foreign architecture has that in its name.
. lib/pending-updates.sh
. probe/frame.sh

define_installed_packages() {
  describe none read
  required nonce is_nonce; nonce=$value
}

run_installed_packages() {
  create_parts_dir
  record_probe_start
  capture_unlimited packages print_installed_packages
  print_frame
}

print_installed_packages() {
  print_package_rows >"$parts_dir/dpkg" && cut -d ' ' -f 1,4 "$parts_dir/dpkg"
}
