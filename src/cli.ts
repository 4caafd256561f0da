#!/usr/bin/env node
/**
 * The command line: the first word chooses, and only what that needs is loaded. Owns the exit code and the last boundary: what
 * nobody caught ends here with one sentence.
 */
import { complain, tell, USAGE_EXIT } from './cli/complain.ts';
import { readVersion } from './cli/version.ts';
import { crashLines } from './messages/cli/crash.ts';

type Run = (args: readonly string[]) => Promise<number>;

const COMMANDS: Readonly<Record<string, () => Promise<Run>>> = {
  console: async () => (await import('./cli/console.ts')).consoleCommand,
  demo: async () => (await import('./cli/demo.ts')).demoCommand,
  start: async () => (await import('./cli/start.ts')).startCommand,
  register: async () => (await import('./cli/register.ts')).registerCommand,
  doctor: async () => (await import('./cli/doctor.ts')).doctorCommand,
  reload: async () => (await import('./cli/reload-command.ts')).reloadCommand,
  trust: async () => (await import('./cli/trust.ts')).trustCommand,
  audit: async () => (await import('./cli/audit.ts')).auditCommand,
  archive: async () => (await import('./cli/archive.ts')).archiveCommand,
  backup: async () => (await import('./cli/backup.ts')).backupCommand,
  restore: async () => (await import('./cli/backup.ts')).restoreCommand,
  rehearsal: async () => (await import('./cli/rehearsal.ts')).rehearsalCommand,
};

const HELP: ReadonlySet<string> = new Set(['help', '--help', '-h']);

async function main(argv: readonly string[]): Promise<number> {
  const [word, ...args] = argv;
  if (word === '--version' || word === '-v' || word === 'version') {
    process.stdout.write(`${readVersion()}\n`);
    return 0;
  }
  if (word === undefined) return help(undefined, USAGE_EXIT);
  if (HELP.has(word)) return help(args[0]);
  if (args.some((arg) => arg !== 'help' && HELP.has(arg))) return help(word);
  const load = Object.hasOwn(COMMANDS, word) ? COMMANDS[word] : undefined;
  if (load === undefined) return unknownCommand(word);
  return (await load())(args);
}

async function help(word: string | undefined, exitCode = 0): Promise<number> {
  const { commandUsage, overview } = await import('./cli/usage.ts');
  const { outputLayout } = await import('./cli/terminal.ts');
  const width = Math.min(outputLayout().width, 100);
  const text = word === undefined || word.startsWith('-') ? overview(width) : commandUsage(word, width);
  if (text === null) return unknownCommand(word ?? '');
  process.stdout.write(text);
  return exitCode;
}

async function unknownCommand(word: string): Promise<number> {
  const { ARGUMENT_FAULTS } = await import('./messages/cli/arguments.ts');
  const { COMMANDS: typed } = await import('../commands/index.ts');
  if (typed.some(({ name }) => name === word)) {
    const { commandLine } = await import('./cli/installation.ts');
    return complain(ARGUMENT_FAULTS.typedInChat(word, commandLine('console')));
  }
  const { suggest } = await import('./app/parser/suggest.ts');
  return complain(ARGUMENT_FAULTS.noCommand(word, suggest(word, [...Object.keys(COMMANDS), 'help'])));
}

/** What was written is flushed first; a handle that somebody left open doesn't keep the process. */
function end(code: number): void {
  process.exitCode = code;
  process.stdout.write('', () => process.exit(code));
}

main(process.argv.slice(2)).then(end, (error: unknown) => {
  const what = error instanceof Error ? (error.stack ?? error.message) : String(error);
  for (const line of crashLines(what)) tell(line);
  end(1);
});
