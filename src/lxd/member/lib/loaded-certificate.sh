# The certificate that the running daemon uses. LXD reads the files only when it starts or is updated through its API.
. lib/daemon.sh
. lib/maintenance.sh

# Sets $loaded_fingerprint. Fails unless LXD is online.
read_loaded_fingerprint() {
  is_ready && call_lxd_api 10 GET /1.0 || return 1
  loaded_fingerprint=$(select_json_in "$lxd_response" metadata/environment/certificate_fingerprint |
    grep -xE '[0-9a-f]{64}')
  [ -n "$loaded_fingerprint" ]
}
