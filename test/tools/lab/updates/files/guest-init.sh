#!/bin/sh
# The init of a container with a network: a DHCP client and a web server. It exits when the daemon shuts the container down.
if [ "${1:-}" = bound ]; then
  # shellcheck disable=SC2154 # udhcpc sets these, and calls this file as its script.
  ip address add "$ip/$mask" dev "$interface" && ip route add default via "$router"
fi
[ $$ = 1 ] || exit 0
trap exit PWR TERM INT
ip link set lo up
ip link set eth0 up
udhcpc -f -q -i eth0 -T 1 -A 2 -s /sbin/init &
httpd -h /tmp
[ ! -x /etc/rc.local ] || /etc/rc.local &
while :; do sleep 3600 & wait; done
