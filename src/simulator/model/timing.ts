/**
 * Durations in the simulation, in ms. Startup and restart times are those of a small real cluster. Only the two waits
 * in the snap's stop script (5 and 9 minutes on a real host) are shortened.
 */
export interface Timing {
  /** The time from process start until the daemon answers on its Unix socket. */
  readonly listenMs: number;
  /**
   * The time from process start until the first attempt to find a leader. A pseudo-random delay of up to `jitterMs` is
   * added.
   */
  readonly connectMs: number;
  readonly jitterMs: number;
  readonly retryMs: number;
  readonly electionMs: number;
  /** How long a daemon waits on the connection to a leader that has vanished, and up to how much longer. */
  readonly deadConnectionMs: number;
  readonly deadConnectionJitterMs: number;
  readonly transactionMs: number;
  /** The time from a passed startup check until the daemon is ready. */
  readonly readyMs: number;
  /** The time from a failed startup check until the daemon exits. */
  readonly failMs: number;
  readonly cleanExitMs: number;
  readonly instanceStopMs: number;
  /** systemd's RestartSec plus the run time of the snap's start script. */
  readonly restartMs: number;
  readonly recheckMs: number;
  readonly heartbeatMs: number;
  readonly offlineMs: number;
  readonly stopShutdownMs: number;
  readonly stopRefreshMs: number;
  /** The start and stop timeouts of a package's service. */
  readonly startTimeoutMs: number;
  readonly stopTimeoutMs: number;
  readonly outOfDateMs: number;
  /** The duration of snapd's work between stopping and starting LXD. */
  readonly copyMs: number;
  /** The time to download a whole snap from the snap store. */
  readonly downloadMs: number;
  /** The time that apt takes to install a host's updates. */
  readonly installMs: number;
}

export const TIMING: Timing = {
  listenMs: 250,
  connectMs: 600,
  jitterMs: 400,
  retryMs: 300,
  electionMs: 200,
  deadConnectionMs: 14_000,
  deadConnectionJitterMs: 22_000,
  transactionMs: 4,
  readyMs: 400,
  failMs: 300,
  cleanExitMs: 400,
  instanceStopMs: 800,
  restartMs: 300,
  recheckMs: 60_000,
  heartbeatMs: 10_000,
  offlineMs: 20_000,
  stopShutdownMs: 15_000,
  stopRefreshMs: 15_000,
  startTimeoutMs: 600_000,
  stopTimeoutMs: 330_000,
  outOfDateMs: 30_000,
  copyMs: 3000,
  downloadMs: 2000,
  installMs: 2000,
};
