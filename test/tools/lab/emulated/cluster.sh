# What is done to the members before they are saved.
# shellcheck shell=bash

# Gives the native member its own files, without the services that need a guest's kernel or devices.
prepare_native_member() {
  mkdir -p "$LAB/$NATIVE"/{upper,work,root}
  # shellcheck disable=SC2016
  unshare --mount --propagation private sh -ec 'cd "$0"
    mount -t overlay -o "lowerdir=$1,upperdir=upper,workdir=work,redirect_dir=on" disk root
    sh root/opt/lab/first-boot.sh root "$2" "$3"
    for unit in $4; do ln -sf /dev/null "root/etc/systemd/system/$unit"; done' "$LAB/$NATIVE" "$NATIVE_LAYERS" "$NATIVE" "$PACKAGING" \
    "$MASKED_UNITS $(echo lab-{network,vswitchd,ovn-controller,log-qemu}.service)"
}

await_cluster() {
  local member
  for member in $(members); do wait_for "$BOOT_SECONDS" "the daemon of $member" on "$member" "${ADMIN[@]}" waitready --timeout 120; done
  wait_for 300 'the members to be online' all_online
  wait_for 300 'Ceph to be healthy' is_ceph_clean
  # A daemon that has started before Ceph tries its pool again once a minute.
  for member in $(members); do wait_for 300 "the pool of $member" has_pool "$member"; done
}

has_pool() { on "$1" "$CLIENT" storage show rbd --target "$1" | grep -qx 'status: Created' || { sleep 5 && false; }; }

is_ceph_clean() {
  run_native timeout 60 ceph status -f json | /usr/bin/python3 -Ic 'import json, sys
status = json.load(sys.stdin)
states = [group["state_name"] for group in status["pgmap"]["pgs_by_state"]]
sys.exit(status["health"]["status"] != "HEALTH_OK" or states != ["active+clean"])' || { sleep 5 && false; }
}

# On m2 and on Ceph: the container `web` with the custom volume `data`, and the virtual machine `vm1`. That has no operating system, and in
# SeaBIOS it is nearly idle. LXD 5.0 lacks security.csm, but QEMU uses SeaBIOS if it gets no firmware drives.
create_instances() {
  local network=--network=ovn0 firmware=security.csm=true
  [ "$PACKAGING" != lxd ] || network='' firmware=$'raw.qemu.conf=[drive][0]\n[drive][1]'
  # shellcheck disable=SC2016
  on m2 sh -ec '$0 storage volume create rbd data
    $0 init busybox web --target m2 $1
    $0 config device add web data disk pool=rbd source=data path=/data
    $0 start web
    $0 init vm1 --empty --vm --target m2 -c migration.stateful=true -c "$2" -c security.secureboot=false \
      -c limits.memory=128MiB -d root,size=16MiB -d root,size.state=200MiB
    $0 start vm1' "$CLIENT" "$network" "$firmware" < /dev/null > /dev/null
}
