/** `lockstep help`, and the answer to a command that does not exist. */
import { suggest } from '../../app/parser/suggest.ts';
import { findSynonym } from '../../app/parser/synonyms.ts';
import { ARGUMENT_ERRORS } from '../../messages/cli/arguments.ts';
import { toShellName } from '../../messages/cli/manual.ts';
import { COMMAND_OUTLINES } from './catalog.ts';
import { ALL_COMMANDS } from './service-syntax.ts';
import { outputLayout } from '../shared/terminal.ts';
import { reportUsageError } from '../shared/usage-error.ts';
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
  if (toShellName(name) !== name) return reportUsageError(ARGUMENT_ERRORS.unknownCommand(name, toShellName(name)));
  const names = [...ALL_COMMANDS.map((command) => command.name), 'help'];
  // The meaning counts before the spelling, or `report` would suggest `reboot`.
  const [synonym] = findSynonym([name], COMMAND_OUTLINES)?.replacement.split(' ') ?? [];
  const suggestion = synonym === undefined ? suggest(name, names) : toShellName(synonym);
  return reportUsageError(ARGUMENT_ERRORS.unknownCommand(name, suggestion));
}
