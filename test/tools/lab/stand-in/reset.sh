# Saves a consistent snapshot of every member's data, and restores the healthy cluster from it.
#
# The snapshot is taken while all daemons are frozen and restored while all members are powered off. To LXD's database this looks like
# a cluster-wide power cut, from which it recovers automatically. A reset therefore undoes anything a test did.
# shellcheck shell=bash

# LXD gets a record of each fake instance, without storage, so that an evacuation leaves it where it is.
# `lxd sql` does not retry while the leader is still writing the last member's role, so the statements are repeatable.
record_instances() {
  wait_for 20 "the records of the instances" on m1 lxd sql global "INSERT OR IGNORE INTO instances (node_id, name, architecture, type, creation_date, last_use_date, expiry_date, description, project_id)
    SELECT id, 'c' || substr(name, 2), arch, 0, heartbeat, heartbeat, '0001-01-01 00:00:00+00:00', '', 1 FROM nodes;
    INSERT OR IGNORE INTO instances_config (instance_id, key, value) SELECT id, 'cluster.evacuate', 'stop' FROM instances"
}

finish_cluster() {
  local member
  record_instances
  for member in $(members); do signal_daemon "$member" STOP; done
  for member in $(members); do save_member "$member" & done
  wait_jobs
  for member in $(members); do signal_daemon "$member" CONT; done
}

signal_daemon() { on "$1" sh -c 'kill -"$1" "$(cat /var/snap/lxd/common/lxd.pid)"' sh "$2"; }

save_member() {
  local dir=$LAB/$1
  mkdir -p "$dir/saved"
  cp -a "$dir"/{state,sshd_config} "$dir"/root/etc/{sudoers.d,pam.d,passwd,shadow,group,hosts} "$dir/saved/"
  in_hardware "$1" cp -a /var/snap/lxd/common /lab/saved/common
}

reset() {
  local member started
  started=$(date +%s)
  for member in $(members); do power_off "$member"; done
  for member in $(members); do restore_member "$member" & done
  wait_jobs
  for member in $(members); do power_on "$member"; done
  for member in $(members); do wait_for 60 "the daemon of $member" on "$member" lxd waitready --timeout 3; done
  wait_for 60 "all members to be online" all_online
  # The heartbeats of a recent snapshot still show every member as online, but may expire before the first new one.
  wait_for 60 "a new heartbeat of each member" has_heartbeats_since "$started"
}

has_heartbeats_since() {
  local older="SELECT 'older=' || COUNT(*) FROM nodes WHERE CAST(strftime('%s', heartbeat) AS INTEGER) < $1"
  [[ $(on m1 timeout 10 lxd sql global "$older" 2> /dev/null) == *'older=0 '* ]]
}

restore_member() {
  local dir=$LAB/$1
  ip link set "$(port_of "$1")" up
  in_hardware "$1" sh -c 'rm -rf /var/snap/filler /var/snap/lxd/common && cp -a /lab/saved/common /var/snap/lxd/common'
  in_hardware "$1" rm -f /var/snap/lxd/common/lxd/unix.socket /var/snap/lxd/common/lxd-user/unix.socket
  rm -rf "$dir/state" "$dir"/root/etc/{sudoers.d,systemd} "$dir/root/snap/lxd/current" "$dir"/root/var/lib/{lockstep,snapd}
  find "$dir/root/snap/lxd" -mindepth 1 -maxdepth 1 ! -name 502 -exec rm -rf {} +
  rm -rf "$dir"/root/{etc/lockstep,usr/local/bin/lockstep-member} "$dir"/root/var/lib/lockstep-member*
  cp -a "$dir"/saved/{state,sshd_config} "$dir/"
  cp -a "$dir"/saved/{sudoers.d,pam.d,passwd,shadow,group,hosts} "$dir/root/etc/"
  make_first_revision "$dir/root/snap/lxd" # snapd may have removed it
  ln -sf /opt/host/usr/bin/date "$dir/root/usr/bin/date"
}
