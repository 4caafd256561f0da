#!/bin/bash
# Simulates a real member's hardware: holds its disk and its network namespace, boots it, and boots it again after a reboot or a power cut.
# usage: hardware.sh MEMBER-DIRECTORY LOWER-LAYERS CGROUP
set -eu
dir=$1 layers=$2
# The parent delegates no controllers, so processes may stay in the member's root cgroup, as on a host.
cgroup=$3/root
# The exit status of a PID namespace whose init has called reboot(2).
REBOOTED=$((128 + $(kill -l HUP)))

# Without redirect_dir, snapd cannot rename its directories and undoes every refresh.
mount -t overlay -o "lowerdir=$layers,upperdir=$dir/upper,workdir=$dir/work,redirect_dir=on" disk "$dir/root"
# The disk is this machine's, so it reports its free space as its size. Otherwise a test could get a warning about it.
cat > "$dir/root/usr/local/bin/stat" << 'EOF'
#!/bin/sh
case "$1 $3" in '-f '*'%c %b'*) [ "$(/usr/bin/stat -f -c %T "$4")" != overlayfs ] || set -- -f -c "${3%\%b*}%a${3##*\%b}" "$4" ;; esac
exec /usr/bin/stat "$@"
EOF
chmod +x "$dir/root/usr/local/bin/stat"
ip link set lo up
while :; do
  ip link set eth0 up 2> /dev/null || true
  mkdir -p "$cgroup"
  status=0
  (
    # The cgroup namespace is rooted at the cgroup of the process that creates it. The time namespace resets the uptime
    # and systemd's monotonic timestamps, which the probe compares.
    echo "$BASHPID" > "$cgroup/cgroup.procs"
    exec taskset -c "$(cat "$dir/cpu")" unshare --pid --fork --kill-child --mount --propagation private --ipc --cgroup \
      --time --boottime "-$(cut -d. -f1 /proc/uptime)" \
      --monotonic "-$(awk '/^now at/ { printf "%d", $3 / 1e9; exit }' /proc/timer_list)" sh "$(dirname "$0")/boot.sh" "$dir"
  ) || status=$?
  # With its link up, the namespace would refuse connections, which a host without power does not.
  ip link set eth0 down 2> /dev/null || true
  # The namespace outlives the boot, but netplan's bridge and its address must not.
  [ ! -e "$dir/root/etc/netplan/50-lab.yaml" ] || ip link del br0 2> /dev/null || true
  find "$cgroup" -mindepth 1 -depth -type d -exec rmdir {} + || true
  if [ "$status" = "$REBOOTED" ]; then sleep 2; else read -r _ < "$dir/power"; fi
done
