# Fetches a snap revision and its assertions. A revision that snapd still has on disk is taken from there. Otherwise
# `snap download` fetches it from the snap store, bypassing snapd and its settings. snapd's own download API is used
# instead if snapd has a proxy configured (as with an Enterprise Store), or if `snap download` fails, because snapd may
# have a proxy in its environment. Both methods resume an interrupted download.
#
# The caller sets $target_revision, and the destinations $staged_snap and $staged_assertions.
. lib/download.sh
. lib/snapd.sh
. lib/upgrade-paths.sh

# The number of attempts for each of the two download methods.
MAX_DOWNLOAD_ATTEMPTS=3
DOWNLOAD_OUTPUT_FILE="$STAGING_DIR/.said"
DOWNLOAD_HEADERS_FILE="$STAGING_DIR/.heads"
DOWNLOAD_TOKEN_FILE="$STAGING_DIR/.token"

download_from_store() {
  snap download lxd --revision="$target_revision" --target-directory="$STAGING_DIR" >"$DOWNLOAD_OUTPUT_FILE" 2>&1 &
  await_download $!
  snap_output=$(cat "$DOWNLOAD_OUTPUT_FILE")
  rm -f "$DOWNLOAD_OUTPUT_FILE"
  [ "$download_exit_code" != 0 ] || return 0
  case $snap_output in
    *'no snap revision'* | *'not available'* | *'not found'* | *'cannot find'*)
      refused reason=no-revision "revision=$target_revision"
      ;;
    *'no space left'*) refused reason=disk-low place=lockstep ;;
  esac
  return 1
}

# Sets $http_status and $snap_sha3 from the headers of snapd's response, and saves the download token.
read_download_headers() {
  snap_sha3='' http_status=''
  while IFS=' ' read -r key value _; do
    value=${value%"$(printf '\r')"}
    case $key in
      HTTP/*) http_status=$value ;;
      [Ss]nap-[Ss]ha3-384:) snap_sha3=$value ;;
      [Ss]nap-[Dd]ownload-[Tt]oken:) printf '%s\n' "$value" >"$DOWNLOAD_TOKEN_FILE" ;;
    esac
  done <"$DOWNLOAD_HEADERS_FILE"
}

# print_base64url HEX: converts an even number of hexadecimal digits.
print_base64url() {
  hex_digits=$1 octal_escapes=
  while [ -n "$hex_digits" ]; do
    hex_remainder=${hex_digits#??}
    octal_escapes="$octal_escapes\\$(printf %03o "0x${hex_digits%"$hex_remainder"}")"
    hex_digits=$hex_remainder
  done
  # shellcheck disable=SC2059 # The format consists of octal escapes only.
  printf "$octal_escapes" | base64 | tr -d '=\n' | tr '+/' '-_'
}

# The body of snapd's response is the snap file (snapd, daemon/api_download.go). Resuming requires the download token
# from the first response's headers and a Range header, because curl's -C would resume the upload of the request body
# instead. The snap-revision assertion is then requested by the file's hash. The other assertions that snapd requires
# came with the installed snap.
download_through_snapd() {
  partial_snap="$staged_snap.part" resume_field='' resume_range=''
  if [ -s "$partial_snap" ] && [ -s "$DOWNLOAD_TOKEN_FILE" ]; then
    resume_field=",\"resume-token\":\"$(first_line "$DOWNLOAD_TOKEN_FILE")\""
    resume_range=" bytes=$(stat -c %s "$partial_snap")-"
  else
    rm -f "$partial_snap" "$DOWNLOAD_TOKEN_FILE"
  fi
  : >"$DOWNLOAD_HEADERS_FILE"
  curl -q -sS -f --unix-socket "$SNAPD_API_SOCKET" -H 'Content-Type: application/json' -H "Range:$resume_range" \
    -D "$DOWNLOAD_HEADERS_FILE" -d "{\"snap-name\":\"lxd\",\"revision\":\"$target_revision\"$resume_field}" \
    http://localhost/v2/download >>"$partial_snap" &
  await_download $!
  read_download_headers
  [ "$http_status" != 404 ] || refused reason=no-revision "revision=$target_revision"
  # If snapd answered without resuming, what was appended does not continue the file.
  if [ -n "$resume_range" ] && [ -n "$http_status" ] && [ "$http_status" != 206 ]; then
    rm -f "$partial_snap" "$DOWNLOAD_TOKEN_FILE"
    return 1
  fi
  [ "$download_exit_code" = 0 ] && [ "${#snap_sha3}" = 96 ] || return 1
  case $snap_sha3 in *[!0-9a-f]*) return 1 ;; esac
  assertion_key=$(print_base64url "$snap_sha3")
  timeout -k 1 60 snap known --remote snap-revision "snap-sha3-384=$assertion_key" >"$staged_assertions"
  [ -s "$staged_assertions" ] &&
    mv -f "$partial_snap" "$staged_snap" &&
    rm -f "$DOWNLOAD_HEADERS_FILE" "$DOWNLOAD_TOKEN_FILE"
}

# Sets $download_method to `store` or `snapd`. A proxy setting that cannot be read is never bypassed.
choose_download_method() {
  download_method=store
  if ! proxy_settings=$(timeout -k 1 15 snap get system proxy 2>&1); then
    case $proxy_settings in *'configuration option'*) proxy_settings= ;; *) failed reason=snapd ;; esac
  fi
  [ -n "$proxy_settings" ] || return 0
  download_method=snapd
  command -v curl >/dev/null || refused reason=no-curl
}

attempt_download() {
  if [ "$download_method" = store ]; then download_from_store; else download_through_snapd; fi
}

fetch_snap() {
  retained_snap="$SNAPD_SNAPS_DIR/lxd_$target_revision.snap"
  # snapd already has the assertions of a revision that it keeps.
  if [ -s "$staged_snap" ] && { [ -s "$staged_assertions" ] || [ -e "$retained_snap" ]; }; then return; fi
  if [ -s "$retained_snap" ]; then
    ln -f "$retained_snap" "$staged_snap" 2>/dev/null || cp "$retained_snap" "$staged_snap" || failed reason=copy
    return
  fi
  choose_download_method
  download_attempts=0
  while ! attempt_download; do
    download_attempts=$((download_attempts + 1))
    if [ "$download_attempts" -ge "$MAX_DOWNLOAD_ATTEMPTS" ]; then
      [ "$download_method" = store ] && [ -e "$SNAPD_API_SOCKET" ] && command -v curl >/dev/null ||
        failed reason=download "code=$download_exit_code"
      download_method=snapd download_attempts=0
      rm -f "$staged_snap.partial"
    fi
    sleep 2
  done
  [ -s "$staged_snap" ] && [ -s "$staged_assertions" ] || failed reason=download code=0
}
