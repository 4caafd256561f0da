# Waits until LXD on this member is online with the run's certificate, and reports its fingerprint and expiry.
. lib/certificate.sh
. lib/loaded-certificate.sh

define_await_certificate() {
  describe any read
  required run is_run_id; run_id=$value
  select_certificate_files
}

run_await_certificate() {
  read_new_fingerprint || failed reason=certificate-not-prepared
  [ "$(print_fingerprint "$CLUSTER_CERTIFICATE")" = "$new_fingerprint" ] || failed reason=certificate-differs
  deadline=$(($(date +%s) + POLL_WAIT_SECONDS))
  until read_loaded_fingerprint; do
    [ "$(date +%s)" -lt "$deadline" ] || still_pending reason=not-serving
    sleep 0.5
  done
  [ "$loaded_fingerprint" = "$new_fingerprint" ] || failed reason=certificate-not-loaded
  expiry=$(openssl x509 -in "$CLUSTER_CERTIFICATE" -noout -enddate 2>/dev/null | tr ' ' '~')
  finish_done "fingerprint=$new_fingerprint" "expires=${expiry#notAfter=}"
}

check_await_certificate() { run_await_certificate; }
