/** The process's signals as an abort signal: whoever works drains, then the process ends. */
import { setMaxListeners } from 'node:events';
import { isatty } from 'node:tty';

interface Signals {
  readonly interrupts: boolean;
  /** Called at each SIGHUP that does not come from a terminal that was closed; without it every SIGHUP ends the process. */
  readonly onHangup?: () => void;
}

/** Fires once at SIGINT (where `interrupts`), SIGTERM or SIGHUP. A second signal ends the process at once. */
export function onSignals({ interrupts, onHangup }: Signals): AbortSignal {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  const hasTerminal = isatty(0);
  const signals = interrupts ? (['SIGINT', 'SIGTERM', 'SIGHUP'] as const) : (['SIGTERM', 'SIGHUP'] as const);
  for (const name of signals) {
    process.on(name, () => {
      // A terminal that was closed is none any more.
      if (name === 'SIGHUP' && onHangup !== undefined && isatty(0) === hasTerminal) return onHangup();
      if (controller.signal.aborted) process.exit(130);
      controller.abort();
    });
  }
  return controller.signal;
}
