# The cluster certificate and its key, and the pair that a run installs in their place.
#
# The run's pair travels as one PEM file, the transfer file `certificate`. Its working files are in a directory that is
# removed with it. The key passes only through files, pipes and shell builtins, never through a program's arguments.
. lib/transfer.sh

CLUSTER_CERTIFICATE="$DATA_DIR/cluster.crt"
CLUSTER_KEY="$DATA_DIR/cluster.key"

# The fingerprint of a member's certificate, or `none` if it has no readable one.
is_previous_fingerprint() { [ "$value" = none ] || is_sha256; }

# Sets the paths of the run $run_id: $transfer_file, $pair_dir with the unpacked pair, and $previous_pair_dir.
select_certificate_files() {
  select_transfer certificate
  pair_dir="$transfer_file.d"
  previous_pair_dir="$LOCKSTEP_DIR/$run_id/previous-certificate"
}

# Creates $pair_dir and locks it as descriptor 8, so that a repeated step waits for the attempt before it.
lock_pair_dir() {
  [ ! -L "$LOCKSTEP_DIR/$run_id" ] || foreign reason=link
  mkdir -p "$pair_dir" || failed reason=folder
  exec 8<"$pair_dir"
  flock -w 15 8 || failed reason=certificate-busy
}

# Ends a postcondition check while an attempt of the step is still running.
require_no_certificate_step() {
  [ -d "$pair_dir" ] || return 0
  exec 8<"$pair_dir"
  flock -n 8 || cannot_tell reason=certificate-busy
}

# print_pem_blocks LABEL FILE: prints the blocks whose label ends with LABEL, without any other text. What it prints
# needs no escaping in JSON, apart from the line breaks.
print_pem_blocks() {
  is_in_block=no
  while IFS= read -r pem_line || [ -n "$pem_line" ]; do
    # A file that was saved on Windows has a carriage return at the end of each line.
    pem_line=${pem_line%[[:cntrl:]]}
    case $is_in_block:$pem_line in
      *:*[!A-Za-z0-9+/=' '-]*) continue ;;
      "no:-----BEGIN "*"$1-----") is_in_block=yes ;;
      'yes:-----END '*) is_in_block=no ;;
      no:*) continue ;;
    esac
    printf '%s\n' "$pem_line"
  done <"$2"
}

# print_fingerprint FILE: prints the SHA-256 of the file's first certificate as LXD does, or `none`.
print_fingerprint() {
  certificate_base64=
  [ ! -f "$1" ] || certificate_base64=$(print_pem_blocks CERTIFICATE "$1" | tr -d '\n')
  certificate_base64=${certificate_base64#-----BEGIN CERTIFICATE-----}
  certificate_base64=${certificate_base64%%-----*}
  [ -n "$certificate_base64" ] || { echo none; return 0; }
  printf '%s' "$certificate_base64" | base64 -d 2>/dev/null | sha256sum | cut -c 1-64
}

# Sets $new_fingerprint to that of the run's pair. Fails unless the member has a complete copy of it.
read_new_fingerprint() {
  is_transfer_intact && new_fingerprint=$(print_fingerprint "$transfer_file") && [ "$new_fingerprint" != none ]
}

# unpack_pair FILE: writes the two halves to $pair_dir, and ends the step unless LXD can use them on this member. LXD
# itself checks only that they match, and would accept a certificate with which the members cannot connect.
unpack_pair() {
  command -v openssl >/dev/null || refused reason=no-openssl
  print_pem_blocks CERTIFICATE "$1" >"$pair_dir/cluster.crt" &&
    print_pem_blocks 'PRIVATE KEY' "$1" >"$pair_dir/cluster.key" || failed reason=write
  public_key=$(openssl x509 -in "$pair_dir/cluster.crt" -noout -pubkey 2>/dev/null) ||
    refused reason=certificate-invalid
  [ "$(openssl pkey -in "$pair_dir/cluster.key" -passin pass: -pubout 2>/dev/null)" = "$public_key" ] ||
    refused reason=certificate-key
  # Members verify each other against the first DNS name.
  openssl x509 -in "$pair_dir/cluster.crt" -noout -ext subjectAltName 2>/dev/null | grep -q DNS: ||
    refused reason=certificate-name
  # Like LXD, this trusts the certificate itself, whoever issued it.
  openssl x509 -in "$pair_dir/cluster.crt" -out "$pair_dir/trusted.crt" || failed reason=write
  verify_output=$(openssl verify -no-CApath -CAfile "$pair_dir/trusted.crt" -partial_chain -purpose sslserver \
    -attime "$(date +%s)" "$pair_dir/trusted.crt" 2>&1) && return 0
  case $verify_output in *'has expired'* | *'not yet valid'*) refused reason=certificate-dates ;; esac
  refused reason=certificate-usage
}

# require_certificate FINGERPRINT...: ends the step unless the member's certificate is one of these.
require_certificate() {
  value=$(print_fingerprint "$CLUSTER_CERTIFICATE")
  is_one_of "$@" || refused reason=certificate-changed
}

# Tests that LXD's files are the run's pair, whose halves must be in $pair_dir.
is_pair_installed() {
  for pair_file in cluster.crt cluster.key; do
    [ -s "$pair_dir/$pair_file" ] && [ -f "$DATA_DIR/$pair_file" ] &&
      [ "$(sha256sum <"$pair_dir/$pair_file")" = "$(sha256sum <"$DATA_DIR/$pair_file")" ] || return 1
  done
}

# Ends the step unless the member has kept its previous pair and has a usable new one. Sets $new_fingerprint.
require_prepared_pair() {
  [ -d "$previous_pair_dir" ] && read_new_fingerprint || refused reason=certificate-not-prepared
  unpack_pair "$transfer_file"
}
