/** What is said of a word that names no command. */
import type { Problem } from '../../domain/common/problem.ts';
import { noCommandWords } from '../../messages/answers/lines.ts';
import { withoutMarks } from './name-word.ts';
import type { Command } from './command-definition.ts';
import { suggest } from './suggest.ts';
import { bare } from '../../domain/common/rich-text.ts';

export function unknownCommand(name: string, commands: readonly Command[]): Problem {
  const word = withoutMarks(name);
  const meant = commands.find(({ meantBy }) => meantBy?.includes(word.toLowerCase()));
  const names = commands.map((command) => command.name);
  const near = meant?.name ?? suggest(word, names);
  return {
    code: 'unknown-command',
    text: noCommandWords(name, near),
    next: bare(near ?? 'help'),
  };
}
