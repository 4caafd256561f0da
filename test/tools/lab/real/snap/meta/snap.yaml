name: lxd
version: 5.0.2-838e1b2
summary: Debian's LXD with the services of the LXD snap, for Lockstep's lab
base: core22
confinement: devmode
environment:
  LXD_DIR: /var/snap/lxd/common/lxd
  PATH: $SNAP/bin:/usr/sbin:/usr/bin:/sbin:/bin
apps:
  activate:
    command: commands/daemon.activate
    daemon: oneshot
  daemon:
    command: commands/daemon.start
    stop-command: commands/daemon.stop
    reload-command: commands/daemon.reload
    daemon: simple
    restart-condition: on-failure
    stop-timeout: 600s
    plugs: [network-bind]
    sockets:
      unix:
        listen-stream: $SNAP_COMMON/lxd/unix.socket
        socket-mode: 0660
  user-daemon:
    command: commands/user-daemon
    daemon: simple
    restart-condition: on-failure
    stop-timeout: 600s
    plugs: [network-bind]
    sockets:
      unix:
        listen-stream: $SNAP_COMMON/lxd-user/unix.socket
        socket-mode: 0660
  lxc:
    command: commands/lxc
  lxd:
    command: bin/lxd
