# Runs commands on a guest, as root over SSH with the key of its image.
# shellcheck shell=bash

# All commands share one connection per member, because a login is slow. It does not outlive a reboot by more than its keepalive.
ssh_to() { # MEMBER ARGUMENT...
  ssh -F /dev/null -i "$IMAGE/root.key" -o IdentitiesOnly=yes -o BatchMode=yes -o "UserKnownHostsFile=$LAB/known_hosts" -o ConnectTimeout=30 \
    -o ControlMaster=auto -o "ControlPath=$LAB/$1/ssh" -o ControlPersist=600 -o ServerAliveInterval=5 -o ServerAliveCountMax=12 \
    -o LogLevel=error "root@$(ip_of "$1")" "${@:2}" 9>&-
}

close_connection() { ssh_to "$1" -O exit 2> /dev/null || true; }

has_booted() { ssh_to "$2" -n true || { sleep 1 && false; }; } # PID MEMBER

on() {
  init_of "$1" > /dev/null || { close_connection "$1" && fail "$1 is switched off"; }
  ssh_to "$1" "$(printf '%q ' "${@:2}")"
}

in_hardware() { on "$@"; }
