#!/usr/bin/env node
/**
 * The command-line entry point. The first argument selects a command, and only that command's code is loaded. This file
 * sets the exit code and reports any error that the command did not catch.
 */
import { reportUsageError, printStderr, USAGE_EXIT } from './cli/usage-error.ts';
import { readVersion } from './cli/installation.ts';
import { formatCrashLines } from './messages/cli/crash.ts';

type CliCommand = (args: readonly string[]) => Promise<number>;

const COMMANDS: Readonly<Record<string, () => Promise<CliCommand>>> = {
  console: async () => (await import('./cli/console-command.ts')).consoleCommand,
  demo: async () => (await import('./cli/demo-command.ts')).demoCommand,
  start: async () => (await import('./cli/start-command.ts')).startCommand,
  register: async () => (await import('./cli/register-command.ts')).registerCommand,
  doctor: async () => (await import('./cli/doctor-command.ts')).doctorCommand,
  reload: async () => (await import('./cli/reload-command.ts')).reloadCommand,
  trust: async () => (await import('./cli/trust-command.ts')).trustCommand,
  audit: async () => (await import('./cli/audit-command.ts')).auditCommand,
  archive: async () => (await import('./cli/archive-command.ts')).archiveCommand,
  backup: async () => (await import('./cli/backup-command.ts')).backupCommand,
  restore: async () => (await import('./cli/backup-command.ts')).restoreCommand,
  rehearsal: async () => (await import('./cli/rehearsal-command.ts')).rehearsalCommand,
};

const HELP: ReadonlySet<string> = new Set(['help', '--help', '-h']);

async function main(argv: readonly string[]): Promise<number> {
  const [commandName, ...args] = argv;
  if (commandName === '--version' || commandName === '-v' || commandName === 'version') {
    process.stdout.write(`${readVersion()}\n`);
    return 0;
  }
  if (commandName === undefined) return help(undefined, USAGE_EXIT);
  if (HELP.has(commandName)) return help(args[0]);
  if (args.some((arg) => arg !== 'help' && HELP.has(arg))) return help(commandName);
  const load = Object.hasOwn(COMMANDS, commandName) ? COMMANDS[commandName] : undefined;
  if (load === undefined) return unknownCommand(commandName);
  return (await load())(args);
}

async function help(commandName: string | undefined, exitCode = 0): Promise<number> {
  const { formatCliCommandHelp, formatCliOverview } = await import('./cli/usage.ts');
  const { outputLayout } = await import('./cli/terminal.ts');
  const width = Math.min(outputLayout().width, 100);
  const text =
    commandName === undefined || commandName.startsWith('-')
      ? formatCliOverview(width)
      : formatCliCommandHelp(commandName, width);
  if (text === null) return unknownCommand(commandName ?? '');
  process.stdout.write(text);
  return exitCode;
}

async function unknownCommand(commandName: string): Promise<number> {
  const { ARGUMENT_ERRORS } = await import('./messages/cli/arguments.ts');
  const { COMMANDS: typed } = await import('../commands/index.ts');
  if (typed.some(({ name }) => name === commandName)) {
    const { formatCliCommand } = await import('./cli/installation.ts');
    return reportUsageError(ARGUMENT_ERRORS.chatOnlyCommand(commandName, formatCliCommand('console')));
  }
  const { suggest } = await import('./app/parser/suggest.ts');
  return reportUsageError(
    ARGUMENT_ERRORS.unknownCommand(commandName, suggest(commandName, [...Object.keys(COMMANDS), 'help'])),
  );
}

/** Flushes standard output and then exits explicitly, so that a leaked handle cannot keep the process alive. */
function flushAndExit(code: number): void {
  process.exitCode = code;
  process.stdout.write('', () => process.exit(code));
}

main(process.argv.slice(2)).then(flushAndExit, (error: unknown) => {
  const details = error instanceof Error ? (error.stack ?? error.message) : String(error);
  for (const line of formatCrashLines(details)) printStderr(line);
  flushAndExit(1);
});
