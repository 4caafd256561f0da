/** The commands that a card suggests, as a user at a shell sees them. */
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { renderMessage } from '../../../src/adapters/console/render.ts';
import { PLAIN } from '../../../src/adapters/console/style.ts';
import { buildCommandActions } from '../../../src/app/button-tokens/command-button.ts';
import { code, fields, message, nextCommand, note } from '../../../src/chat/build.ts';
import type { Block } from '../../../src/chat/message.ts';
import {
  formatConsoleCommand,
  formatShellHint,
  quoteForShell,
  toShellMessage,
  toShellNext,
} from '../../../src/cli/shared/shell-hints.ts';

const PATHS = { config: undefined, data: '/my data', clustersPath: '/etc/lockstep/clusters.yaml' };
const CONSOLE = "console -- --config /etc/lockstep/clusters.yaml --data '/my data'";

function render(...blocks: readonly Block[]): string {
  const card = toShellMessage(message('', 'neutral', blocks), PATHS);
  return renderMessage(card, { width: 200, style: PLAIN }).join('\n');
}

test.each(['plain/path.yaml', 'a b', "it's", '$(id) `id` *', '~x', ''])('a shell reads %j back unchanged', (word) => {
  expect(execFileSync('sh', ['-c', `printf '[%s]' ${quoteForShell(word)}`], { encoding: 'utf8' })).toBe(`[${word}]`);
});

test('a command of the command line repeats the paths that the user passed', () => {
  expect(render(nextCommand('explain prod'))).toMatch(/lockstep explain prod --data '\/my data'$/);
});

test('a console command comes with the command that opens the console on the real clusters', () => {
  const text = render(nextCommand('approve r4k2x9a'));
  expect(text).toContain('approve r4k2x9a (in the console)');
  expect(text).toContain(CONSOLE);
});

test('a next step that needs the console is the only one that is offered', () => {
  const actions = buildCommandActions('key', [
    { label: 'Plan recovery', line: 'recover prod' },
    { label: 'Explain', line: 'explain prod' },
  ]);
  const lines = renderMessage(toShellMessage(message('', 'neutral', [], actions), PATHS), { width: 200, style: PLAIN });
  expect(lines.filter((line) => /Next: |Or: /.test(line))).toEqual([
    expect.stringMatching(/Next: .*console.*, then type: recover prod$/),
  ]);
});

test('commands inside a sentence are rewritten, and output from members is not', () => {
  const text = render(
    note('3 more lines not shown: /lxd explain prod'),
    fields([['Rollback', 'To plan the same patch again: /lxd recover prod']]),
    code('said: /lxd status'),
  );
  expect(text).toContain("lockstep --data '/my data' explain prod");
  expect(text).toContain(CONSOLE);
  expect(text.match(/\/lxd \w+/g)).toEqual(['/lxd status']);
});

test('a command that is wider than the terminal stays on one line', () => {
  const card = toShellMessage(message('', 'neutral', [nextCommand('timeline production --format html')]), PATHS);
  expect(renderMessage(card, { width: 40, style: PLAIN }).at(-1)).toMatch(/ timeline production --format html/);
});

test('in JSON, only a command that the card suggests is rewritten', () => {
  const card = message('', 'neutral', [nextCommand('status prod')]);
  expect(toShellNext('Wait: status prod', card, PATHS)).toMatch(/^Wait: .*lockstep status prod --data '\/my data'$/);
  expect(toShellNext('Run systemctl status lxd', card, PATHS)).toBe('Run systemctl status lxd');
});

test('the restore of a member is not shown as the shell command that restores a backup', () => {
  const card = toShellMessage(message('', 'neutral', [nextCommand('restore prod m2')]), PATHS);
  expect(renderMessage(card, { width: 200, style: PLAIN }).join('\n')).toMatch(/Next: restore prod m2 .*console/);
});

test('the name is repeated for the commands that accept --as', () => {
  const paths = { ...PATHS, data: undefined, hasService: true, as: 'dana' };
  expect(formatShellHint('approve r4k2x9a --break-glass', paths)).toMatch(/ approve r4k2x9a --as dana --break-glass$/);
  expect(toShellNext('Or /lxd abort r4k2x9a', message('', 'neutral', []), paths)).toMatch(/ abort --as dana r4k2x9a$/);
  expect(formatConsoleCommand(paths)).toMatch(/ --as dana$/);
  for (const line of ['status prod', 'runs', 'help recover'])
    expect(formatShellHint(line, paths)).not.toContain('--as');
});
