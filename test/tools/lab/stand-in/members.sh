# Members with a real LXD and sshd, and stand-ins for systemd, snapd, LXCFS and instances. lab.sh lists the functions that a kind of
# member defines.
# shellcheck shell=bash
for part in root reset; do
  # shellcheck source=/dev/null
  . "$HERE/stand-in/$part.sh"
done

require_member_support() {
  require_tools 'lxd lxd-client openssh-server iproute2 python3 sqlite3 curl sudo procps util-linux rsync openssl' \
    /usr/bin/lxd /usr/bin/lxc /usr/sbin/sshd ip unshare nsenter pivot_root /usr/bin/python3 sqlite3 curl sudo pgrep ssh-keygen
  [ "$(/usr/bin/lxd --version)" = 5.0.2 ] || fail "requires LXD 5.0.2 as packaged for Debian, found $(/usr/bin/lxd --version)"
}

# Revisions that a member can install: the installed LXD 5.0.2, and older point releases derived from it. Members start
# on 502, which is the build in LOCKSTEP_LAB_BASE if that is set.
make_store() {
  mkdir -p "$LAB"/store/{500,501,502}
  echo 5.0.0-b0287c1 > "$LAB/store/500/version"
  echo 5.0.1-9dcf35b > "$LAB/store/501/version"
  if [ -n "${LOCKSTEP_LAB_BASE:-}" ]; then
    copy_build "$LOCKSTEP_LAB_BASE" "$LAB/store/502"
  else
    echo 5.0.2-838e1b2 > "$LAB/store/502/version"
    cp /usr/bin/lxd "$LAB/store/502/lxd"
  fi
  /usr/bin/python3 -B "$HERE/older.py" /usr/bin/lxd "$LAB/store/501/lxd" 313 5.0.2 5.0.1
  /usr/bin/python3 -B "$HERE/older.py" /usr/bin/lxd "$LAB/store/500/lxd" 306 5.0.2 5.0.0
  add_builds "${LOCKSTEP_LAB_BUILDS:-$PAIR}"
}

install_member() {
  local member=$1 dir=$LAB/$1 home
  mkdir -p "$dir/state"
  cp -rl "$LAB/store" "$dir/store"
  make_root "$dir" "$member"
  echo 502 > "$dir/state/revision"
  echo 5.0/stable > "$dir/state/tracking"
  echo yes > "$dir/state/held"
  echo "${LOCKSTEP_LAB_STOP_SECONDS:-15}" > "$dir/state/stop-seconds"
  echo "c${member#m}" > "$dir/state/instances"
  mkfifo "$dir/power"
  printf '#!/bin/sh\n[ ! -s /lab/state/slow ] || sleep "$(cat /lab/state/slow)"\n[ ! -x /lab/state/greeting ] || /lab/state/greeting\n[ ! -e /tmp/input.$$ ] || { exec </tmp/input.$$; rm /tmp/input.$$; }\nexec /bin/sh "$@"\n' > "$dir/login"
  chmod +x "$dir/login"
  ssh-keygen -q -t ed25519 -N '' -C "$member" -f "$dir/state/hostkey"
  cp "$LAB/key.pub" "$dir/authorized_keys"
  for home in root home/ops; do
    mkdir "$dir/root/$home/.ssh"
    ln -s /lab/authorized_keys "$dir/root/$home/.ssh/authorized_keys"
  done
  echo "$(ip_of "$member") $(cut -d' ' -f1,2 "$dir/state/hostkey.pub")" >> "$LAB/known_hosts"
  cat > "$dir/sshd_config" <<S
ListenAddress $(ip_of "$member"):$SSH_PORT
HostKey /lab/state/hostkey
AuthorizedKeysFile .ssh/authorized_keys
PermitRootLogin prohibit-password
PasswordAuthentication no
KbdInteractiveAuthentication no
StrictModes no
PidFile none
UsePAM no
MaxStartups 100:30:200
Subsystem sftp internal-sftp
SetEnv PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
S
  setsid unshare --mount --net --uts --propagation private \
    bash "$HERE/stand-in/hardware.sh" "$dir" "$HERE/member" "${LOCKSTEP_LAB_VAR_SIZE:-512m}" < /dev/null > "$dir/hardware.log" 2>&1 &
  note_process $! "$dir/hardware.pid"
  plug_in "$member" $!
}

has_booted() { [ -S "/proc/$1/root/run/lab-init.sock" ]; }

# Everything of a member is in its directory or ends with its processes.
release_member() { :; }

# Run a command on a member as root, in all of its namespaces, with all host tools in PATH.
on() {
  local member=$1 pid
  shift
  pid=$(init_of "$member") || fail "$member is switched off"
  nsenter -t "$pid" -m -n -p -u -W/root -- /usr/bin/env -i HOME=/root LANG=C.UTF-8 TERM=dumb \
    PATH=/snap/bin:/usr/local/bin:/usr/bin:/opt/host/usr/sbin:/opt/host/usr/bin "$@"
}

in_hardware() {
  local pid
  pid=$(live_pid "$LAB/$1/hardware.pid") || fail "hardware.sh is not running for $1"
  shift
  nsenter -t "$pid" -m -u -- /usr/bin/env -i PATH=/opt/host/usr/sbin:/opt/host/usr/bin "$@"
}
