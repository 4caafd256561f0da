#!/bin/sh
# Stands in for systemd on a fake member with Debian's Incus. It is installed as `systemctl`, and as `kill` and `curl`
# because systemd reacts to a daemon's exit and to a connection. The dependencies are those of the package's unit
# files: incus.service and incus-startup.service require incus.socket.
#
# units/NAME holds a unit's ActiveState and main PID. Tests control the daemon with these files:
#
#   answers/curl.ready.code   with 503, the daemon is not ready and ignores SIGTERM
#   hangs-on-exit             the daemon does not exit after SIGTERM
#   fails-to-start            every new daemon exits before it is ready
#
# A call that would block exits with 124, as it would under the caller's `timeout`.
PATH=/usr/bin:/bin
cd "$LOCKSTEP_ROOT" || exit
SERVICE=incus.service SOCKET=incus.socket STARTUP=incus-startup.service

load() { read -r state pid <"units/$1"; }
save() { echo "$2 ${3:-0}" >"units/$1"; }

is_waiting() { [ -e answers/curl.ready.code ] && [ "$(cat answers/curl.ready.code)" = 503 ]; }

# A start has no effect on a unit that is activating, even if its daemon has failed.
start_daemon() {
  load $SERVICE
  case $state in inactive | failed) ;; deactivating) : >units/start-queued; return ;; *) return ;; esac
  save $SOCKET active
  if [ -e fails-to-start ]; then save $SERVICE activating; return; fi
  pid=$(($(cat units/last-pid) + 1))
  echo $pid >units/last-pid
  cp -R units/daemon "proc/$pid"
  save $SERVICE active $pid
}

# end_daemon STATE: systemd replaces the daemon, unless it is stopping the unit.
end_daemon() {
  load $SERVICE
  rm -rf "proc/$pid"
  save $SERVICE "$1"
  if [ "$state" != deactivating ] || [ -e units/start-queued ]; then rm -f units/start-queued; start_daemon; fi
}

stop_daemon() {
  rm -f units/start-queued
  load $SERVICE
  case $state in
    activating) save $SERVICE failed ;;
    active)
      save $SERVICE deactivating "$pid"
      [ -e hangs-on-exit ] || is_waiting || end_daemon inactive
      ;;
  esac
}

stop_unit() {
  case $1 in
    "$SERVICE") stop_daemon; return ;;
    "$SOCKET") [ "$job_mode" = ignore-requirements ] || { stop_unit $STARTUP; stop_daemon; } ;;
    # This unit shuts the instances down if the service is active.
    "$STARTUP") is_active $STARTUP && is_active $SERVICE && rm -rf proc/43?? ;;
  esac
  save "$1" inactive
}

start_unit() {
  case $1 in
    "$SERVICE") start_daemon ;;
    # The socket cannot be started while the daemon runs.
    "$SOCKET") load $SERVICE; [ "$pid" != 0 ] || save $SOCKET active ;;
    *) save "$1" active ;;
  esac
}

# Also sets $substate. The service is activating until the daemon is ready.
load_visible_state() {
  load "$1"
  if [ "$1:$state" = $SERVICE:active ] && is_waiting; then state=activating; fi
  case $state in
    active) substate=running ;;
    activating) substate=start-post ;;
    deactivating) substate=stop-sigterm ;;
    inactive) substate=dead ;;
    *) substate=$state ;;
  esac
}

is_active() { load_visible_state "$1"; [ "$state" = active ]; }

print_property() {
  case ",$properties," in *",$1,"*) if [ -n "$is_value_only" ]; then echo "$2"; else echo "$1=$2"; fi ;; esac
}

# The order of the properties does not depend on the request.
show_unit() {
  load_visible_state "$1"
  print_property MainPID "$pid"
  case $pid:$properties in [1-9]*ExecMainStartTimestamp*)
    print_property ExecMainStartTimestamp "$(date -u -r "proc/$pid/cmdline" '+%a %F %T UTC')"
  esac
  print_property ActiveState "$state"
  print_property SubState "$substate"
}

run_systemctl() {
  verb='' units='' properties='' is_value_only='' job_mode='' blocks=yes
  for word; do
    case $word in
      --property=*) properties=${word#*=} ;;
      --value) is_value_only=yes ;;
      --job-mode=*) job_mode=${word#*=} ;;
      --no-block) blocks=no ;;
      -*) echo "The stand-in for systemctl does not know $word." >&2; exit 1 ;;
      *) if [ -z "$verb" ]; then verb=$word; else units="$units $word"; fi ;;
    esac
  done
  for unit in $units; do
    [ -e "units/$unit" ] || exit 5
    case $verb in
      show) show_unit "$unit" ;;
      is-active) load_visible_state "$unit"; echo "$state"; [ "$state" = active ] || exit 3 ;;
      start) start_unit "$unit" ;;
      stop) stop_unit "$unit" ;;
      restart) stop_unit "$unit"; start_unit "$unit" ;;
      reset-failed) load "$unit"; [ "$state" != failed ] || save "$unit" inactive ;;
      *) echo "Job type $verb is not applicable for unit $unit." >&2; exit 1 ;;
    esac
  done
  case "$blocks $verb$units " in
    'yes '*start*" $SERVICE "* | 'yes stop'*" $SERVICE "*)
      load_visible_state $SERVICE
      case $state in *activating) exit 124 ;; esac
      ;;
  esac
}

case ${0##*/} in
  systemctl)
    # A test's answers come first, as with every fake command.
    echo "systemctl $*" >>calls
    answer="answers/systemctl.$1"
    # shellcheck source=/dev/null
    [ ! -e "$answer.sh" ] || . "./$answer.sh"
    [ ! -e "$answer" ] || cat "$answer"
    [ ! -e "$answer.code" ] || exit "$(cat "$answer.code")"
    [ -e "$answer" ] || run_systemctl "$@"
    ;;
  kill)
    echo "kill $*" >>calls
    load $SERVICE
    case $2:$3 in
      "KILL:$pid") end_daemon failed ;;
      "TERM:$pid") [ -e hangs-on-exit ] || is_waiting || { rm -rf "proc/$pid"; save $SERVICE inactive; } ;;
      KILL:*) rm -rf "proc/$3" ;;
    esac
    ;;
  curl)
    # A connection starts a stopped daemon. Without a daemon, it hangs if the socket is active and is refused otherwise.
    load $SOCKET
    socket_state=$state
    [ "$socket_state" != active ] || { load $SERVICE; [ "$state" = deactivating ] || start_daemon; }
    for daemon in proc/42??; do [ ! -e "$daemon" ] || exec bin/answering-curl "$@"; done
    if [ "$socket_state" = active ]; then exit 28; else exit 7; fi
    ;;
esac
