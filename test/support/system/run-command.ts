/** Runs a command without blocking the test's servers, and answers its prompts. */
import { spawn, type SpawnOptions } from 'node:child_process';

export interface CommandResult {
  readonly code: number | null;
  /** Standard output and standard error. */
  readonly output: string;
}

/** A prompt to wait for, and the line to type at it. */
export type Answer = readonly [prompt: RegExp, line: string];

/** The input ends after the last answer. */
export function runCommand(
  program: string,
  args: readonly string[],
  { answers = [], ...options }: Pick<SpawnOptions, 'cwd' | 'env'> & { readonly answers?: readonly Answer[] } = {},
): Promise<CommandResult> {
  const child = spawn(program, args, options);
  const pending = [...answers];
  let [output, answeredUpTo] = ['', 0];
  const receive = (text: string): void => {
    output += text;
    const [prompt, line] = pending[0] ?? [];
    if (prompt?.test(output.slice(answeredUpTo)) === true) {
      answeredUpTo = output.length;
      pending.shift();
      child.stdin.write(`${line}\r`);
    }
    if (pending.length === 0) child.stdin.end();
  };
  child.stdin.on('error', () => undefined);
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', receive);
  receive('');
  return new Promise((resolve) =>
    child.once('close', (code) => resolve({ code, output: output.replaceAll('\r', '') })),
  );
}
