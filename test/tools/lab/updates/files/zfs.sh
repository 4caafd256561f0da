#!/bin/sh
# Stands in for `zfs` and `zpool`, as far as the daemon needs them for a healthy pool that holds no volume.
for name; do :; done
case $* in
  'get '*' name '*) echo "$name" ;;
  'get '*' available '*) echo 10737418240 ;;
  'get '*' used '*) echo 0 ;;
  'status -x '*) echo "pool '$name' is healthy" ;;
esac
