# The systemd unit that installs the staged packages and then restarts the daemon. It is detached, so that dpkg is not
# interrupted when Lockstep or its connection goes away.
. lib/apt.sh
. lib/saved-settings.sh
. lib/upgrade-health.sh

INSTALLER_UNIT=lockstep-upgrade
INSTALLER_SCRIPT="$STAGING_DIR/install"
# Nanoseconds since the epoch at which the installer restarted the daemon.
RESTART_TIME_FILE="$STAGING_DIR/restarted"
# After this time, a member for which another one waits installs the packages by itself, even if Lockstep is gone.
INSTALLER_DELAY_S=1800

# SYSTEMD_OFFLINE makes systemctl do nothing in the packages' scripts. Their restart would wait for the other members
# while apt holds its lock. Masking the service is no alternative: the scripts then stop the socket, and with it every
# instance. A daemon that is not ready would defer SIGTERM, so it is killed.
#
# A second unit restarts the daemon and watches its start. After a schema change all members apply their patches at
# once, and one can exit with "database is locked". systemd would start it again, but only after ten minutes.
write_installer() {
  are_packages_installed
  cat >"$INSTALLER_SCRIPT" <<END && sync "$INSTALLER_SCRIPT"
if [ "\$1" = restart ]; then
  systemctl restart $SERVICE_UNIT &
  restarts=0
  while kill -0 \$! && [ \$restarts -lt 2 ] && sleep 1; do
    [ "\$(systemctl show --property=MainPID,SubState $SERVICE_UNIT | grep -cxE 'MainPID=0|SubState=start-post')" = 2 ] &&
      restarts=\$((\$restarts + 1)) && systemctl restart --no-block $SERVICE_UNIT
  done 2>/dev/null
  exit 0
fi
[ "\$1" = now ] || $ADMIN sql global "SELECT 'waits' || '!' FROM nodes WHERE julianday('now') - julianday(heartbeat) < 0.001
  AND schema + api_extensions > (SELECT MIN(schema + api_extensions) FROM nodes)" | grep -q 'waits!' || exit 0
exec >'$APT_LOG' 2>&1
export LC_ALL=C DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 SYSTEMD_OFFLINE=1
dpkg --force-confold --configure -a >/dev/null 2>&1
set -- $package_requests
apt-get $APT_OPTIONS -o Debug::NoLocking=1 check >/dev/null 2>&1 || set -- --mark-auto "\$@" \$(cat '$APT_DEPENDENCIES')
apt-get $APT_OPTIONS -o DPkg::Lock::Timeout=300 -o DPkg::Options::=--force-confold $APT_INSTALL --no-download "\$@" || exit
unset SYSTEMD_OFFLINE
systemctl daemon-reload
pid=\$(systemctl show --value --property=MainPID $SERVICE_UNIT)
[ '$PROC'/\$pid/exe -ef '$DAEMON_BINARY' ] && exit
[ "\$pid" = 0 ] || [ "\$(systemctl show --value --property=SubState $SERVICE_UNIT)" != start-post ] || kill -KILL "\$pid"
date +%s%N >'$RESTART_TIME_FILE'
exec systemd-run --quiet --collect --unit=lockstep-restart-\$\$ sh "\$0" restart
END
}

# Succeeds also if systemd does not answer.
is_installer_active() {
  case $(print_unit_property "$INSTALLER_UNIT.service" ActiveState) in inactive | failed) return 1 ;; esac
}

stop_installer_timer() { timeout -k 1 20 systemctl stop "$INSTALLER_UNIT.timer" 2>/dev/null || [ $? = 5 ]; }

# start_installer WHEN [OPTION...]: leaves an installer that is already running alone.
start_installer() {
  installer_argument=$1
  shift
  stop_installer_timer || return 1
  is_installer_active ||
    timeout -k 1 30 systemd-run --quiet --collect "--unit=$INSTALLER_UNIT" "$@" sh "$INSTALLER_SCRIPT" "$installer_argument"
}

schedule_installer() {
  write_installer && start_installer if-awaited "--on-active=$INSTALLER_DELAY_S" --timer-property=AccuracySec=1
}

# shellcheck disable=SC3013 # dash and BusyBox have -ef, and POSIX has since 2024.
is_new_daemon_responding() { is_daemon_responding && [ "$PROC/$pid/exe" -ef "$DAEMON_BINARY" ]; }

install_packages() {
  ! is_installer_active && are_packages_installed && is_new_daemon_responding && already "revision=$installed_revision" served=no
  load_saved_settings || refused reason=not-prepared
  record_member_state
  rm -f "$RESTART_TIME_FILE"
  start_installer now || failed reason=systemctl
  deadline=$(($(date +%s) + wait_s))
  while is_installer_active; do
    [ "$(date +%s)" -lt "$deadline" ] || waiting reason=apt-running
    sleep 0.3
  done
  are_packages_installed || fail_with_apt_error apt
  until is_new_daemon_responding; do
    has_start_failed && failed reason=not-steady
    [ "$(date +%s)" -lt "$deadline" ] || waiting reason=not-there
    sleep 0.1
  done
  restarted_at_ns=$(first_line "$RESTART_TIME_FILE")
  [ "$was_online" = yes ] && [ -n "$restarted_at_ns" ] || finish_done "revision=$installed_revision" served=no
  finish_done "revision=$installed_revision" "stopped-ms-ago=$((($(date +%s%N) - restarted_at_ns) / 1000000))"
}

check_packages_installed() {
  is_installer_active && cannot_tell reason=apt-running
  are_packages_installed && is_new_daemon_responding && finish_done "revision=$installed_revision"
  not_done "revision=$installed_revision"
}

# dpkg may still be reading the files.
remove_staged_packages() {
  stop_installer_timer || failed reason=systemctl
  is_installer_active && waiting reason=apt-running
  rm -rf "$APT_DIR" || failed reason=remove
}
