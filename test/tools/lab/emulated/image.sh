# Builds the disk, kernel and initramfs that the guests start from, and the same files as a layer for the native member. Whatever needs no
# kernel is prepared here, at native speed.
# shellcheck shell=bash
IMAGE_SOURCES=("$HERE"/real/debian-root.sh "$HERE"/emulated/{root.sh,image.sh,guest/*})
IMAGE=$(cache_of guest-image "${IMAGE_SOURCES[@]}")
CEPH_ID=10c057e9-0000-4000-8000-000000000000

list_addresses() { for member in $(members); do printf "$1\n" "$(ip_of "$member")"; done | paste -sd,; } # FORMAT
ovn_remote() { list_addresses "tcp:%s:$1"; }                                                             # PORT

build_image() (
  local work=$1.work
  rm -rf --one-file-system "$work"
  mkdir -p "$1" "$work"/{upper,work,root}
  trap 'rm -rf --one-file-system "$work"' EXIT
  ssh-keygen -q -t ed25519 -N '' -C root -f "$1/root.key"
  print_ceph_conf > "$1/ceph.conf"
  # The mounts end with this shell.
  unshare --mount --propagation private bash -euc "$(declare -f; declare -p HERE LAB NET CEPH_ID GUEST_ROOT); fill_image '$1' '$work'" \
    > "$work.log" 2>&1 || fail "the image could not be built: see $work.log"
  rm "$work.log"
  mv "$work/upper" "$1/layer"
)

fill_image() { # DIRECTORY WORK
  local member
  mount -t overlay -o "lowerdir=$GUEST_ROOT,upperdir=$2/upper,workdir=$2/work" disk "$2/root"
  cd "$2/root" || exit
  mount -t proc proc proc
  install -D -m 600 "$1/root.key.pub" root/.ssh/authorized_keys
  cp "$1/ceph.conf" etc/ceph/
  chroot . ceph-authtool --create-keyring etc/ceph/ceph.client.admin.keyring --gen-key -n client.admin
  chroot . sh < "$HERE/emulated/guest/units.sh"
  # Without address space randomization, the emulator can reuse translated code. Both network cards are on one bridge.
  printf '%s\n' kernel.randomize_va_space=0 net.ipv4.conf.all.arp_ignore=1 > etc/sysctl.d/lab.conf
  printf '%s\n' kvm_amd vhost_vsock rbd openvswitch > etc/modules-load.d/lab.conf
  # The faster of two equally secure key exchanges.
  echo 'KexAlgorithms curve25519-sha256' > etc/ssh/sshd_config.d/lab.conf
  install -D -t opt/lab "$HERE"/emulated/guest/{first-boot,log-qemu}.sh
  build_container_image opt/lab/busybox.tar.gz usr/bin/busybox
  prepare_kernel "$1"
  for member in $(members); do prepare_member "$member" "/opt/lab/members/$member" "$1"; done
  form_natively
  umount proc
  touch etc/.updated var/.updated
  mke2fs -q -t ext4 -E lazy_itable_init=0,lazy_journal_init=0 -d . "$1/disk.raw" 12G
}

# Without /dev/kvm, and without the capabilities that would reach beyond the namespaces. LXD would leave a chroot at its start.
form_natively() {
  # shellcheck disable=SC2016
  unshare --mount --net --ipc --pid --fork --kill-child sh -ec 'mount --rbind . .; cd "$PWD"
    mount -t proc proc proc
    mount --bind dev dev
    mount -t sysfs -o ro sysfs sys
    mount -t cgroup2 -o ro cgroup2 sys/fs/cgroup
    for directory in run tmp root var/log; do mount -t tmpfs tmpfs "$directory"; done
    cp "$0" tmp/form.sh
    pivot_root . mnt
    umount -l /mnt
    exec setpriv --bounding-set -sys_time,-sys_module,-sys_rawio,-syslog,-mac_admin \
      env -i PATH=/usr/sbin:/usr/bin HOME=/root timeout 600 bash /tmp/form.sh "$1"' "$HERE/emulated/guest/form.sh" "$NET" < /dev/null
}

# Decompresses the modules that a member loads, and builds the initramfs.
prepare_kernel() { # DIRECTORY
  local version module index=10
  version=$(ls usr/lib/modules)
  list_modules() { chroot . modprobe -S "$version" --show-depends -a "$@" | awk '$1 == "insmod" && !seen[$2]++ { print "." $2 }'; }
  list_modules ext4 crc32c_generic virtio_blk virtio_net kvm_amd vhost_vsock vhost_net rbd openvswitch vport_geneve veth tun nf_tables \
    autofs4 | xargs xz -d
  chroot . depmod "$version"
  mkdir -p tmp/initrd/{bin,dev,proc,disk,modules}
  for module in $(list_modules crc32c_generic ext4 virtio_blk virtio_net); do cp "$module" "tmp/initrd/modules/$((index++))"; done
  cp usr/bin/busybox tmp/initrd/bin/
  install "$HERE/emulated/guest/init" tmp/initrd/
  chroot . sh -c 'cd /tmp/initrd && find . | busybox cpio -o -H newc' > "$1/initrd"
  rm -r tmp/initrd
  cp "boot/vmlinuz-$version" "$1/vmlinuz"
}

prepare_member() { # MEMBER DIRECTORY-IN-THE-GUEST IMAGE
  local member=$1 own=$2 address
  address=$(ip_of "$1")
  mkdir -p ".$own"/{etc,ssh,mon,osd}
  echo "$member" > ".$own/etc/hostname"
  echo "ADDRESS=$address" > ".$own/etc/lab.env"
  printf '127.0.0.1 localhost\n127.0.1.1 %s\n' "$member" > ".$own/etc/hosts"
  tr -d - < /proc/sys/kernel/random/uuid > ".$own/etc/machine-id"
  ssh-keygen -q -t ed25519 -N '' -C "$member" -f ".$own/ssh/ssh_host_ed25519_key"
  echo "$address $(cut -d' ' -f1,2 ".$own/ssh/ssh_host_ed25519_key.pub")" >> "$3/known_hosts"
  prepare_ceph "$member" "$own"
  prepare_ovn "$member" "$own"
}

# A monitor and an OSD.
prepare_ceph() { # MEMBER DIRECTORY
  local member monitors=()
  for member in $(members); do monitors+=(--addv "$member" "[v2:$(ip_of "$member"):3300,v1:$(ip_of "$member"):6789]"); done
  chroot . monmaptool --create --clobber --fsid "$CEPH_ID" --set-min-mon-release reef "${monitors[@]}" /tmp/monmap
  chroot . ceph-mon --mkfs -d -i "$1" --monmap /tmp/monmap --mon-data "$2/mon"
  chroot . ceph-osd --mkfs -d --no-mon-config -i "${1#m}" --osd-data "$2/osd"
}

# A server of each of OVN's two clustered databases, and a chassis with the uplink bridge br-up.
prepare_ovn() { # MEMBER DIRECTORY
  local address name schema port
  address=$(ip_of "$1")
  while read -r name schema port; do
    if [ "$1" = m1 ]; then
      chroot . ovsdb-tool --election-timer=10000 create-cluster "$2/$name.db" "/usr/share/ovn/ovn-$name.ovsschema" "tcp:$address:$port"
    else
      chroot . ovsdb-tool join-cluster "$2/$name.db" "$schema" "tcp:$address:$port" "tcp:$(ip_of m1):$port"
    fi
  done <<< $'nb OVN_Northbound 6643\nsb OVN_Southbound 6644'
  chroot . ovsdb-tool create "$2/conf.db"
  chroot . ovsdb-server --remote=punix:/tmp/db.sock --unixctl=/tmp/db.ctl "$2/conf.db" --run "ovs-vsctl --db=unix:/tmp/db.sock --no-wait \
    init -- add-br br-up -- add-port br-up eth1 -- set Open_vSwitch . other_config:max-revalidator=10000 other_config:stats-update-interval=60000 \
    external_ids:system-id=$(cat /proc/sys/kernel/random/uuid) \
    external_ids:hostname=$1 external_ids:ovn-encap-type=geneve external_ids:ovn-encap-ip=$address \
    external_ids:ovn-remote-probe-interval=30000 'external_ids:ovn-remote=\"$(ovn_remote 6642)\"'"
}

# No authentication and long timeouts, because the guests are slow and their clocks jump when they resume. Little logging, because
# each entry keeps all monitors busy.
print_ceph_conf() {
  cat << END
[global]
fsid = $CEPH_ID
mon_host = $(list_addresses %s)
auth_cluster_required = none
auth_service_required = none
auth_client_required = none
ms_async_op_threads = 1
log_to_file = false
debug_rocksdb = 0/0
$(printf 'debug_%s = 0/0\n' mon paxos osd bluestore bluefs auth monc)
mon_cluster_log_to_file = false
mon_clock_drift_allowed = 10
mon_data_avail_warn = 1
mon_data_avail_crit = 1
mon_lease = 15
mon_election_timeout = 10
mon_osd_report_timeout = 1000000000
mon_mgr_beacon_grace = 120
mgr_tick_period = 10
mon_warn_on_slow_ping_time = 60000
mon_warn_on_too_few_osds = false
mon_warn_pg_not_scrubbed_ratio = 0
mon_warn_pg_not_deep_scrubbed_ratio = 0
mon_pg_warn_min_per_osd = 0
mon_osd_min_down_reporters = 1
mon_osd_adjust_heartbeat_grace = false
osd_heartbeat_grace = 40
osd_pool_default_size = 3
osd_pool_default_min_size = 2
osd_pool_default_pg_autoscale_mode = off
# Debian's default is a relative path, with which no RBD image can be created.
osd_class_dir = /usr/lib/x86_64-linux-gnu/rados-classes
osd_class_load_list = hello lock rbd
osd_op_queue = wpq
osd_op_num_shards = 1
osd_op_num_threads_per_shard = 1
osd_scrub_min_interval = 1000000000
osd_scrub_max_interval = 1000000000
osd_deep_scrub_interval = 1000000000
bluestore_block_size = 2147483648
bluestore_cache_trim_interval = 5
bluestore_cache_autotune = false
bluestore_cache_size = 67108864
bdev_enable_discard = false
[mgr]
mgr_data = /tmp
clog_to_monitors = false
END
}
