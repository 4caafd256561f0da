/** Shell commands that findings tell the operator to run on a member. */
export const START_LXD_COMMAND = 'sudo systemctl start --no-block snap.lxd.daemon.unix.socket snap.lxd.daemon.service';
export const RESET_AND_START_LXD_COMMAND = `sudo systemctl reset-failed snap.lxd.daemon.service && ${START_LXD_COMMAND}`;
export const ENABLE_SOCKETS_COMMAND =
  'sudo systemctl enable snap.lxd.daemon.unix.socket snap.lxd.user-daemon.unix.socket';
export const RELOAD_LXD_COMMAND = 'sudo systemctl reload snap.lxd.daemon';

/** Shows which LXD process is running, and whether LXD is also installed from apt. */
export const FIND_OTHER_LXD_COMMAND = 'ps -C lxd -o pid,lstart,args; dpkg -l lxd';

export const LXD_DIRECTORY = '/var/snap/lxd/common/lxd';

/** Ends a daemon that does not react to a reload. systemd restarts it, and instances keep running. */
export const KILL_LXD_COMMAND = 'sudo kill -9 $(sudo cat /var/snap/lxd/common/lxd.pid)';

/** Stops LXD and its instances, and keeps it from starting after a reboot. */
export const FENCE_LXD_COMMAND = 'sudo snap stop --disable lxd';
