# The daemon's status of each instance that has a process on this host. Only that shows whether one is frozen.
. lib/daemon.sh
. lib/json.sh
. probe/frame.sh

# collect_statuses PART: adds one JSON object per instance. It needs the lines that collect_processes has found.
collect_statuses() {
  if print_statuses >"$parts_dir/$1" 2>/dev/null </dev/null; then
    add_part "$1" 0
  else
    echo 'the daemon did not report the status of every running instance' >"$parts_dir/$1"
    add_part "$1" 1
  fi
}

# Tests whether the part `statuses` has anything but instances that run, have stopped, or are gone.
has_unsettled_status() {
  grep -qvE '"status_code":(102|103|113)[,}]|"error_code":404[,}]' "$parts_dir/statuses"
}

# The list of all instances waits for every member, so it is used only if each request would cost a start of the client.
print_statuses() {
  instance_urls=$(print_instance_urls) || return 1
  [ -n "$instance_urls" ] || return 0
  if ! command -v curl >/dev/null; then
    timeout -k 1 12 "$CLIENT" query --raw 'local:/1.0/instances?recursion=1&all-projects=true' |
      select_json 'metadata/*' name project status_code
    return
  fi
  # The responses become one list, whose trailing comma select_json ignores.
  # shellcheck disable=SC2086 # The list is split on purpose.
  {
    printf '{"list":['
    timeout -k 1 8 curl -q -sS --fail-early --unix-socket "$LXD_SOCKET" -w , $instance_urls && printf ']}'
  } | select_json 'list/*' metadata/name metadata/project metadata/status_code error_code
}

# A process has the name PROJECT_INSTANCE, or INSTANCE in the default project. An instance's name has no underscore.
print_instance_urls() {
  [ -s "$parts_dir/process-lines" ] || return 0
  awk '
    function encode(text,  i, c, encoded) {
      for (i = 1; i <= length(text); i++) {
        c = substr(text, i, 1)
        encoded = encoded (c ~ /[A-Za-z0-9._-]/ ? c : sprintf("%%%02X", code[c]))
      }
      return encoded
    }
    BEGIN { for (i = 1; i < 256; i++) code[sprintf("%c", i)] = i }
    { name = "" }
    /cmdline:\[lxc monitor\] / { name = $NF }
    /\/qemu\.pid$/ { count = split($0, folders, "/"); name = folders[count - 1] }
    name != "" && !seen[name]++ {
      project = "default"
      if (match(name, /_[^_]*$/)) { project = substr(name, 1, RSTART - 1); name = substr(name, RSTART + 1) }
      print "http://lxd/1.0/instances/" encode(name) "?project=" encode(project)
    }' "$parts_dir/process-lines"
}
