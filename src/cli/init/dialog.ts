/** The output and the prompts of `init` and `update-program`. Every line is escaped, because many contain text from members. */
import { createInterface } from 'node:readline/promises';
import { Writable } from 'node:stream';
import { toVisibleLine } from '../../chat/visible.ts';
import type { Hint } from '../../text/hint.ts';

export interface Dialog {
  /** False if there is no terminal. Nothing may be asked then. */
  readonly isInteractive: boolean;
  print(...lines: readonly string[]): void;
  /** Returns an empty string at the end of input. */
  ask(question: string): Promise<string>;
  /** Anything but an explicit yes counts as no. */
  confirm(question: string): Promise<boolean>;
  /** Reads a line without showing it. Returns an empty string at the end of input. */
  askSecret(question: string): Promise<string>;
}

export function createDialog(): Dialog {
  return {
    isInteractive: process.stdin.isTTY,
    print(...lines) {
      for (const line of lines) process.stdout.write(`${toVisibleLine(line)}\n`);
    },
    ask: (question) => readLine(question, process.stdout),
    confirm: async (question) => /^\s*y(?:es)?\s*$/i.test(await readLine(question, process.stdout)),
    async askSecret(question) {
      // Echo is turned off before the question appears, so that a fast answer is not shown.
      const answer = readLine('', new Writable({ write: (_chunk, _encoding, done) => done() }));
      process.stdout.write(`${toVisibleLine(question)} `);
      return answer.finally(() => process.stdout.write('\n'));
    },
  };
}

export function printFailures(dialog: Dialog, failures: readonly Hint[]): void {
  for (const { text, next } of failures) dialog.print('', text, `Next: ${next}`);
}

async function readLine(question: string, output: Writable): Promise<string> {
  const terminal = createInterface({ input: process.stdin, output, terminal: true, historySize: 0 });
  // In raw mode, Ctrl-C arrives as input instead of as a signal.
  terminal.on('SIGINT', () => process.kill(process.pid, 'SIGINT'));
  try {
    return await new Promise<string>((resolve) => {
      terminal.once('close', () => resolve(''));
      terminal.question(`${toVisibleLine(question)} `).then(resolve, () => resolve(''));
    });
  } finally {
    terminal.close();
  }
}
