/**
 * How a revision of the snap comes onto a member as a file, with its assertions. One that snapd still keeps is taken from there. Else the
 * store is asked: by `snap download`, which goes past snapd and its settings, or by snapd itself where one of its proxies is set, as with an
 * Enterprise Store, and where `snap download` fails: snapd may have a proxy in its own environment. Both go on where they were cut off.
 */

/** A download that fails by the network is asked for again this often. */
const DOWNLOADS = 3;

/** `download COMMAND…` runs it until it ends, or until the file `cancel` appears. Leaves its exit `code`. */
const DOWNLOAD = `download() {
  "$@" &
  child=$!
  while kill -0 "$child" 2>/dev/null; do
    [ ! -e "$folder/cancel" ] || { kill "$child"; wait "$child"; refused reason=cancelled; }
    sleep 0.2
  done
  wait "$child"
  code=$?
}
`;

const BY_SNAP = `snap_download() { exec snap download lxd --revision="$wanted" --target-directory="$folder" >"$folder/.said" 2>&1; }
by_snap() {
  download snap_download
  said=$(cat "$folder/.said")
  rm -f "$folder/.said"
  [ "$code" != 0 ] || return 0
  case $said in
    *'no snap revision'*|*'not available'*|*'not found'*|*'cannot find'*) refused reason=no-revision revision=$wanted ;;
    *'no space left'*) refused reason=disk-low place=lockstep ;;
  esac
  return 1
}
`;

/**
 * snapd's answer is the file itself (snapd, daemon/api_download.go). To go on after a break it wants the token that came with the first
 * headers, and a `Range` header: curl's own `-C` would resume the upload of the request body. The assertion is asked for by the file's hash: the hex digits of the headers as base64url. The others came with the installed snap.
 */
const BY_SNAPD = `snapd_download() {
  exec curl -q -sS -f --unix-socket "$R/run/snapd.socket" -H 'Content-Type: application/json' -H "Range:$range" -D "$heads" \\
    -d "{\\"snap-name\\":\\"lxd\\",\\"revision\\":\\"$wanted\\"$token}" http://localhost/v2/download >>"$part"
}
by_snapd() {
  part="$file.part" heads="$folder/.heads" token= range=
  if [ -s "$part" ] && [ -s "$folder/.token" ]; then
    token=",\\"resume-token\\":\\"$(first_line "$folder/.token")\\"" range=" bytes=$(stat -c %s "$part")-"
  else
    rm -f "$part" "$folder/.token"
  fi
  : >"$heads"
  download snapd_download
  hash= status=
  while IFS=' ' read -r name value _; do
    value=\${value%"$(printf '\\r')"}
    case $name in
      HTTP/*) status=$value ;;
      [Ss]nap-[Ss]ha3-384:) hash=$value ;;
      [Ss]nap-[Dd]ownload-[Tt]oken:) printf '%s\\n' "$value" >"$folder/.token" ;;
    esac
  done <"$heads"
  case $status in 404) refused reason=no-revision revision=$wanted ;; esac
  case \${range:+resumed}:$status in resumed:|resumed:206|:*) ;; *) rm -f "$part" "$folder/.token"; return 1 ;; esac
  [ "$code" = 0 ] || return 1
  [ "\${#hash}" = 96 ] || return 1
  case $hash in *[!0-9a-f]*) return 1 ;; esac
  bytes=
  while [ -n "$hash" ]; do rest=\${hash#??} bytes="$bytes\\\\$(printf %03o "0x\${hash%"$rest"}")" hash=$rest; done
  key=$(printf "$bytes" | base64 | tr -d '=\\n' | tr '+/' '-_')
  timeout -k 1 60 snap known --remote snap-revision "snap-sha3-384=$key" >"$folder/lxd_$wanted.assert"
  [ -s "$folder/lxd_$wanted.assert" ] && mv -f "$part" "$file" && rm -f "$heads" "$folder/.token"
}
`;

/** `fetch` leaves the `file`. */
export const FETCH_SNAP = `${DOWNLOAD}${BY_SNAP}${BY_SNAPD}fetch() {
  [ -s "$file" ] && { [ -s "$folder/lxd_$wanted.assert" ] || [ -e "$snaps/lxd_$wanted.snap" ]; } && return
  if [ -s "$snaps/lxd_$wanted.snap" ]; then
    ln -f "$snaps/lxd_$wanted.snap" "$file" 2>/dev/null || cp "$snaps/lxd_$wanted.snap" "$file" || failed reason=copy
    return
  fi
  how=by_snap tries=0
  proxy=$(timeout -k 1 15 snap get system proxy 2>&1) || case $proxy in *'configuration option'*) proxy= ;; *) failed reason=snapd ;; esac
  if [ -n "$proxy" ]; then
    how=by_snapd
    command -v curl >/dev/null || refused reason=no-curl
  fi
  while ! $how; do
    tries=$((tries + 1))
    if [ "$tries" -ge ${String(DOWNLOADS)} ]; then
      [ "$how" = by_snap ] && [ -e "$R/run/snapd.socket" ] && command -v curl >/dev/null || failed reason=download code=$code
      how=by_snapd tries=0
      rm -f "$file.partial"
    fi
    sleep 2
  done
  [ -s "$file" ] && [ -s "$folder/lxd_$wanted.assert" ] || failed reason=download code=0
}
`;
