# The certificate that the running daemon uses. LXD reads the files only when it starts or is updated through its API.
. lib/daemon.sh
. lib/maintenance.sh

# Sets $loaded_fingerprint. Fails unless LXD is online.
read_loaded_fingerprint() {
  is_ready && call_lxd_api 10 GET /1.0 || return 1
  loaded_fingerprint=$(printf '%s' "$lxd_response" | grep -oE '"certificate_fingerprint": ?"[0-9a-f]{64}"' |
    tail -n 1 | cut -d '"' -f 4)
  [ -n "$loaded_fingerprint" ]
}
