#!/bin/sh
# own-users.sh DIR COMMAND...: runs COMMAND with DIR/passwd, DIR/shadow and DIR/sudoers mounted over the system files, DIR/home as /home,
# and syslog captured in DIR/syslog. Run it in a private mount namespace, so that the mounts do not affect the host and end with the command.
set -eu
dir=$1
shift
for name in passwd shadow sudoers; do mount --bind "$dir/$name" "/etc/$name"; done
mount --bind "$dir/home" /home
mkdir "$dir/dev"
mount -t tmpfs -o mode=755 tmpfs "$dir/dev"
for name in null zero full random urandom tty; do
  : > "$dir/dev/$name"
  mount --bind "/dev/$name" "$dir/dev/$name"
done
mkdir "$dir/dev/pts" "$dir/dev/shm"
mount -t devpts -o newinstance,ptmxmode=0666,mode=620,gid=5 devpts "$dir/dev/pts"
mount -t tmpfs -o mode=1777 tmpfs "$dir/dev/shm"
ln -s pts/ptmx "$dir/dev/ptmx"
ln -s /proc/self/fd "$dir/dev/fd"
mount --rbind "$dir/dev" /dev
python3 -c '
import os, socket, sys
log = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
log.bind("/dev/log")
os.chmod("/dev/log", 0o666)
if os.fork(): sys.exit()
log.settimeout(1)
while os.path.exists(sys.argv[1]):
    try: message = log.recv(65536)
    except socket.timeout: continue
    with open(sys.argv[1], "ab") as file: file.write(message.rstrip(b"\0\n") + b"\n")
' "$dir/syslog"
exec "$@"
