/** What is said of a word that names no command. */
import type { Problem } from '../../domain/base/problem.ts';
import { noCommandWords } from '../../words/answers/lines.ts';
import { withoutMarks } from './name-word.ts';
import type { Command } from '../call/registry.ts';
import { suggest } from './suggest.ts';
import { bare } from '../../domain/base/phrase.ts';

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
