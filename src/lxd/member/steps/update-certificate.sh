# Gives the run's pair to LXD's API, which installs and loads it on every member without a restart. LXD updates this
# member last, so its certificate shows whether the whole update succeeded. After an error, LXD tries to put the old
# pair back on the other members.
#
#   previous=SHA256|none   the certificate that the member had when the run was planned
. lib/certificate.sh
. lib/loaded-certificate.sh

CERTIFICATE_UPDATE_WAIT_S=120

define_update_certificate() {
  describe disaster change
  required run is_run_id; run_id=$value
  required previous is_previous_fingerprint; previous_fingerprint=$value
  select_certificate_files
}

run_update_certificate() {
  lock_pair_dir
  require_prepared_pair
  read_loaded_fingerprint || refused reason=not-serving
  [ "$loaded_fingerprint" != "$new_fingerprint" ] || already "fingerprint=$new_fingerprint"
  require_certificate "$previous_fingerprint"
  send_certificate_update && finish_done "fingerprint=$new_fingerprint"
  # The response can be lost although the update succeeded.
  update_error=$lxd_error
  read_loaded_fingerprint && [ "$loaded_fingerprint" = "$new_fingerprint" ] &&
    finish_done "fingerprint=$new_fingerprint"
  failed reason=certificate-update "$(print_error_values "$update_error")"
}

check_update_certificate() {
  require_no_certificate_step
  read_new_fingerprint || not_done
  read_loaded_fingerprint || cannot_tell reason=not-serving
  [ "$loaded_fingerprint" = "$new_fingerprint" ] && finish_done
  not_done
}

# Sets $lxd_error if it fails. `lxc query` would need the key as an argument, so the fallback is another command.
send_certificate_update() {
  if ! command -v curl >/dev/null; then
    lxd_error=$(timeout -k 1 "$CERTIFICATE_UPDATE_WAIT_S" "$CLIENT" cluster update-certificate local: \
      "$pair_dir/cluster.crt" "$pair_dir/cluster.key" 2>&1)
    return
  fi
  printf '{"cluster_certificate":"%s","cluster_certificate_key":"%s"}' \
    "$(print_json_lines "$pair_dir/cluster.crt")" "$(print_json_lines "$pair_dir/cluster.key")" \
    >"$pair_dir/request.json" || failed reason=write
  call_lxd_api "$CERTIFICATE_UPDATE_WAIT_S" PUT /1.0/cluster/certificate "@$pair_dir/request.json"
}

# print_json_lines FILE: prints the file with each line break escaped.
print_json_lines() {
  while IFS= read -r pem_line; do printf '%s\\n' "$pem_line"; done <"$1"
}
