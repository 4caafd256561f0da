/** Messages for findings about a daemon that runs but does not respond. */
import { formatDuration } from '../../text/time.ts';
import { listTruncated, joinSentences } from '../../text/grammar.ts';
import type { FindingMessages } from './types.ts';

export const STUCK_DAEMON_MESSAGES: FindingMessages<'socket-missing' | 'daemon-stopping' | 'daemon-hung'> = {
  'socket-missing': ({ members }, pkg) => ({
    title: `${pkg.product} is running on ${listTruncated(members)} but its socket is not responding`,
    cause:
      `The service is active and the process is running, but the unix socket is missing, refuses connections or does not respond. ` +
      `The socket unit may be stopped, the socket file may have been deleted, or the daemon may be hung. ` +
      `Without the socket, neither local tools nor Lockstep can query this daemon.`,
  }),

  'daemon-stopping': ({ members, says: { forMs, hasExited } }, pkg) => {
    const names = listTruncated(members);
    return {
      title: `${pkg.product} ${forMs === null ? 'is' : 'has been'} shutting down on ${names}${forMs === null ? '' : ` for ${formatDuration(forMs)}`}`,
      cause:
        hasExited && pkg.hasSnapd
          ? `The daemon on ${names} has exited, but the snap's stop script is still running. It shuts down LXCFS and unmounts file systems, and LXD cannot start until it ends.`
          : `${pkg.product} on ${names} was asked to stop and takes no new requests, but its process has not exited. ` +
            `It waits for running operations such as "${pkg.client} exec" sessions, by default for 5 min, and at a host shutdown also for its instances.`,
    };
  },

  'daemon-hung': ({ members, says: { of, pid, silentMs } }, pkg) => {
    const names = listTruncated(members);
    const silence =
      silentMs === null ? null : `The cluster has had no heartbeat from it for ${formatDuration(silentMs)}.`;
    const impact = `All ${pkg.product} commands on ${names} hang, but instances keep running.`;
    if (of === 'suspended') {
      return {
        title: `${pkg.product} is frozen on ${names}: its process is suspended`,
        cause: joinSentences(`A signal or a debugger has stopped process ${pid}.`, silence, impact),
      };
    }
    return {
      title: `${pkg.product} is hung on ${names}: it is running but does not respond`,
      cause: joinSentences(
        of === 'uninterruptible'
          ? `Process ${pid} is blocked in the kernel, usually on unresponsive storage, and cannot be ended until that responds.`
          : `The service is active and process ${pid} exists, but it does not answer on its socket, so it would not react to a request to restart either.`,
        silence,
        impact,
      ),
    };
  },
};
