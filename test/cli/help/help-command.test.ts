/** The command that a shell suggests for words that are no command. */
import { expect, test } from 'vitest';
import { suggestCommand } from '../../../src/cli/help/help-command.ts';

test.each([
  ['updates', 'status'],
  ['pending updates prod', 'status'],
  ['security updates', 'status'],
  ['any security updates?', 'status'],
  ['are we patched?', 'status'],
  ['can we update prod?', 'status'],
  ['patch prod', 'update-hosts'],
  ['update prod', 'update-hosts'],
  ['update lxd', 'upgrade'],
  ['update-host prod', 'update-hosts'],
  ['staus prod', 'status'],
  ['frobnicate prod', null],
])('"%s" suggests %s', (line, command) => {
  const [name, ...args] = line.split(' ');
  expect(suggestCommand(name, args)).toBe(command);
});

test('a question can be quoted', () => {
  expect(suggestCommand('are we patched?', [])).toBe('status');
});
