/** The help shows two-word spellings of three commands, and the released one-word spellings keep their meaning. */
import { expect, test } from 'vitest';
import { splitArguments } from '../../../src/cli/help/command-syntax.ts';

test.each([
  ['backup create x.db', 'backup', 'x.db'],
  ['backup x.db', 'backup', 'x.db'],
  ['backup create', 'backup', 'create'],
  ['backup restore --data dir', 'backup', 'restore --data dir'],
  ['--data dir backup restore x.db', 'restore', '--data dir x.db'],
  ['restore x.db', 'restore', 'x.db'],
  ['config reload', 'reload', ''],
  ['reload', 'reload', ''],
  ['config validate', 'config', 'validate'],
])('"%s" runs %s with "%s"', (line, name, args) => {
  const split = splitArguments(line.split(' '));
  expect([split.name, split.args.join(' ')]).toEqual([name, args]);
});
