import { expect, test } from 'vitest';
import { COMMANDS } from '../../../../commands/index.ts';
import { buildParserHints, parseLine } from '../../../../src/app/parser/parse.ts';
import { ALL_COMMANDS } from '../../../../src/cli/help/service-syntax.ts';
import { aCluster } from '../../../support/observation/cluster.ts';
import { getCommandName, listInterfaces, NOT_TIMED, READ_ARCHIVE, SCRIPTS, toShellArguments } from './lines.ts';

const LINES = [...SCRIPTS.flat(), READ_ARCHIVE];
const CHAT_LINES = LINES.filter((line) => listInterfaces(line).includes('slack'));

test('every chat command has a line', () => {
  expect(new Set(CHAT_LINES.map(getCommandName))).toEqual(new Set(COMMANDS.map(({ name }) => name)));
});

test('every chat line parses', () => {
  const names = ['prod', 'down'];
  const hints = buildParserHints(
    names.map((name) => ({ ...aCluster(), name })),
    0,
  );
  expect(CHAT_LINES.filter(({ text }) => !parseLine(text, COMMANDS, names, hints).ok)).toEqual([]);
});

test.each(ALL_COMMANDS.filter(({ name }) => !(name in NOT_TIMED)))(
  'lockstep $title has a line, and its lines have only its options',
  ({ title, options }) => {
    const lines = LINES.map(toShellArguments).filter((args) => `${args.join(' ')} `.startsWith(`${title} `));
    expect(lines).not.toEqual([]);
    const used = lines.flat().filter((word) => word.startsWith('--'));
    expect(options.map(({ name }) => name)).toEqual(expect.arrayContaining(used));
  },
);
