# Detects an overloaded or slow host with shell builtins, and extends the time limits of read-only commands there.

# Sets $uptime_cs to the hundredths of a second since boot, or to 0 if that is unknown.
read_uptime() {
  uptime_cs=0 uptime_s=
  if [ -r "$PROC/uptime" ]; then read -r uptime_s _ <"$PROC/uptime"; fi
  case $uptime_s in *.[0-9][0-9]) uptime_cs=$((${uptime_s%.*} * 100 + 1${uptime_s#*.} - 100)) ;; esac
}

# measure_load START_CS: sets $extra_s to the seconds by which each limit is extended. One process was started since
# START_CS, which normally takes 2 ms. The memory pressure is the percentage of time in which tasks waited for memory.
measure_load() {
  read_uptime
  spawn_ms=$(((uptime_cs - $1) * 10)) load_average='' cpu_count='' memory_pressure='' extra_s=0
  {
    read -r load_average _ <"$PROC/loadavg"
    read -r cpu_count <"$ROOT/sys/devices/system/cpu/online" && cpu_count=$((${cpu_count##*[,-]} + 1))
    IFS=' =.' read -r _ _ memory_pressure _ <"$PROC/pressure/memory"
    [ "$spawn_ms" -ge 30 ] || [ "${load_average%.*}" -ge $((4 * ${cpu_count:-9999})) ] || [ "$memory_pressure" -ge 20 ]
  } 2>/dev/null || return 0
  extend_time_limits
}

extend_time_limits() {
  extra_s=8
  # The function costs a process in some calls, so it is defined only when needed.
  timeout() {
    [ "$1" != -k ] || shift 2
    extended_s=$(($1 + extra_s))
    shift
    command timeout -k 1 "$extended_s" "$@"
  }
}

# print_progress [SERVICE_STATE [READY_CODE]]: prints a line before the probe's frame, which arrives even after a timeout.
print_progress() {
  echo "lockstep-progress $extra_s,$spawn_ms,$load_average,$cpu_count,$memory_pressure,${1:-},${2:-}"
}
