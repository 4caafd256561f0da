#!/bin/sh
# On an update, waits for two minutes or until /run/lab-slow.continue exists.
[ -n "$2" ] || exit 0
echo started >> /var/log/lab-slow.log
for _ in $(seq 120); do
  [ ! -e /run/lab-slow.continue ] || break
  sleep 1
done
echo finished >> /var/log/lab-slow.log
