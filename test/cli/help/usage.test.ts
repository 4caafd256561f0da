/** The manual of the command line: the help in a terminal, the man page and the files that the package ships. */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { displayWidth } from '../../../src/chat/columns.ts';
import { CLI_COMMANDS, splitArguments } from '../../../src/cli/help/command-syntax.ts';
import { ALL_COMMANDS } from '../../../src/cli/help/service-syntax.ts';
import { QUERIES } from '../../../src/cli/query/query.ts';
import { formatCliCommandHelp, formatCliOverview } from '../../../src/cli/help/usage.ts';
import { SCENARIOS } from '../../../src/simulator/scenarios.ts';
import { PAGES, ROOT } from '../../suites/docs/pages.ts';
import { hasProgram } from '../../support/runner/programs.ts';

describe('the help text', () => {
  test('lists every command within 80 columns', () => {
    const lines = formatCliOverview(80).trimEnd().split('\n');
    expect(Math.max(...lines.map(displayWidth))).toBeLessThanOrEqual(80);
    for (const { spelling } of ALL_COMMANDS) expect(formatCliOverview(80)).toMatch(new RegExp(`^  ${spelling} `, 'm'));
  });

  test("groups the commands as the console's help does, and lists each once", () => {
    const text = formatCliOverview(200);
    const headings = ['Look:', 'Fix:', 'Maintain:', 'Decide:', 'Incidents:', 'Set up and run Lockstep:'];
    expect(text.match(/^\S.*:$/gm)).toEqual([...headings, 'Where to start:']);
    expect(text).toMatch(/^Fix:\n {2}recover /m);
    expect(text.match(/^ {2}[a-z]/gm)).toHaveLength(ALL_COMMANDS.length);
  });

  test('ends with where to start: the demo, the bot, init and the service', () => {
    expect(formatCliOverview(200).trimEnd().split('\n').slice(-4)).toEqual([
      expect.stringMatching(/^ {2}1\. .*"lockstep demo"/),
      expect.stringMatching(/^ {2}2\. .*bot, as docs\/setup\.md/),
      expect.stringMatching(/^ {2}3\. .*"lockstep init /),
      expect.stringMatching(/^ {2}4\. .*"lockstep service-setup /),
    ]);
  });

  test.each(['console', 'rehearsal'])('for %s lists every scenario', (name) => {
    for (const scenario of SCENARIOS) expect(formatCliCommandHelp(name, 80)).toContain(scenario.name);
  });

  test.each(ALL_COMMANDS)('for $name starts with the usage line and fits the terminal width', ({ name, spelling }) => {
    for (const width of [44, 80]) {
      const text = formatCliCommandHelp(name, width) ?? '';
      expect(text).toMatch(new RegExp(`^lockstep ${spelling}\\b`));
      expect(Math.max(...text.split('\n').map(displayWidth))).toBeLessThanOrEqual(width);
    }
  });

  test('is null for an unknown command', () => {
    expect(formatCliCommandHelp('nosuch', 80)).toBeNull();
  });
});

describe('the manual', () => {
  test('describes every option', () => {
    const options = ALL_COMMANDS.flatMap(({ name, options: all }) =>
      all.map((option) => ({ ...option, command: name })),
    );
    expect(options.length).toBeGreaterThan(30);
    expect(options.filter(({ help }) => help === '')).toEqual([]);
  });

  test.each(Object.entries(QUERIES))('lists exactly the options of the chat command %s', async (name, load) => {
    const own = Object.entries((await load()).params).filter(([, { place }]) => place === 'option');
    const listed = CLI_COMMANDS.find((command) => command.name === name)?.options.map((option) => option.name);
    const shellOnly = name === 'explain' ? ['--save'] : [];
    expect(listed).toEqual([...own.map(([option]) => `--${option}`), ...shellOnly, '--json', '--config', '--data']);
  });
});

test.each([
  [['status', 'prod'], 'status', ['prod']],
  [['--config', 'status', '--json', 'runs', 'prod'], 'runs', ['--config', 'status', '--json', 'prod']],
  [['--data=d', 'audit', 'verify'], 'audit', ['--data=d', 'verify']],
  [['--config'], undefined, ['--config']],
])('global options can come before the command in %j', (argv, name, args) => {
  expect(splitArguments(argv)).toEqual({ name, args });
});

describe('the man page', () => {
  const path = join(ROOT, 'docs/lockstep.1');

  test.skipIf(!hasProgram('groff'))('renders without warnings, and shows the usage of every command', () => {
    const groff = spawnSync('groff', ['-man', '-ww', '-Tutf8', '-P-cbou', '-rLL=400n', path], { encoding: 'utf8' });
    expect(groff.stderr).toBe('');
    for (const { spelling, usage } of ALL_COMMANDS) expect(groff.stdout).toContain(`${spelling} ${usage}`);
  });
});

test('the package contains the man page, the completion scripts and every file that its docs link to', () => {
  const { files, man } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const included = files.filter((entry: string) => !entry.startsWith('!'));
  const shipped = execFileSync('find', [...included, '-type', 'f'], { cwd: ROOT, encoding: 'utf8' }).split('\n');
  const links = PAGES.flatMap(({ name, links: all }) =>
    all.filter(({ text }) => !/^(?:https?:|#)/.test(text)).map(({ text }) => join(dirname(name), text)),
  );
  const rules = readFileSync(join(ROOT, 'deploy/prometheus-rules.yaml'), 'utf8');
  const runbooks = [...rules.matchAll(/runbook: (\S+)/g)].map(([, link = '']) => link);
  expect(runbooks).not.toEqual([]);
  const needed = [man[0], 'deploy/completion/_lockstep', ...links, ...runbooks].map((link) => link.split('#')[0]);
  expect(needed.filter((file) => !shipped.includes(file))).toEqual([]);
});
