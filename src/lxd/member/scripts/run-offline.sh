# Runs apt and dpkg for the installers, whose scripts begin with their uppercase settings and this file.
set -u
umask 022
export LC_ALL=C

# read_children PID: sets $children, oldest first. These are the installer's own processes, so the path has no $ROOT.
read_children() {
  children=
  read -r children 2>/dev/null <"/proc/$1/task/$1/children"
}

# find_script PID: sets $script_pid to the maintainer script or hook that this apt or dpkg is waiting for, or empties it.
find_script() {
  script_pid=$1
  while [ -n "$script_pid" ] && read -r program_name 2>/dev/null <"/proc/$script_pid/comm"; do
    case $program_name in apt-get | dpkg | dpkg-deb) ;; *) return ;; esac
    read_children "$script_pid"
    script_pid=${children##* }
  done
  script_pid=
}

kill_process_tree() {
  read_children "$1"
  kill -KILL "$1"
  for child in $children; do kill_process_tree "$child"; done
}

# Kills a script that hangs, but never apt or dpkg, which then handle it like any other failed script.
watch_scripts() {
  watched_pid='' watched_s=0
  while sleep 1 && kill -0 "$1" 2>/dev/null; do
    find_script "$1"
    if [ -z "$script_pid" ] || [ "$script_pid" != "$watched_pid" ]; then
      watched_pid=$script_pid watched_s=0
      continue
    fi
    watched_s=$((watched_s + 1))
    [ "$watched_s" -ge "$SCRIPT_TIMEOUT_S" ] || continue
    echo "E: Lockstep killed a package script or hook that was still running after $SCRIPT_TIMEOUT_S s."
    kill_process_tree "$script_pid"
  done
}

# Runs apt or dpkg so that no script can restart a service. A restart of the daemon would wait for the other members
# while apt holds its lock. Masking it is no alternative: the scripts then stop the socket, and with it every instance.
run_offline() {
  echo "== $(date -u '+%F %T') UTC: $*"
  PATH="$WRAPPER_DIR:$PATH" SYSTEMD_OFFLINE=1 NEEDRESTART_SUSPEND=1 DEBIAN_FRONTEND=noninteractive "$@" </dev/null &
  manager_pid=$!
  watch_scripts "$manager_pid" &
  watchdog_pid=$!
  wait "$manager_pid"
  manager_status=$?
  kill "$watchdog_pid" 2>/dev/null
  return "$manager_status"
}

# apt refuses to work after an interrupted dpkg. Whatever fails here, apt tries again and reports.
configure_unfinished() { run_offline dpkg --force-confold --configure -a; }

# run_apt_offline ARGUMENT...: keeps changed configuration files, and downloads nothing.
run_apt_offline() {
  # apt gives the scripts a PATH of its own, unless this setting is empty.
  script_path=$(apt-config dump --format %v DPkg::Path)
  # shellcheck disable=SC2086 # The options are split on purpose.
  run_offline apt-get $APT_OPTIONS -o "DPkg::Path=$WRAPPER_DIR:${script_path:-$PATH}" -o DPkg::Use-Pty=0 \
    -o DPkg::Lock::Timeout=300 -o DPkg::Options::=--force-confold --no-download "$@"
}
