/** Builds the problem for an unknown command name, with a suggestion. */
import type { Problem } from '../../domain/common/problem.ts';
import { formatUnknownCommand } from '../../messages/answers/lines.ts';
import { trimPunctuation } from './name-word.ts';
import type { Command } from './command-definition.ts';
import { suggest } from './suggest.ts';
import { unprefixedCommand } from '../../domain/common/rich-text.ts';

export function unknownCommandProblem(name: string, commands: readonly Command[]): Problem {
  const word = trimPunctuation(name);
  const synonymMatch = commands.find(({ suggestFor }) => suggestFor?.includes(word.toLowerCase()));
  const names = commands.map((command) => command.name);
  const suggestion = synonymMatch?.name ?? suggest(word, names);
  return {
    code: 'unknown-command',
    text: formatUnknownCommand(name, suggestion),
    next: unprefixedCommand(suggestion ?? 'help'),
  };
}
