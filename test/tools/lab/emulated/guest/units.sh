#!/bin/sh
# Replaces the units of Open vSwitch and OVN, whose scripts start hundreds of processes, and trims the boot. Runs in the guests' root.
set -eu
cd /etc/systemd/system

add_unit() { # NAME AFTER SERVICE-LINES
  printf '[Unit]\nAfter=%s\nBefore=incus.service lxd.service\n[Service]\nEnvironmentFile=/etc/lab.env\n%s\n' "$2" "$3" > "$1.service"
  ln -s "../$1.service" multi-user.target.wants/
}

add_drop_in() { # UNIT LINES
  mkdir -p "$1.d"
  printf '%s\n' "$2" > "$1.d/lab.conf"
}

# shellcheck disable=SC2016 # systemd expands the variables.
{
  add_unit lab-network '' 'Type=oneshot
RemainAfterExit=yes
ExecStart=ip address add ${ADDRESS}/24 dev eth0
ExecStart=ip link set eth0 up
ExecStart=ip link set eth1 up'
  add_unit lab-ovsdb lab-network.service 'Type=forking
RuntimeDirectory=openvswitch
ExecStart=ovsdb-server --detach --remote=punix:/run/openvswitch/db.sock /var/lib/lab/conf.db'
  add_unit lab-vswitchd lab-ovsdb.service 'ExecStart=ovs-vswitchd --pidfile -vconsole:warn -vsyslog:off'
  add_unit lab-ovn-controller 'lab-vswitchd.service lab-ovn-sb.service' 'ExecStart=ovn-controller -vconsole:warn -vsyslog:off'
}
for database in nb:OVN_Northbound,NB_Global sb:OVN_Southbound,SB_Global; do
  name=${database%:*}
  add_unit "lab-ovn-$name" lab-network.service "ExecStart=ovsdb-server -vconsole:warn -vsyslog:off --unixctl=/run/ovn/ovn${name}_db.ctl \
--remote=punix:/run/ovn/ovn${name}_db.sock --remote=db:${database#*:},connections /var/lib/lab/$name.db"
done
add_unit lab-log-qemu '' 'ExecStart=bash /opt/lab/log-qemu.sh'
echo 'd /run/ovn' > /etc/tmpfiles.d/ovn.conf

for unit in ceph-mon@ ceph-osd@ incus lxd; do add_drop_in "$unit.service" '[Unit]
After=lab-network.service'; done
# A daemon gives QEMU 5 s for its feature checks, which is enough only if the emulator has translated QEMU's code before.
for unit in incus lxd; do
  printf '%s\n' '[Service]' 'CPUWeight=1000' 'Environment=INCUS_SKIP_INSTANCE_TYPES=true' \
    "ExecStartPre=-/bin/sh -c 'echo quit | qemu-system-x86_64 -S -nodefaults -display none -M q35 -accel kvm -monitor stdio'" \
    >> "$unit.service.d/lab.conf"
done

: > /etc/fstab
for unit in systemd-udev-trigger.service systemd-binfmt.service systemd-pstore.service getty.target \
  user@.service serial-getty@ttyS0.service e2scrub_reap.service ldconfig.service rbdmap.service ceph-crash.service ceph-mgr.target \
  openvswitch-switch.service ovsdb-server.service ovs-vswitchd.service ovs-record-hostname.service ovn-host.service ovn-central.service \
  smartmontools.service nvmefc-boot-connections.service nvmf-autoconnect.service blk-availability.service lvm2-monitor.service \
  lxc.service lxc-net.service lxc-monitord.service timers.target; do
  ln -sf /dev/null "$unit"
done
# The first boot enables one of the two products.
rm -f ./*.wants/incus* ./*.wants/lxd*
mkdir -p ../system-generators
ln -s /dev/null ../system-generators/systemd-ssh-generator
sed -i /pam_systemd/d /etc/pam.d/common-session
sed -i /pam_motd/d /etc/pam.d/sshd
find /etc/apparmor.d -maxdepth 1 -type f ! -name '*lxc*' -delete
