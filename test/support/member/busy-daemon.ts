/** A fake daemon for stories in which users work during an evacuation or a restore. */
import type { StepParams } from '../../../src/domain/plan/step-kinds.ts';
import { buildCheckCall, buildStepCall } from '../../../src/lxd/compile.ts';
import { type PackagingSuite, RUN } from './step-members.ts';

export const EVACUATE: StepParams = { kind: 'evacuate', run: RUN, waitS: 60 };
export const RESTORE: StepParams = { kind: 'restore', run: RUN, waitS: 60 };

export const COPY = 'lxd-move-of-0f0e0d0c-0000-4000-8000-000000000001';

interface Dialect {
  /** The status in an operation's first event. */
  readonly firstStatus: string;
  /** How an operation names its instance, as a format for `printf`. */
  readonly subject: string;
  readonly stopError: string;
  readonly startError: string;
  readonly volumeError: string;
}

export const LXD_5_0_AND_INCUS: Dialect = {
  firstStatus: 'Pending',
  subject: '"resources":{"instances":["/1.0/instances/%s"]}',
  stopError: 'Failed to stop instance',
  startError: 'Failed to start instance',
  volumeError: 'Volume already exists on storage but not in database',
};

export const CURRENT_LXD: Dialect = {
  firstStatus: 'Running',
  subject: '"metadata":{"entity_url":"/1.0/instances/%s?project=default"}',
  stopError: 'Failed stopping instance',
  startError: 'Failed starting instance',
  volumeError: 'Cannot create volume "db", volume already exists on storage pool "local"',
};

/**
 * Its instances are files with `PLACE POWER STATUS_CODE LAST_START EPHEMERAL`. The Nth evacuation or restore runs the script
 * `request.N`, reading an instance runs `reading.NAME`, and listing the operations runs `listing`. Every other request
 * that changes something is appended to `changes`, and so is the loss of a description. A temporary copy is one of `db`.
 */
const DAEMON = String.raw`#!/bin/sh
cd "$LOCKSTEP_ROOT/lxd" || exit 1
. ./dialect
put() { target=$1; shift; echo "$*" >"new.$$" && mv "new.$$" "instances/$target"; }
relocate() { put "$1" "$2" "$(cut -d ' ' -f 2- "instances/$1")"; }
hex() { printf %s "$1" | od -An -tx1 | tr -d ' \n' | tr a-f A-F; }
project=64656661756C74
entry() { echo "[\"$1:$project:$(hex "$2"):$2\"]"; }
rows() { echo "{\"metadata\":{\"Results\":[{\"rows\":[$1]}]}}"; }
accept() { echo '{"metadata":{"id":"00000000-0000-4000-8000-000000000001"}}'; }
announce() { printf '{"description":"%s cluster member","id":"request","status":"%s"%s}\n' "$activity" "$1" "$2" >>events; }
progress() { announce Running ",\"progress\":\"$1 \\\"$2\\\" in project \\\"default\\\"\""; }
describe() {
  printf "{\"description\":\"$1 instance\",\"id\":\"$1-$2-$(grep -csx "$1 $2" created)\",\"location\":\"%s\",$subject,\"status\":\"$3\"}\n" \
    "$(echo "$4" | grep . || echo m2)" "$2"
}
event() {
  [ "$3" != Pending ] || { echo "$1 $2" >>created; set -- "$1" "$2" "$first_status" "$4"; }
  describe "$@" >>events
}
operation() { event "$1" "$2" Pending "$3"; event "$1" "$2" Success "$3"; }
publish() { touch publishing; while [ -e publishing ]; do /bin/sleep 0.01; done; }
spawn() {
  mkdir -p "../proc/$2/task/$2"
  printf '%s1 ' "$2" >"../proc/$2/task/$2/children"
  printf '[lxc monitor] %s/containers %s\0' "$data_dir" "$1" >"../proc/$2/cmdline"
}
await_end() { publish; timeout 20 sh -c "while [ -e ../proc/$1 ]; do /bin/sleep 0.02; done" && echo "gone $1" >>changes; }
for url; do :; done
case $* in
  *http_code*) printf 200 ;;
  *'FROM nodes WHERE'*) rows "[\"state:$(cat state)\"]" ;;
  *'COUNT(*) FROM instances_config'*) rows '[1]' ;;
  *"'copy:off:'"*) rows "$(for name in $(ls instances | grep ^lxd-move-of); do entry copy:off "$name"; done | paste -sd,)" ;;
  *"'original:on:'"*) rows "$(! grep -qs ^here instances/db || entry original:on db)" ;;
  */internal/sql)
    rows "$(for name in $(ls instances); do
      read -r place power _ <"instances/$name"
      [ "$place" != moved ] || case $* in *"'$project:$(hex "$name")'"*) ;; *) continue ;; esac
      entry "$place:$power" "$name"
    done | paste -sd,)"
    ;;
  */1.0/cluster/members/*/state)
    until [ -e monitoring ]; do /bin/sleep 0.01; done
    echo >>requests
    : >error
    : >events
    case $* in *'"evacuate"'*) activity=Evacuating result=2 ;; *) activity=Restoring result=0 ;; esac
    announce "$first_status"
    . "./request.$(wc -l <requests)"
    publish
    accept
    ;;
  */wait*) printf '%s\n' "{\"error\":\"$(sed 's/"/\\"/g' error)\",\"metadata\":{}}" ;;
  */1.0/operations*) echo "{\"metadata\":{\"running\":[$([ ! -e listing ] || . ./listing)]}}" ;;
  */1.0/instances/*)
    name=$(/usr/bin/printf "$(echo "$url" | sed -E 's,.*/instances/([^/?]*).*,\1,; s/%/\\x/g')")
    [ ! -e "reading.$name" ] || . "./reading.$name"
    [ -e "instances/$name" ] || { echo '{"error":"Instance not found"}'; exit; }
    read -r place power code start ephemeral <"instances/$name"
    description='"description":"The \"main\" server"'
    ! grep -qx "erase $name" changes || description='"description":""'
    case $* in *"$description"*) ;; *'-X PATCH'*) echo "erase $name" >>changes ;; esac
    case $* in
      *'-X GET'*) echo "{\"metadata\":{$description,$(cat autorestart 2>/dev/null)\"status_code\":$code,\"last_used_at\":\"$start\",\"ephemeral\":$(echo "$ephemeral" | grep . || echo false)}}"; exit ;;
      *RUNNING*) change=record && put "$name" "$place" on "$code" "$start" ;;
      *STOPPED*) change=clear && put "$name" "$place" off "$code" "$start" ;;
      *'-X DELETE'*) change=delete && rm "instances/$name" ;;
      *'"start"'*) change=start && put "$name" "$place" on 103 ;;
      *'"stop"'*) change=stop && put "$name" "$place" off 102 ;;
    esac
    echo "$change $name" >>changes
    case $change in start | stop | delete) : >error ;; esac
    accept
    ;;
  *) echo '{"metadata":{"environment":{"server_name":"m1"}}}' ;;
esac
`;

