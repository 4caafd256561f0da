/** Commands that a person types on a member itself. */
export const START = 'sudo systemctl start --no-block snap.lxd.daemon.unix.socket snap.lxd.daemon.service';
export const START_AGAIN = `sudo systemctl reset-failed snap.lxd.daemon.service && ${START}`;
export const ENABLE_SOCKETS = 'sudo systemctl enable snap.lxd.daemon.unix.socket snap.lxd.user-daemon.unix.socket';
export const RELOAD = 'sudo systemctl reload snap.lxd.daemon';

/** Which LXD runs, and whether one of another package is there. */
export const OTHER_LXD = 'ps -C lxd -o pid,lstart,args; dpkg -l lxd';
