# What the installers of an upgrade and of host updates share. Each is a script that runs in a systemd unit of its own.
. lib/daemon.sh
# ShellCheck checks these two on their own.
# shellcheck source=/dev/null
. scripts/offline-systemctl.sh
# shellcheck source=/dev/null
. scripts/run-offline.sh

# dpkg executes the packages' scripts from this file system, so it is not mounted with noexec.
WRAPPER_DIR="$ROOT/var/lib/dpkg/lockstep-bin"

# The log is in the run's directory, so it is kept for as long as the run's backup.
print_install_log_path() { echo "$LOCKSTEP_DIR/${run_id:-${LOCK_OWNER#*:}}/apt.log"; }

# write_installer_script FILE PRINT_SCRIPT NAME VALUE...: no value has a quote. Each is a constant, a validated argument,
# or the names and versions of packages.
write_installer_script() {
  installer_file=$1 print_script=$2 install_log=$(print_install_log_path)
  shift 2
  mkdir -p "$WRAPPER_DIR" "${install_log%/*}" &&
    print_offline_systemctl_script >"$WRAPPER_DIR/systemctl" &&
    chmod 755 "$WRAPPER_DIR" "$WRAPPER_DIR/systemctl" &&
    printf "%s='%s'\n" APT_OPTIONS "$APT_OPTIONS" WRAPPER_DIR "$WRAPPER_DIR" INSTALL_LOG "$install_log" "$@" >"$installer_file" &&
    print_run_offline_script >>"$installer_file" &&
    "$print_script" >>"$installer_file" &&
    sync "$WRAPPER_DIR/systemctl" "$installer_file"
}

# is_unit_busy NAME: succeeds also if systemd does not answer.
is_unit_busy() {
  case $(print_unit_property "$1.service" ActiveState) in inactive | failed) return 1 ;; esac
}

# start_transient_unit NAME [OPTION...] sh SCRIPT [ARGUMENT]
start_transient_unit() {
  transient_unit=$1
  shift
  timeout -k 1 30 systemd-run --quiet --collect "--unit=$transient_unit" "$@"
}