const MONITOR = `#!/bin/sh
cd "$LOCKSTEP_ROOT/lxd" || exit 1
trap 'cat events; rm monitoring; exit' TERM
touch monitoring
while :; do
  if [ -e debug-log ]; then case $* in *--debug*) cat debug-log >&2 ;; esac; rm debug-log; fi
  if [ -e publishing ]; then cat events; : >events; rm publishing; fi
  /bin/sleep 0.02
done
`;

/**
 * A container's init has its monitor's PID and a 1. When it ends, the daemon's hook records the instance as stopped.
 * With the file `autorestart`, it starts the container of monitor 700 again, once.
 */
const KILL = String.raw`#!/bin/sh
cd "$LOCKSTEP_ROOT/lxd" || exit 1
echo "kill $3" >>changes
[ -e "../proc/$3" ] && process="../proc/$3" || process="../proc/$(echo "$3" | sed 's/1$//')"
name=$(tr -d '\000' <"$process/cmdline" | sed 's,/qemu.pid$,,; s,.*[ /],,')
[ ! -e "instances/$name" ] || sed -i 's/ on / off /' "instances/$name"
if [ -e autorestart ] && mkdir restarted; then
  printf '%s ' 7101 >"$process/task/700/children"
  mv "$process/task/700" "$process/task/710" && mv "$process" ../proc/710
else
  rm -r "$process"
fi
`;

export interface Story {
  readonly step: StepParams;
  readonly instances: Readonly<Record<string, string>>;
  /** What happens during each request, and LXD's error if it fails. */
  readonly requests: readonly (readonly [script: string, error?: string])[];
}

/** Their paths are relative to the daemon's directory. */
export type Files = Readonly<Record<string, string>>;

export function playStory({ members, pkg }: PackagingSuite, dialect: Dialect, story: Story, files: Files = {}) {
  const root = members.serving();
  root.standIn('curl', DAEMON);
  root.standIn(pkg.client, MONITOR);
  root.standIn('kill', KILL);
  root.standIn('nsenter', '#!/bin/sh\nshift\nexec "$@"\n');
  const own = {
    dialect: `first_status='${dialect.firstStatus}' subject='${dialect.subject}' data_dir=${pkg.dataDir}\n`,
    state: story.step.kind === 'evacuate' ? '0\n' : '2\n',
    changes: '',
    'instances/.keep': '',
  };
  for (const [name, text] of Object.entries({ ...own, ...files })) root.put(`lxd/${name}`, text);
  for (const [name, line] of Object.entries(story.instances)) root.put(`lxd/instances/${name}`, `${line}\n`);
  for (const [index, [script, error]] of story.requests.entries()) {
    const end = error === undefined ? 'echo $result >state' : `printf %s '${error}' >error`;
    root.put(`lxd/request.${index + 1}`, `${script}\n${end}\n`);
  }
  // Like the engine, this sends the step once and then polls its check.
  const run = (next: StepParams) => {
    let output = root.call(buildStepCall({ call: next, timeoutMs: 60_000 })).stdout.toString();
    while (/status=(?:waiting|unknown)/.test(output))
      output = root.call(buildCheckCall({ call: next })).stdout.toString();
    const values = [...output.matchAll(/ ([\w-]+)=(\S+)/g)].map(([, key, value]) => [key, value]);
    return { ...Object.fromEntries(values), changes: root.read('lxd/changes').split('\n').filter(Boolean) };
  };
  return { result: run(story.step), run, root };
}
