/**
 * How a revision of the snap comes onto a member as a file, with its assertions. One that snapd still keeps is taken from there. Else the
 * store is asked: by `snap download`, which goes past snapd and its settings, or by snapd itself where one of its proxies is set, as with an
 * Enterprise Store. Both go on where they were cut off.
 */

/** A download that fails by the network is asked for again this often. */
const DOWNLOADS = 3;

const BY_SNAP = `by_snap() {
  said=$(snap download lxd --revision="$wanted" --target-directory="$folder" 2>&1)
  code=$?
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
 * headers. The assertion is asked for by the file's hash: the hex digits of the headers as base64url. The others came with the installed snap.
 */
const BY_SNAPD = `by_snapd() {
  part="$file.part" heads="$folder/.heads" token= from=
  if [ -s "$part" ] && [ -s "$folder/.token" ]; then
    token=",\\"resume-token\\":\\"$(first_line "$folder/.token")\\"" from="-C -"
  else
    rm -f "$part" "$folder/.token"
  fi
  curl -q -sS -f $from --unix-socket "$R/run/snapd.socket" -H 'Content-Type: application/json' -D "$heads" -o "$part" \\
    -d "{\\"snap-name\\":\\"lxd\\",\\"revision\\":\\"$wanted\\"$token}" http://localhost/v2/download
  code=$? hash= status=
  while IFS=' ' read -r name value _; do
    value=\${value%"$(printf '\\r')"}
    case $name in
      HTTP/*) status=$value ;;
      [Ss]nap-[Ss]ha3-384:) hash=$value ;;
      [Ss]nap-[Dd]ownload-[Tt]oken:) printf '%s\\n' "$value" >"$folder/.token" ;;
    esac
  done <"$heads"
  case $status in 404) refused reason=no-revision revision=$wanted ;; esac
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
export const FETCH_SNAP = `${BY_SNAP}${BY_SNAPD}fetch() {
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
    [ "$tries" -lt ${String(DOWNLOADS)} ] || failed reason=download code=$code
    sleep 2
  done
  [ -s "$file" ] && [ -s "$folder/lxd_$wanted.assert" ] || failed reason=download code=0
}
`;
