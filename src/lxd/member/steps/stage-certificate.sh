# Checks the pair that the run will install, and publishes it for the other members (lib/transfer.sh).
#
#   origin=generated     create a self-signed pair like LXD's own
#   origin=supplied      take the pair that an administrator has put into Lockstep's directory
#   origin=current       take the pair that LXD has on this member
#   fingerprint=SHA256   the approved certificate, unless it is generated
. lib/certificate.sh
. lib/maintenance.sh

CERTIFICATE_DAYS=3650
# A certificate that became valid just now would be rejected by a member or client whose clock is behind.
CERTIFICATE_BACKDATE_S=3600

define_stage_certificate() {
  describe disaster change
  required run is_run_id; run_id=$value
  required origin is_one_of generated supplied current; pair_origin=$value
  optional fingerprint is_sha256; approved_fingerprint=$value
  select_certificate_files
}

run_stage_certificate() {
  lock_pair_dir
  # Another member may already have a copy, so a second attempt must not create another pair.
  read_new_fingerprint && already "fingerprint=$new_fingerprint"
  case $pair_origin in
    generated) generate_pair; set -- "$pair_dir/generated.crt" "$pair_dir/generated.key" ;;
    supplied) set -- "$LOCKSTEP_DIR/new-cluster.crt" "$LOCKSTEP_DIR/new-cluster.key" ;;
    *) set -- "$CLUSTER_CERTIFICATE" "$CLUSTER_KEY" ;;
  esac
  [ -f "$1" ] && [ -f "$2" ] || refused reason=no-transfer-file
  { print_pem_blocks CERTIFICATE "$1" && print_pem_blocks 'PRIVATE KEY' "$2"; } >"$transfer_file.draft" ||
    failed reason=write
  new_fingerprint=$(print_fingerprint "$transfer_file.draft")
  [ "$pair_origin" = generated ] || [ "$new_fingerprint" = "$approved_fingerprint" ] ||
    refused reason=certificate-changed
  unpack_pair "$transfer_file.draft"
  publish_transfer "$transfer_file.draft" "$(sha256sum <"$transfer_file.draft" | cut -c 1-64)" || failed reason=write
  finish_done "fingerprint=$new_fingerprint"
}

check_stage_certificate() {
  require_no_certificate_step
  read_new_fingerprint && finish_done "fingerprint=$new_fingerprint"
  not_done
}

# Before OpenSSL 3.4, only `openssl ca` can set the start date. The configuration replaces the host's own.
generate_pair() {
  command -v openssl >/dev/null || refused reason=no-openssl
  host_name=$(uname -n | tr -cd 'A-Za-z0-9.-' | cut -c 1-59)
  host_name=${host_name:-lxd}
  start_date=$(date -u -d "@$(($(date +%s) - CERTIFICATE_BACKDATE_S))" +%Y%m%d%H%M%SZ) || failed reason=clock
  cd "$pair_dir" && : >index && print_openssl_config >openssl.cnf || failed reason=write
  openssl_output=$(
    exec 2>&1
    openssl req -config openssl.cnf -new -newkey ec -pkeyopt ec_paramgen_curve:secp384r1 -nodes \
      -keyout generated.key -out request.csr &&
      openssl ca -config openssl.cnf -batch -notext -selfsign -startdate "$start_date" \
        -days "$CERTIFICATE_DAYS" -keyfile generated.key -in request.csr -out generated.crt
  ) || failed reason=openssl "$(print_error_values "$openssl_output")"
}

print_openssl_config() {
  printf '%s\n' '[req]' 'prompt=no' 'distinguished_name=subject' '[subject]' 'O=LXD' "CN=root@$host_name" \
    '[ca]' 'default_ca=issuer' \
    '[issuer]' 'database=index' 'rand_serial=yes' 'new_certs_dir=.' 'default_md=sha384' 'policy=names' 'x509_extensions=server' \
    '[names]' 'organizationName=supplied' 'commonName=supplied' \
    '[server]' 'basicConstraints=critical,CA:FALSE' 'keyUsage=critical,digitalSignature,keyEncipherment' \
    'extendedKeyUsage=serverAuth' "subjectAltName=DNS:$host_name,IP:127.0.0.1,IP:::1"
}
