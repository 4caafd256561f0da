#!/usr/bin/env node
/**
 * The command-line entry point. The first argument after any global options selects a command, and only that command's
 * code is loaded. This file sets the exit code and reports any error that the command did not catch.
 */
import { printStderr, USAGE_EXIT } from './cli/shared/usage-error.ts';
import { splitArguments, type SplitArguments } from './cli/help/command-syntax.ts';
import type { QueryName } from './cli/query/query.ts';
import { readVersion } from './cli/shared/installation.ts';
import { formatCrashLines } from './messages/cli/crash.ts';
import { isCliCommandName, type CliCommandName } from './messages/cli/manual.ts';

type CliCommand = (args: readonly string[]) => Promise<number>;

async function loadQuery(name: QueryName): Promise<CliCommand> {
  const { queryCommand } = await import('./cli/query/query-command.ts');
  return (args) => queryCommand(name, args);
}

async function loadStart(): Promise<CliCommand> {
  const { loadLean, tuneForService } = await import('./cli/shared/lean-loading.ts');
  tuneForService();
  return (await loadLean(() => import('./cli/service/start-command.ts'))).startCommand;
}

/**
 * Loads the code of each command in the manual (`src/messages/cli/manual.ts`). The remaining chat commands go through
 * the running service.
 */
const LOADERS: Readonly<Record<CliCommandName, () => Promise<CliCommand>>> = {
  init: async () => (await import('./cli/init/init-command.ts')).initCommand,
  'service-setup': async () => (await import('./cli/service-setup/service-setup-command.ts')).serviceSetupCommand,
  'update-program': async () => (await import('./cli/init/update-program-command.ts')).updateProgramCommand,
  status: () => loadQuery('status'),
  explain: () => loadQuery('explain'),
  members: () => loadQuery('members'),
  logs: () => loadQuery('logs'),
  instances: () => loadQuery('instances'),
  warnings: () => loadQuery('warnings'),
  operations: () => loadQuery('operations'),
  check: () => loadQuery('check'),
  'ok-to-stop': () => loadQuery('ok-to-stop'),
  runs: () => loadQuery('runs'),
  timeline: () => loadQuery('timeline'),
  console: async () => (await import('./cli/console/console-command.ts')).consoleCommand,
  demo: async () => (await import('./cli/console/demo-command.ts')).demoCommand,
  start: loadStart,
  register: async () => (await import('./cli/admin/register-command.ts')).registerCommand,
  config: async () => (await import('./cli/admin/config-command.ts')).configCommand,
  doctor: async () => (await import('./cli/admin/doctor-command.ts')).doctorCommand,
  reload: async () => (await import('./cli/service/reload-command.ts')).reloadCommand,
  trust: async () => (await import('./cli/admin/trust-command.ts')).trustCommand,
  'member-setup': async () => (await import('./cli/member-setup/member-setup-command.ts')).memberSetupCommand,
  audit: async () => (await import('./cli/records/audit-command.ts')).auditCommand,
  archive: async () => (await import('./cli/records/archive-command.ts')).archiveCommand,
  backup: async () => (await import('./cli/records/backup-command.ts')).backupCommand,
  'backup restore': async () => (await import('./cli/records/backup-command.ts')).restoreCommand,
  rehearsal: async () => (await import('./cli/console/rehearsal-command.ts')).rehearsalCommand,
  completion: async () => (await import('./cli/help/completion-command.ts')).completionCommand,
};

const HELP: ReadonlySet<string> = new Set(['help', '--help', '-h']);
/** The hidden command that the completion scripts call. */
const COMPLETE = '__complete';

async function main({ name, args }: SplitArguments): Promise<number> {
  if (name === '--version' || name === '-v' || name === 'version') {
    process.stdout.write(`${readVersion()}\n`);
    return 0;
  }
  if (name === undefined) return help(undefined, USAGE_EXIT);
  if (name === COMPLETE) return (await import('./cli/help/completion-command.ts')).completeCommand(args);
  if (HELP.has(name)) return help(splitArguments(args).name);
  if (args.some((arg) => arg !== 'help' && HELP.has(arg))) return help(name);
  if (isCliCommandName(name)) return (await LOADERS[name]())(args);
  const exitCode = await (await import('./cli/console/service-command.ts')).serviceCommand(name, args);
  return exitCode ?? (await import('./cli/help/help-command.ts')).reportUnknownCommand(name, args);
}

async function help(name: string | undefined, exitCode = 0): Promise<number> {
  return (await import('./cli/help/help-command.ts')).helpCommand(name, exitCode);
}

/** Flushes standard output and standard error, and then exits explicitly, so that a leaked handle cannot keep the process alive. */
function flushAndExit(code: number): void {
  process.exitCode = code;
  process.stdout.write('', () => process.stderr.write('', () => process.exit(code)));
}

const invocation = splitArguments(process.argv.slice(2));

main(invocation).then(flushAndExit, (error: unknown) => {
  const details = error instanceof Error ? (error.stack ?? error.message) : String(error);
  for (const line of formatCrashLines(details)) printStderr(line);
  // For a monitoring plugin, 1 would mean a warning. 3 means unknown.
  flushAndExit(['status', 'check', 'ok-to-stop'].includes(invocation.name ?? '') ? 3 : 1);
});
