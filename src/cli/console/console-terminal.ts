/** The terminal or pipe of `lockstep console`, whether it runs Lockstep itself or is attached to the service. */
import { isatty } from 'node:tty';
import { COMMANDS } from '../../../commands/index.ts';
import { createConsoleChat, type ConsoleChat, type ConsoleChatOptions } from '../../adapters/console/chat.ts';
import { runInteractive, type InteractiveOptions } from '../../adapters/console/interactive.ts';
import { createOutput, type TerminalOutput } from '../../adapters/console/output.ts';
import { runPiped } from '../../adapters/console/piped.ts';
import { wrap } from '../../adapters/console/word-wrap.ts';
import { createClock } from '../../adapters/system/clock.ts';
import type { RunState } from '../../domain/run/run.ts';
import { formatStdoutWriteError } from '../../messages/cli/console.ts';
import { isScreen, outputLayout } from '../shared/terminal.ts';
import { printStderr, reportFailure } from '../shared/usage-error.ts';

export const UNSUCCESSFUL_STATES: ReadonlySet<RunState> = new Set(['accepted', 'failed', 'paused', 'stale']);

export interface ConsoleTerminal {
  readonly isInteractive: boolean;
  readonly output: TerminalOutput;
  readonly chat: ConsoleChat;
}

export function openConsoleTerminal(options: Pick<ConsoleChatOptions, 'json' | 'filesDirectory'>): ConsoleTerminal {
  const isInteractive = isatty(0) && isatty(1) && !options.json;
  const output = createOutput(process.stdout, isInteractive && isScreen());
  const chat = createConsoleChat({ ...options, output, clock: createClock(), layout: outputLayout });
  return { isInteractive, output, chat };
}

export function printGreeting({ isInteractive, output }: ConsoleTerminal, greeting: string): void {
  if (isInteractive)
    output.print(wrap(`${greeting} Type "help" to list the commands.`, outputLayout().width).join('\n'));
  else printStderr(greeting);
}

/** Passes standard input to the session until it ends or `stop` fires. */
export function readCommands(
  { isInteractive, output, chat }: ConsoleTerminal,
  options: Pick<InteractiveOptions, 'session' | 'stop' | 'exitNotice'>,
  { clusters, members }: Omit<InteractiveOptions['completion'], 'commands'>,
): Promise<void> {
  if (!isInteractive) return runPiped(process.stdin, options.session, options.stop);
  const completion = { commands: COMMANDS, clusters, members };
  return runInteractive({ ...options, input: process.stdin, stdout: process.stdout, output, chat, completion });
}

/**
 * Reports a failed write to standard output and returns true if there was one. The work itself is recorded, but a
 * calling program must not mistake missing output for success.
 */
export function reportLostOutput(output: TerminalOutput): boolean {
  const reason = output.failure();
  if (reason !== null) reportFailure(formatStdoutWriteError(reason));
  return reason !== null;
}
