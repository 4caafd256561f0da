/** `lockstep help`, and the answer to a command that does not exist. */
import { isVersion } from '../../app/parser/parse-value.ts';
import { suggest } from '../../app/parser/suggest.ts';
import { matchSynonym, normalizeWord } from '../../app/parser/synonyms.ts';
import { matchTopics } from '../../app/parser/topic.ts';
import { ARGUMENT_ERRORS } from '../../messages/cli/arguments.ts';
import { toShellName } from '../../messages/cli/manual.ts';
import { QUESTION_WORDS } from '../../messages/input-words.ts';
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

export function reportUnknownCommand(name: string, args: readonly string[] = []): number {
  if (name.startsWith('-')) return reportUsageError(ARGUMENT_ERRORS.optionBeforeCommand(name));
  if (toShellName(name) !== name) return reportUsageError(ARGUMENT_ERRORS.unknownCommand(name, toShellName(name)));
  return reportUsageError(ARGUMENT_ERRORS.unknownCommand(name, suggestCommand(name, args)));
}

/** The meaning counts before the spelling, or `report` would suggest `reboot`. The first word of a question is no typo. */
export function suggestCommand(name: string, args: readonly string[]): string | null {
  const names = [...ALL_COMMANDS.map((command) => command.name), 'help'];
  const words = [name, ...args].join(' ').split(' ').map(normalizeWord);
  const toName = (line: string): string => toShellName(line.split(' ')[0] ?? '');
  const [synonym] = matchSynonym(words, COMMAND_OUTLINES);
  if (synonym !== undefined) return toName(synonym.replacement);
  // `check` needs a version.
  const topics = matchTopics(words).filter((line) => line !== 'check' || words.some(isVersion));
  const topic = topics.map(toName).find((command) => names.includes(command)) ?? null;
  return QUESTION_WORDS.has(words[0] ?? '') ? topic : (suggest(name, names) ?? topic);
}
