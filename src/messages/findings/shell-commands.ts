/** Commands that a person types on a member itself. */
export const START_LXD_COMMAND = 'sudo systemctl start --no-block snap.lxd.daemon.unix.socket snap.lxd.daemon.service';
export const RESET_AND_START_LXD_COMMAND = `sudo systemctl reset-failed snap.lxd.daemon.service && ${START_LXD_COMMAND}`;
export const ENABLE_SOCKETS_COMMAND =
  'sudo systemctl enable snap.lxd.daemon.unix.socket snap.lxd.user-daemon.unix.socket';
export const RELOAD_LXD_COMMAND = 'sudo systemctl reload snap.lxd.daemon';

/** Which LXD runs, and whether one of another package is there. */
export const FIND_OTHER_LXD_COMMAND = 'ps -C lxd -o pid,lstart,args; dpkg -l lxd';
