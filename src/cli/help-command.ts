/** `lockstep help`, and the answer to a command that does not exist. */
import { suggest } from '../app/parser/suggest.ts';
import { ARGUMENT_ERRORS } from '../messages/cli/arguments.ts';
import { ALL_COMMANDS } from './service-syntax.ts';
import { outputLayout } from './terminal.ts';
import { reportUsageError } from './usage-error.ts';
import { formatCliCommandHelp, formatCliOverview } from './usage.ts';

export function helpCommand(name: string | undefined, exitCode = 0): number {
  const width = Math.min(outputLayout().width, 100);
  const text =
    name === undefined || name.startsWith('-') ? formatCliOverview(width) : formatCliCommandHelp(name, width);
  if (text === null) return reportUnknownCommand(name ?? '');
  process.stdout.write(text);
  return exitCode;
}

export function reportUnknownCommand(name: string): number {
  if (name.startsWith('-')) return reportUsageError(ARGUMENT_ERRORS.optionBeforeCommand(name));
  const names = [...ALL_COMMANDS.map((command) => command.name), 'help'];
  return reportUsageError(ARGUMENT_ERRORS.unknownCommand(name, suggest(name, names)));
}
