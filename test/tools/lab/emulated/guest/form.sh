#!/bin/bash
# Forms Ceph, OVN's databases, an Incus cluster and an LXD cluster from the members' directories in /opt/lab/members. This takes seconds
# natively and ten minutes on the guests. It runs in the guests' root, in namespaces of its own, whose one link has all members' addresses.
# usage: form.sh NET
set -eu
net=$1
MEMBERS='m1 m2 m3'
export INCUS_SKIP_INSTANCE_TYPES=true

own() { echo "/opt/lab/members/$1"; }
ovn_remote() { echo "tcp:$net.1:$1,tcp:$net.2:$1,tcp:$net.3:$1"; } # PORT

start_ceph() {
  local member
  for member in $MEMBERS; do start_as "$member" ceph-mon -f -i "$member" --mon-data "$(own "$member")/mon"; done
  ceph config set mon auth_allow_insecure_global_id_reclaim false
  for member in $MEMBERS; do
    ceph osd new "$(cat "$(own "$member")/osd/fsid")" "${member#m}"
    start_as "$member" ceph-osd -f -i "${member#m}" --osd-data "$(own "$member")/osd" --public-addr "$net.${member#m}"
  done
  start_as lab ceph-mgr -f -i lab
  # Debian's manager cannot load its Python modules, none of which is needed.
  ceph health mute MGR_MODULE_DEPENDENCY --sticky
  for pool in incus lxd; do
    ceph osd pool create "$pool" 2
    rbd pool init "$pool"
  done
}

start_ovn() {
  local member name
  for member in $MEMBERS; do
    mkdir -p "/run/$member"
    start_as "$member" ovsdb-server -vconsole:warn --unixctl=none --remote="punix:/run/$member/db.sock" "$(own "$member")/conf.db"
    for name in nb:6641 sb:6642; do
      start_as "$member" ovsdb-server -vconsole:warn --unixctl=none --remote="ptcp:${name#*:}:$net.${member#m}" "$(own "$member")/${name%:*}.db"
    done
  done
  for member in $MEMBERS; do
    ovsdb-client wait "tcp:$net.${member#m}:6641" OVN_Northbound connected
    ovsdb-client wait "tcp:$net.${member#m}:6642" OVN_Southbound connected
  done
  start_as lab ovn-northd -vconsole:warn --unixctl=none --ovnnb-db="$(ovn_remote 6641)" --ovnsb-db="$(ovn_remote 6642)"
  # The guests listen where these rows say. Slow ones stay connected only with long probe intervals.
  ovn-nbctl --db="$(ovn_remote 6641)" --inactivity-probe=60000 set-connection ptcp:6641 -- \
    set NB_Global . options:bfd-min-rx=10000 options:bfd-min-tx=10000 options:northd_probe_interval=30000
  ovn-sbctl --db="$(ovn_remote 6642)" --inactivity-probe=60000 set-connection ptcp:6642
}

# Starts a server under a host name. The list has the newest first, which is the order in which they stop.
start_as() { # HOST COMMAND...
  unshare --uts --mount sh -ec 'hostname "$0"; exec "$@"' "$@" &
  servers=("$!" "${servers[@]}")
}

# Runs the client against a member's daemon.
on() { INCUS_DIR=$(own "$1")/$product LXD_DIR=$(own "$1")/$product timeout 60 "${@:2}"; }

form_cluster() { # PRODUCT CLIENT DAEMON ADMIN...
  local product=$1 client=$2 daemon=$3 admin=("${@:4}") member token
  for member in $MEMBERS; do
    install -d -m 711 "$(own "$member")/$product" "/var/lib/$product" /run/openvswitch
    start_as "$member" sh -ec "mount --bind $(own "$member")/$product /var/lib/$product; mount --bind /run/$member /run/openvswitch
      exec $daemon"
    on "$member" "${admin[@]}" waitready
    if [ "$member" = m1 ]; then
      on m1 "$client" config set "core.https_address=$net.1:8443" images.auto_update_interval=0
      on m1 "$client" cluster enable m1
    else
      token=$(on m1 "$client" cluster add "$member" | tail -1)
      on "$member" "${admin[@]}" init --preseed <<< "cluster: {enabled: true, server_address: $net.${member#m}:8443, cluster_token: $token}"
    fi
  done
  for member in $MEMBERS; do
    on m1 "$client" storage create local dir --target "$member"
    on m1 "$client" storage create rbd ceph "source=$product" --target "$member"
  done
  on m1 "$client" storage create local dir
  on m1 "$client" storage create rbd ceph volume.size=32MiB
  on m1 "$client" profile device add default root disk path=/ pool=rbd
  on m1 "$client" image import /opt/lab/busybox.tar.gz --alias busybox
  # The native member can run no instance.
  on m1 "$client" cluster set m1 scheduler.instance=manual
  # A busy guest misses heartbeats.
  on m1 "$client" config set cluster.offline_threshold=60
  # LXD 5.0 would wait for ovs-vswitchd, which needs the kernel.
  [ "$product" = lxd ] || create_network
  # A daemon that is shut down hands over its database role, and the last one would be the only voter.
  kill -KILL "${servers[@]:0:3}"
  wait "${servers[@]:0:3}" || true
  servers=("${servers[@]:3}")
}

create_network() {
  local member
  on m1 incus config set "network.ovn.northbound_connection=$(ovn_remote 6641)"
  for member in $MEMBERS; do on m1 incus network create uplink --type=physical parent=br-up --target "$member"; done
  on m1 incus network create uplink --type=physical "ipv4.gateway=$net.254/24" "ipv4.ovn.ranges=$net.100-$net.110"
  on m1 incus network create ovn0 --type=ovn network=uplink ipv4.address=10.79.0.1/24 ipv4.nat=true ipv6.address=none
}

servers=()
mkdir -p /run/ceph /run/ovn
ip link set lo up
ip link add eth0 type veth peer name br-up
for member in $MEMBERS; do ip address add "$net.${member#m}/24" dev eth0; done
ip link set eth0 up
ip link set br-up up
start_ceph
start_ovn
form_cluster incus incus '/usr/libexec/incus/incusd --group incus-admin' incus admin
form_cluster lxd lxc 'lxd --group lxd' lxd
for server in "${servers[@]}"; do
  kill "$server"
  wait "$server" || true
done
for member in $MEMBERS; do chown -R ceph:ceph "$(own "$member")"/{mon,osd}; done
find /opt/lab/members -type s -delete
