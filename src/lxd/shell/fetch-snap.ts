/**
 * Shell functions that fetch a snap revision and its assertions onto a member. A revision that snapd still has on disk
 * is taken from there. Otherwise `snap download` fetches it from the snap store, bypassing snapd and its settings.
 * snapd's own download API is used instead if snapd has a proxy configured (as with an Enterprise Store), or if `snap
 * download` fails, because snapd may have a proxy in its environment. Both methods resume an interrupted download.
 */

/** The number of attempts for each download method: `snap download` and snapd's download API. */
const MAX_DOWNLOAD_ATTEMPTS = 3;

/**
 * `download COMMAND…` runs the command until it exits or a `cancel` file appears in the staging directory. It stores
 * the exit code in `$code`.
 */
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
 * `by_snapd` downloads through snapd, whose response body is the snap file (snapd, daemon/api_download.go). Resuming
 * requires the download token from the first response's headers and a `Range` header, because curl's `-C` would resume
 * the upload of the request body instead. The `snap-revision` assertion is then requested by the file's hash, converted
 * from hex to base64url. The other assertions that snapd requires came with the installed snap.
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

/** `fetch` places the snap file of revision `$wanted` at `$file`. */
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
    if [ "$tries" -ge ${String(MAX_DOWNLOAD_ATTEMPTS)} ]; then
      [ "$how" = by_snap ] && [ -e "$R/run/snapd.socket" ] && command -v curl >/dev/null || failed reason=download code=$code
      how=by_snapd tries=0
      rm -f "$file.partial"
    fi
    sleep 2
  done
  [ -s "$file" ] && [ -s "$folder/lxd_$wanted.assert" ] || failed reason=download code=0
}
`;
