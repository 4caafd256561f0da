# Installs the approved host updates, and writes apt's exit code to $OUTCOME_FILE. It follows its settings and
# run-offline.sh.
export RESTART_LOG UCF_FORCE_CONFFOLD=1 APT_LISTCHANGES_FRONTEND=none

# A service that a package wanted to restart still runs the old version, also if it is a script, which no mapped file shows.
# It is left to the step restart-services if that may restart it, and otherwise needs a reboot. Each line of the log has
# the package, and its arguments for systemctl.
note_outdated_services() {
  [ -f "$RESTART_LOG" ] || return 0
  awk '{ for (i = 2; i <= NF; i++) if ($i !~ /^-|start$/) print $1, $i }' "$RESTART_LOG" | sort -u | while read -r package unit; do
    case $(systemctl show --value --property=MainPID "$unit" 2>/dev/null) in [1-9]*) ;; *) continue ;; esac
    echo "${unit%.service}" | grep -xE "$RESTARTABLE_SERVICES" >>"$REQUESTED_FILE" && continue
    [ -e "$REBOOT_FLAG" ] || echo '*** System restart required ***' >"$REBOOT_FLAG"
    [ "$package" = - ] || grep -qsxF "$package" "$REBOOT_FLAG.pkgs" || echo "$package" >>"$REBOOT_FLAG.pkgs"
  done
}

exec >>"$INSTALL_LOG" 2>&1
# unattended-upgrades releases dpkg's lock between its steps, but its job holds this one until it ends.
exec 4>>"$DAILY_LOCK"
flock -w 600 4
configure_unfinished 4>&-
# shellcheck disable=SC2086 # The commands are split on purpose.
{ [ -z "$PURGE_COMMAND" ] || run_apt_offline $PURGE_COMMAND; } 4>&- && run_apt_offline $UPDATES_COMMAND 4>&-
apt_status=$?
note_outdated_services
echo "$apt_status" >"$OUTCOME_FILE"
