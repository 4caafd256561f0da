#!/bin/bash
# A guest's /usr/local/bin/ceph, which passes its arguments to ceph-relay.py.
exec 3<> /dev/tcp/10.77.0.254/6700
echo "${*@Q}" >&3
IFS= read -r -d '' -u 3 code && IFS= read -r -d '' -u 3 errors || exit 1
printf %s "$errors" >&2
cat <&3
exit "$code"
