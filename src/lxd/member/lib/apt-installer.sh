# Writes and starts scripts/install-packages.sh, and reports its result.
. lib/apt.sh
. lib/installer-unit.sh
. lib/saved-settings.sh
. lib/upgrade-health.sh
# ShellCheck checks this one on its own.
# shellcheck source=/dev/null
. scripts/install-packages.sh

INSTALLER_UNIT=lockstep-upgrade
INSTALLER_SCRIPT="$STAGING_DIR/install"
# Nanoseconds since the epoch at which the installer restarted the daemon.
RESTART_TIME_FILE="$STAGING_DIR/restarted"
# Exists if the installer's last attempt had no error.
SUCCESS_FILE="$STAGING_DIR/succeeded"
# After this time without a restart of the timer, Lockstep counts as gone, and a member for which another one waits
# installs the packages by itself.
INSTALLER_DELAY_S=1800
# dpkg can run a failed script twice, which must fit in the time that install-staged waits.
UPGRADE_SCRIPT_TIMEOUT_S=300

write_installer() {
  are_packages_installed
  write_installer_script "$INSTALLER_SCRIPT" print_install_packages_script \
    REQUESTS "$package_requests" \
    DEPENDENCIES "$(cat "$APT_DEPENDENCIES")" \
    APT_INSTALL "$APT_INSTALL" \
    SERVICE_UNIT "$SERVICE_UNIT" \
    SHUTDOWN_UNIT "$SHUTDOWN_UNIT" \
    ADMIN "$ADMIN" \
    DAEMON "$DAEMON" \
    DAEMON_BINARY "$DAEMON_BINARY" \
    PROC "$PROC" \
    RESTART_TIME_FILE "$RESTART_TIME_FILE" \
    SUCCESS_FILE "$SUCCESS_FILE" \
    SCRIPT_TIMEOUT_S "$UPGRADE_SCRIPT_TIMEOUT_S"
}

is_installer_active() { is_unit_busy "$INSTALLER_UNIT"; }

stop_installer_timer() { timeout -k 1 20 systemctl stop "$INSTALLER_UNIT.timer" 2>/dev/null || [ $? = 5 ]; }

# start_installer WHEN [OPTION...]: leaves an installer that is already running alone.
start_installer() {
  installer_argument=$1
  shift
  stop_installer_timer || return 1
  is_installer_active || start_transient_unit "$INSTALLER_UNIT" "$@" sh "$INSTALLER_SCRIPT" "$installer_argument"
}

restart_installer_timer() {
  start_installer if-awaited "--on-active=$INSTALLER_DELAY_S" --timer-property=AccuracySec=1
}

schedule_installer() {
  write_installer || failed reason=write
  restart_installer_timer
}

# shellcheck disable=SC3013 # dash and BusyBox have -ef, and POSIX has since 2024.
runs_installed_binary() { [ "$PROC/$pid/exe" -ef "$DAEMON_BINARY" ]; }

is_new_daemon_responding() { is_daemon_responding && runs_installed_binary; }

# Prints what the daemon runs: the `old` version, which is still installed, the `new` one, or a binary that was
# `replaced` on disk. It is `unknown` if no daemon was found.
print_daemon_build() {
  are_packages_installed
  if ! read_daemon_pid; then
    echo unknown
  elif ! runs_installed_binary; then
    echo replaced
  elif [ "$installed_revision" = "$target_revision" ]; then
    echo new
  else
    echo old
  fi
}

# end_installation RESULT_FUNCTION REASON: ends an unsuccessful step with the state of the daemon and apt's error.
end_installation() {
  finish_with_apt_error "$(print_install_log_path)" "$1" "reason=$2" "daemon=$(print_daemon_build)"
}

await_installer() {
  while is_installer_active; do
    [ "$(date +%s)" -lt "$deadline" ] || end_installation waiting apt-running
    sleep 0.3
  done
}

await_new_daemon() {
  until is_new_daemon_responding; do
    has_start_failed && end_installation failed not-steady
    [ "$(date +%s)" -lt "$deadline" ] || end_installation waiting not-there
    sleep 0.1
  done
}

install_packages() {
  ! is_installer_active && are_packages_installed && is_new_daemon_responding && already "revision=$installed_revision" served=no
  load_saved_settings || refused reason=not-prepared
  record_member_state
  start_installer now || failed reason=systemctl
  deadline=$(($(date +%s) + wait_s))
  await_installer
  if [ -e "$SUCCESS_FILE" ] || [ -e "$RESTART_TIME_FILE" ]; then await_new_daemon; fi
  are_packages_installed || end_installation failed apt
  if [ ! -e "$SUCCESS_FILE" ]; then
    is_new_daemon_responding && end_installation failed apt-other
    end_installation failed apt
  fi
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
  rm -rf "$APT_DIR" "$WRAPPER_DIR" || failed reason=remove
}
