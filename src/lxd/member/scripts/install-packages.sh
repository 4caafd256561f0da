# Installs the staged packages and restarts the daemon. It runs in a systemd unit of its own, so that dpkg is not
# interrupted when Lockstep or its connection goes away. It follows its settings and run-offline.sh.
#
#   install now          install
#   install if-awaited   install only if an upgraded member is waiting for the others
#   install restart      restart the daemon and watch its start
#
# An old daemon calls the new binary to start an instance, which can fail. So whatever apt reports, the daemon is
# restarted if all new files are in place and the new binary runs. It is never restarted on an incomplete installation.

show_unit() { systemctl show --value "--property=$2" "$1"; }

# The service is in this state until the daemon is ready, and for ten minutes if the daemon exits before that.
is_service_starting() { [ "$(show_unit "$SERVICE_UNIT" SubState)" = start-post ]; }

# One query reads both properties, because a service that is restarting has each of these values at some point.
has_daemon_exited() {
  [ "$(systemctl show --property=MainPID,SubState "$SERVICE_UNIT" | grep -cxE 'MainPID=0|SubState=start-post')" = 2 ]
}

is_awaited() {
  $ADMIN sql global "SELECT 'waits' || '!' FROM nodes WHERE julianday('now') - julianday(heartbeat) < 0.001
    AND schema + api_extensions > (SELECT MIN(schema + api_extensions) FROM nodes)" | grep -q 'waits!'
}

# An apt that an operator has started holds dpkg's lock for as long as the package's script waits for a daemon that
# cannot become ready. Canceling the start jobs lets the script continue, and stops no process.
release_waiting_apt() {
  rounds=0
  # shellcheck disable=SC2086 # The options are split on purpose.
  while [ "$rounds" -lt 30 ] && is_service_starting && apt-get $APT_OPTIONS check 2>&1 | grep -q 'Could not get lock'; do
    for unit in "$SERVICE_UNIT" "$SHUTDOWN_UNIT"; do
      job=$(show_unit "$unit" Job)
      [ -z "$job" ] || systemctl cancel "$job"
    done
    rounds=$((rounds + 1))
    sleep 1
  done
}

# shellcheck disable=SC2086 # The options and requests are split on purpose.
run_installation() {
  configure_unfinished
  set -- $REQUESTS
  # While the dependencies are broken, apt adds none to a request.
  apt-get $APT_OPTIONS -o Debug::NoLocking=1 check >/dev/null 2>&1 || set -- --mark-auto "$@" $DEPENDENCIES
  run_apt_offline $APT_INSTALL "$@"
}

# Tests that all files of the new version and its dependencies are in place, even if a package is not configured.
are_all_unpacked() {
  for request in $REQUESTS $DEPENDENCIES; do
    # shellcheck disable=SC2016 # dpkg-query expands its own format.
    dpkg-query -W -f '${db:Status-Status} ${db:Status-Eflag} <${Version}>\n' "${request%%=*}" |
      grep -E '^(unpacked|half-configured|triggers-[a-z]+|installed) ' | grep -qF " ok <${request#*=}>" || return 1
  done
}

replace_daemon() {
  systemctl daemon-reload
  daemon_pid=$(show_unit "$SERVICE_UNIT" MainPID)
  # shellcheck disable=SC3013 # dash and BusyBox have -ef, and POSIX has since 2024.
  [ ! "$PROC/$daemon_pid/exe" -ef "$DAEMON_BINARY" ] || return 0
  if ! version_output=$(timeout -k 1 60 "$DAEMON" --version 2>&1); then
    echo "E: The new daemon does not run: $version_output"
    return 1
  fi
  # A daemon that is not ready would defer SIGTERM.
  if [ "$daemon_pid" != 0 ] && is_service_starting; then systemctl kill --kill-who=main --signal=KILL "$SERVICE_UNIT"; fi
  date +%s%N >"$RESTART_TIME_FILE"
  # The restart lasts until all members are upgraded, so it gets a unit of its own.
  systemd-run --quiet --collect "--unit=lockstep-restart-$$" sh "$0" restart
}

install_and_restart() {
  rm -f "$RESTART_TIME_FILE" "$SUCCESS_FILE"
  exec >>"$INSTALL_LOG" 2>&1
  release_waiting_apt
  if run_installation; then
    replace_daemon && : >"$SUCCESS_FILE"
  else
    are_all_unpacked && replace_daemon
  fi
}

# After a schema change all members apply their patches at once, and one can exit with "database is locked". systemd
# would start it again, but only after ten minutes.
restart_and_watch() {
  systemctl restart "$SERVICE_UNIT" &
  restart_pid=$! restarts=0
  while kill -0 "$restart_pid" 2>/dev/null && [ "$restarts" -lt 2 ]; do
    sleep 1
    has_daemon_exited || continue
    restarts=$((restarts + 1))
    systemctl restart --no-block "$SERVICE_UNIT"
  done
}

case $1 in
  now) install_and_restart ;;
  if-awaited) if is_awaited; then install_and_restart; fi ;;
  restart) restart_and_watch ;;
esac
