/**
 * Sets `cluster.healing_threshold` to 0 and back on an online cluster, through LXD's API. SQL alone would not work,
 * because each daemon uses an in-memory copy that only the API updates. LXD reverts the change if it cannot notify a
 * member, so the script checks the response and then both the database row and the local daemon's copy. A release
 * without the `cluster_healing` API extension has no in-memory copy, so only the row matters there.
 */
import { formatBoundedInt, type ScriptBody, type LibraryPart } from './build.ts';

const KEY = 'cluster.healing_threshold';
const USES: readonly LibraryPart[] = ['state', 'ready', 'sql'];
const MAX_THRESHOLD_S = 999_999_999;

export function formatThreshold(seconds: number): string {
  return formatBoundedInt(seconds, 1, MAX_THRESHOLD_S);
}

/**
 * Defines `survey`, which compares `cluster.healing_threshold` with the given values. It sets `$row` (the database
 * value) and `$copy` (the daemon's in-memory value, from `/1.0`) to `from`, `to` or `other`. A missing value counts as
 * 0.
 */
function buildSurvey(from: string, to: string): string {
  return `from=${from} to=${to} setting=${KEY}
name_of() { case $1 in "$from") echo from ;; "$to") echo to ;; *) echo other ;; esac; }
survey() {
  count_in config "key='$setting' AND value='$from'" || return 1
  is_from=$number
  count_in config "key='$setting' AND value='$to'" || return 1
  is_to=$number
  count_in config "key='$setting'" || return 1
  row=other
  [ "$number" = 0 ] && row=$(name_of 0)
  [ "$is_from" = 1 ] && row=from
  [ "$is_to" = 1 ] && row=to
  said=$(ask_server) || return 1
  case $said in *'"config"'*) ;; *) return 1 ;; esac
  held=0
  case $said in *"\\"$setting\\""*)
    held=\${said#*"\\"$setting\\""}
    held=\${held#*\\"}
    held=\${held%%\\"*} ;;
  esac
  copy=$(name_of "$held")
  case $said in *'"cluster_healing"'*) known=yes ;; *) known=no copy=$row ;; esac
}
ask_server() {
  if command -v curl >/dev/null; then
    timeout -k 1 8 curl -q -sS -m 7 --unix-socket "$U" http://lxd/1.0 </dev/null
  else
    timeout -k 1 8 lxc query local:/1.0 </dev/null
  fi
}
`;
}

/**
 * `change` sets the healing threshold with a PATCH request and stores LXD's response in `$said`. It fails if there is
 * no response.
 */
const CHANGE = `change() {
  wanted="{\\"config\\":{\\"$setting\\":\\"$to\\"}}"
  if command -v curl >/dev/null; then
    said=$(timeout -k 1 18 curl -q -sS -m 17 --unix-socket "$U" -X PATCH -d "$wanted" http://lxd/1.0 </dev/null)
  else
    said=$(timeout -k 1 18 lxc query -X PATCH -d "$wanted" local:/1.0 </dev/null 2>&1) && said='"status_code":200'
  fi
  printf '%s\\n' "$said"
  [ -n "$said" ]
}
`;

export function buildSetHealingScript(from: string, to: string): ScriptBody {
  return {
    uses: USES,
    body: `${buildSurvey(from, to)}${CHANGE}is_ready || refused reason=not-serving
for try in 1 2 3; do
  survey || failed reason=read
  if [ "$row" = to ] && [ "$copy" = to ]; then
    if [ "$try" = 1 ]; then already; else finish_done; fi
  fi
  [ "$row" = other ] && refused reason=changed
  [ "$try" = 3 ] && break
  if [ "$known" = no ]; then
    ask_sql "INSERT OR REPLACE INTO config (key, value) VALUES ('$setting', '$to')" || finish 1 unknown reason=no-answer
    echo
  else
    change || finish 1 unknown reason=no-answer
    case $said in *'"status_code":200'*) ;; *) sleep 2 ;; esac
  fi
done
failed reason=not-taken row=$row copy=$copy
`,
  };
}

export function buildHealingCheck(from: string, to: string): ScriptBody {
  return {
    uses: USES,
    body: `${buildSurvey(from, to)}is_ready || finish 0 unknown reason=not-serving
survey || finish 0 unknown reason=read
[ "$row" = to ] && [ "$copy" = to ] && finish_done
[ "$row" = from ] && finish 0 not-done copy=$copy
finish 0 unknown row=$row copy=$copy
`,
  };
}
