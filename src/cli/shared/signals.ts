/** Converts process signals to an `AbortSignal` for graceful shutdown. */
import { setMaxListeners } from 'node:events';
import { isatty } from 'node:tty';

interface SignalOptions {
  readonly interrupts: boolean;
  /**
   * Called on each SIGHUP, except one caused by closing the terminal. If absent, every SIGHUP shuts the process down.
   */
  readonly onHangup?: () => void;
}

/** Returns a signal that fires on SIGTERM, SIGHUP or, with `interrupts`, SIGINT. A second signal exits immediately. */
export function createShutdownSignal({ interrupts, onHangup }: SignalOptions): AbortSignal {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  const hasTerminal = isatty(0);
  const signals = interrupts ? (['SIGINT', 'SIGTERM', 'SIGHUP'] as const) : (['SIGTERM', 'SIGHUP'] as const);
  for (const name of signals) {
    process.on(name, () => {
      // Closing the terminal also sends SIGHUP. In that case standard input has stopped being a TTY, and the process
      // shuts down.
      if (name === 'SIGHUP' && onHangup !== undefined && isatty(0) === hasTerminal) return onHangup();
      if (controller.signal.aborted) process.exit(130);
      controller.abort();
    });
  }
  return controller.signal;
}
