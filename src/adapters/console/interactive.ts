/**
 * A person at a terminal: prompt, history, TAB, Ctrl-C. One may type at any time; whoever enters the next line no longer waits for a run
 * that is under way. The first Ctrl-C during a command ends the waiting as well, not the work; at the prompt it says how to leave. A
 * button that needs a confirmation asks for it.
 */
import { createInterface, type Interface, type Key } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { howToLeaveWords, noLongerWaitingWords, nothingDoneWords } from '../../messages/cli/terminal.ts';
import type { ConsoleChat } from './chat.ts';
import { complete, type CompletionSource } from './complete.ts';
import type { TerminalOutput } from './output.ts';
import type { Screen, TypedLine } from './screen.ts';
import type { ConsoleSession } from './session.ts';

export interface InteractiveOptions {
  readonly input: Readable;
  readonly stdout: Writable;
  readonly output: TerminalOutput;
  readonly session: ConsoleSession;
  readonly chat: ConsoleChat;
  readonly completion: CompletionSource;
  /** Fires when the process is asked to end. */
  readonly stop: AbortSignal;
  /** What leaving means for a run that is under way. */
  readonly afterwards: string;
}

export async function runInteractive(options: InteractiveOptions): Promise<void> {
  const { session, output, stop } = options;
  const terminal = createInterface({
    input: options.input,
    output: options.stdout,
    completer: (line: string) => complete(line, options.completion),
    historySize: 500,
    removeHistoryDuplicates: true,
  });
  const typed = typedLine(terminal, options.stdout);
  const state = { busy: new AbortController(), working: true };
  /** Without a screen a prompt would stand in the middle of what is said. */
  const work = (): void => {
    state.busy = new AbortController();
    state.working = true;
    if (output.screen === undefined) output.typing(null);
  };
  const wait = (): void => {
    state.working = false;
    terminal.setPrompt(`${session.name}> `);
    output.typing(typed);
  };
  terminal.on('SIGINT', () => {
    if (state.working && !state.busy.signal.aborted) {
      output.print(noLongerWaitingWords());
      state.busy.abort();
    } else {
      output.print(howToLeaveWords(options.afterwards));
    }
  });
  terminal.on('line', () => {
    if (state.working) state.busy.abort();
  });
  terminal.on('close', () => output.typing(null));
  if (output.screen !== undefined) makeWay(terminal, options.input, output.screen);
  stop.addEventListener('abort', () => terminal.close(), { once: true });
  await session.settle(stop);
  wait();
  for await (const line of terminal) {
    if (/^\s*(?:exit|quit|\/exit|\/quit)\s*$/i.test(line)) break;
    work();
    const go = await confirmed(line, options, terminal);
    if (go) await session.line(line, AbortSignal.any([state.busy.signal, stop]));
    else output.print(nothingDoneWords());
    if (stop.aborted) break;
    wait();
  }
  terminal.close();
}

function typedLine(terminal: Interface, stdout: Writable): TypedLine {
  const rowsAbove = (): number => terminal.getCursorPos().rows;
  return {
    rowsAbove,
    draw() {
      // Readline goes up by as many rows before it draws.
      stdout.write('\n'.repeat(rowsAbove()));
      terminal.prompt(true);
    },
  };
}

/** Keys at which readline or the shell goes on in another row. */
const LEAVE_ROW: ReadonlySet<string> = new Set(['return', 'enter', 'tab']);
const LEAVE_ROW_WITH_CTRL: ReadonlySet<string> = new Set(['l', 'z']);

/** What still changes is out of the way while the cursor moves by another hand than the screen's. */
function makeWay(terminal: Interface, input: Readable, screen: Screen): void {
  input.prependListener('keypress', (_text: string | undefined, key: Key | undefined) => {
    const name = key?.name ?? '';
    if (!LEAVE_ROW.has(name) && !(key?.ctrl === true && LEAVE_ROW_WITH_CTRL.has(name))) return;
    screen.lift();
    setImmediate(() => screen.draw());
  });
  // Back in the foreground, below what the shell has said.
  terminal.on('SIGCONT', () => screen.draw());
}

async function confirmed(line: string, { chat, output }: InteractiveOptions, terminal: Interface): Promise<boolean> {
  const button = /^\s*[1-9][0-9]{0,2}\s*$/.test(line) ? chat.button(Number(line)) : null;
  if (button === null || button.confirm === null) return true;
  output.print(button.confirm.text);
  const answer = await new Promise<string>((resolve) => {
    terminal.question(`${button.confirm?.title ?? button.label} [y/N] `, resolve);
  });
  return /^\s*y(?:es)?\s*$/i.test(answer);
}
