#!/bin/bash
# A real LXD cluster on this machine: N members, each with its own namespaces, root directory, sshd and LXD daemon. Their systemd and
# snapd are stand-ins, or with LOCKSTEP_LAB_KIND=real the real programs. Kind `emulated` is the production lab, `storage` the storage lab,
# and `grub` one member with Incus that boots from its disk.
#   lab.sh up [N]             members m1..mN, clustered, all on revision 502 (LXD 5.0.2, 318 API extensions)
#   lab.sh on MEMBER CMD...   run a command on a member as root
#   lab.sh disk MEMBER CMD... run a command in a member's file system only; also works when it is powered off
#   lab.sh power-off MEMBER   cut a member's power            lab.sh power-on MEMBER   restore it
#   lab.sh unplug MEMBER      pull a member's network cable  lab.sh plug MEMBER       reconnect it
#   lab.sh reset              restore every member to its state at the end of `up`
#   lab.sh down               tear down the lab
#   lab.sh kernel MEMBER      install a newer Debian kernel on an emulated member, which boots it at its next reboot
#   lab.sh pair               fetch Debian 13's LXD, a second real build: later labs offer it as revision 503
#   lab.sh prepare            build the root file system of real members, which `up` otherwise does the first time
#   lab.sh rust [CMD...]      fetch uutils and sudo-rs, and run a command on the host with them instead of coreutils and sudo
#   lab.sh mirror             start an apt mirror on the bridge, and print its URL
#   lab.sh fetch PATH...      add Debian's files to that mirror, such as debian-security/pool/...
#   lab.sh month              publish a month's updates for members like Ubuntu
#   lab.sh sweep              remove data directories left by killed tests that no guard cleaned up
# Environment: LOCKSTEP_LAB_DIR, LOCKSTEP_LAB_NET (first three octets of a /24), LOCKSTEP_LAB_TAG (part of network link names).
# Two labs can run concurrently if all three differ. LOCKSTEP_LAB_OWNER: PID of a process that the lab must not outlive.
# LOCKSTEP_LAB_PACKAGING, for real members: snap (default), signed (the snap from the lab's own store), Debian's packages incus (6.0),
# incus-7, incus-next (the newest) or lxd, or zabbly, which imitates Zabbly's packages of Incus 6.0. Emulated and storage: incus or lxd.
# LOCKSTEP_LAB_SYSTEM, for real members: debian (default), or ubuntu, which configures Debian's packages as on an Ubuntu server.
# LOCKSTEP_LAB_STANDBYS: cluster.max_standby, set before the members join, because lowering it demotes no online member.
# LOCKSTEP_LAB_BARE=yes, for real members: the daemons are left as installed, without a cluster or an instance.
# For stand-in members only:
# LOCKSTEP_LAB_STOP_SECONDS: stop timeout before the daemon is killed. LOCKSTEP_LAB_BUILDS: a directory of real builds, each as
# REVISION/lxd and REVISION/version with its libraries next to it. LOCKSTEP_LAB_TOOLS: a directory overlaid on each member's /usr.
# LOCKSTEP_LAB_BASE: the directory of one such build, on which the cluster is created instead of the installed LXD.
# LOCKSTEP_LAB_RUST: the Debian release that "rust" downloads its packages from (default: trixie).
set -eu
HERE=$(cd "$(dirname "$0")" && pwd)
for part in common packages builds rust mirror up cluster down guard; do
  # shellcheck source=/dev/null
  . "$HERE/host/$part.sh"
done
# Each kind of member has a directory whose members.sh defines require_member_support, make_store, install_member, has_booted,
# finish_cluster, reset, release_member, on and in_hardware. One that replaces start_cluster needs no finish_cluster.
case $KIND:$PACKAGING in
  stand-in:snap | real:snap | real:signed | real:incus | real:incus-7 | real:incus-next | real:lxd | real:zabbly | emulated:incus | emulated:lxd) ;;
  storage:incus | storage:lxd | grub:incus) ;;
  *) fail "LOCKSTEP_LAB_KIND=$KIND and LOCKSTEP_LAB_PACKAGING=$PACKAGING are no known combination: see the top of $0" ;;
esac
case $KIND:$SYSTEM in
  *:debian | real:ubuntu) ;;
  *) fail "LOCKSTEP_LAB_SYSTEM must be debian, or ubuntu for real members, not $SYSTEM for $KIND members" ;;
esac
# shellcheck source=/dev/null
. "$HERE/$KIND/members.sh"

case "${1:-}" in
  up) up "${2:-3}" ;;
  down) require_host; down ;;
  guard) guard ;;
  prepare) require_host; require_member_support ;;
  kernel) install_kernel "$2" ;;
  pair) fetch_pair ;;
  rust) shift; rust "$@" ;;
  mirror) start_mirror ;;
  fetch) shift; fetch_missing_files "$@" ;;
  month) [ "$SYSTEM" = ubuntu ] || fail "these updates need members like Ubuntu: set LOCKSTEP_LAB_SYSTEM=ubuntu for a new lab"; publish_month ;;
  sweep) sweep_data ;;
  on) shift; on "$@" ;;
  unplug) ip link set "$(port_of "$2")" down ;;
  plug) ip link set "$(port_of "$2")" up ;;
  reset) reset ;;
  disk) shift; in_hardware "$@" ;;
  power-off) power_off "$2" ;;
  power-on) power_on "$2" ;;
  *) sed -n '2,21s/^# \{0,1\}//p' "$0"; exit 2 ;;
esac
