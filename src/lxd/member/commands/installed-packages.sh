# Lists the installed packages. It answers in the probe's output format and changes nothing. The part `packages` has a line
# `NAME VERSION` for each. As in apt's output, only a package of a foreign architecture has that in its name.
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

# shellcheck disable=SC2016 # dpkg-query expands its own format.
print_installed_packages() {
  dpkg-query -W -f '${Package} ${Architecture} ${Version} ${db:Status-Status}\n' >"$parts_dir/dpkg" || return 1
  awk -v native="$(dpkg --print-architecture)" '$4 != "not-installed" && $4 != "config-files" {
    print ($2 == native || $2 == "all" ? $1 : $1 ":" $2), $3 }' "$parts_dir/dpkg"
}
