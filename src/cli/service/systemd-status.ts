/**
 * Sends the service's state to systemd: readiness, watchdog pings, shutdown, and a status line that lists active runs
 * for operators who are about to restart it. Does nothing without a supervisor.
 */
import { createClock } from '../../adapters/system/clock.ts';
import { createSystemdNotifier } from '../../adapters/system/systemd-notifier.ts';
import { toVisibleLine } from '../../chat/visible.ts';
import type { SystemdSettings } from '../../config/systemd.ts';
import { OPEN_STATES } from '../../domain/run/run.ts';
import type { Store } from '../../ports/store.ts';
import type { Log } from '../../ports/system.ts';
import { formatShutdownStatus, formatActiveRuns } from '../../messages/cli/service.ts';

export interface SystemdStatus {
  /** Reports that startup is delayed by a transient problem. */
  waiting(reason: string): void;
  ready(): void;
  /** Pings the systemd watchdog and updates the status line after an iteration of the service's periodic loop. */
  heartbeat(store: Pick<Store, 'listRuns'>): Promise<void>;
  /** Reports the shutdown, and resolves once the notification has been sent. */
  stopping(): Promise<void>;
}

/**
 * How much each failed startup attempt with `--wait` extends systemd's start timeout, in microseconds. The next attempt
 * comes much sooner.
 */
const START_EXTENSION_US = 60_000_000;

export function createSystemdStatus(supervisor: SystemdSettings | null, log: Log): SystemdStatus {
  const notifier = supervisor === null ? null : createSystemdNotifier({ ...supervisor, clock: createClock(), log });
  let status = formatActiveRuns([]);
  let isShuttingDown = false;
  return {
    waiting(reason) {
      void notifier?.send(`STATUS=Waiting: ${toVisibleLine(reason)}`, `EXTEND_TIMEOUT_USEC=${START_EXTENSION_US}`);
    },
    ready() {
      void notifier?.send('READY=1', `STATUS=${status}`);
    },
    async heartbeat(store) {
      if (notifier === null) return;
      try {
        status = formatActiveRuns(store.listRuns({ states: OPEN_STATES }));
      } catch {
        // If the runs cannot be read, keep the previous status and still ping the watchdog, because a restart would not
        // fix a full disk.
      }
      // A ping during shutdown would re-arm the systemd watchdog, and no further pings would follow.
      if (!isShuttingDown) await notifier.heartbeat(status);
    },
    async stopping() {
      isShuttingDown = true;
      await notifier?.send('STOPPING=1', 'WATCHDOG_USEC=0', `STATUS=${formatShutdownStatus()}`);
    },
  };
}
