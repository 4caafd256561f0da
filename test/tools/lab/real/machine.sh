# Starts a member that runs systemd on this machine's kernel, in namespaces and a cgroup of its own.
# shellcheck shell=bash
CGROUPS=$(findmnt -n -t cgroup2 -o TARGET | head -1)

cgroup_of() { echo "$CGROUPS/lockstep-lab-${BRIDGE_ADDRESS//:/}-$1"; }

start_machine() { # MEMBER LAYERS CPUS
  start_unplugged "$@"
  plug_in "$1" $!
}

start_unplugged() { # MEMBER LAYERS CPUS
  local dir=$LAB/$1
  mkdir -p "$dir"/{upper,work,root}
  mkfifo "$dir/power"
  echo "$3" > "$dir/cpu"
  setsid unshare --mount --net --uts --propagation private \
    bash "$HERE/real/hardware.sh" "$dir" "$2" "$(cgroup_of "$1")" < /dev/null > "$dir/hardware.log" 2>&1 9>&- &
  disown
  note_process $! "$dir/hardware.pid"
}

release_cgroup() { wait_for 60 "the cgroup of $1 to empty" remove_cgroup "$(cgroup_of "$1")"; }

remove_cgroup() { [ ! -d "$1" ] || find "$1" -depth -type d -exec rmdir {} +; }
