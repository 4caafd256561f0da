/**
 * What the service tells systemd of itself: that it is ready, that its loop still turns, what is under way (for whoever is about to
 * restart it), and that it ends. Says nothing where nobody supervises.
 */
import { createClock } from '../adapters/system/clock.ts';
import { createSupervisorLine } from '../adapters/system/supervisor.ts';
import { visibleLine } from '../chat/visible.ts';
import type { Supervisor } from '../config/supervisor.ts';
import { OPEN_STATES } from '../domain/run/run.ts';
import type { Store } from '../ports/store.ts';
import type { Log } from '../ports/system.ts';
import { endingStatus, underWayWords } from '../messages/cli/service.ts';

export interface Supervised {
  /** Not ready yet, for a reason that passes by itself. */
  waits(reason: string): void;
  ready(): void;
  /** The service's loop went round once more. */
  turned(store: Pick<Store, 'listRuns'>): Promise<void>;
  /** Resolves when it was said. */
  ends(): Promise<void>;
}

/** So much more time for the start; the next try is far sooner. */
const PATIENCE_US = 60_000_000;

export function createSupervised(supervisor: Supervisor | null, log: Log): Supervised {
  const line = supervisor === null ? null : createSupervisorLine({ ...supervisor, clock: createClock(), log });
  let status = underWayWords([]);
  let isEnding = false;
  return {
    waits(reason) {
      void line?.tell(`STATUS=Waiting: ${visibleLine(reason)}`, `EXTEND_TIMEOUT_USEC=${PATIENCE_US}`);
    },
    ready() {
      void line?.tell('READY=1', `STATUS=${status}`);
    },
    async turned(store) {
      if (line === null) return;
      try {
        status = underWayWords(await store.listRuns({ states: OPEN_STATES }));
      } catch {
        // A disk that is full is not mended by another start: what it said last stays, and the loop turns.
      }
      // To systemd a sign of life that comes now would begin the watch anew, and nobody would feed it.
      if (!isEnding) await line.alive(status);
    },
    async ends() {
      isEnding = true;
      await line?.tell('STOPPING=1', 'WATCHDOG_USEC=0', `STATUS=${endingStatus()}`);
    },
  };
}
