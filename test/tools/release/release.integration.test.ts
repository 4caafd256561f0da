/** Runs `npm run affected` on a small repository, and checks the `@covers` lines of this one. */
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../../support/runner/build.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { readWorkingTree, selectFiles } from './inputs.js';
import { SELECTIONS } from './selection.ts';
import { estimated, measured } from './usual-minutes.json';

const REBOOT = 'test/suites/reboot.lab.test.ts';
const SHELLS = 'test/suites/shells.qualification.test.ts';
const EVERYTHING = 'test/suites/all.long.test.ts';
const FILES = {
  'src/reboot/rules.ts': 'rules',
  'src/restart/rules.ts': 'rules',
  [EVERYTHING]: '/** @covers src/re* */',
  [REBOOT]: "/**\n * @covers src/reboot\n */\nload('../support/cluster.ts');",
  [SHELLS]: '/**\n * @covers deploy/sudoers src/*.sh\n */',
  'test/support/cluster.ts': "load('../tools/lab/shell.ts', `../fixtures/frames/${name}`);",
  'test/tools/lab/shell.ts': "load('../../support/cluster.ts');",
};

/** Commits FILES to main, and starts a branch. */
function createRepository() {
  const folder = makeTemporaryDirectory();
  onTestFinished(() => folder.remove());
  const options = { cwd: folder.path, encoding: 'utf8', env: { PATH: process.env['PATH'] } };
  const git = (...args) => execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=', ...args], options);
  function change(path, text = '\n') {
    mkdirSync(dirname(join(folder.path, path)), { recursive: true });
    appendFileSync(join(folder.path, path), text);
  }
  function commit() {
    git('add', '--all');
    git('commit', '--quiet', '--message', 'Change');
  }
  function run(...args) {
    const result = spawnSync(
      process.execPath,
      [fileURLToPath(new URL('affected.js', import.meta.url)), ...args],
      options,
    );
    return { ...result, tests: result.stdout.match(/test\/.+/g) ?? [] };
  }
  git('init', '--quiet', '--initial-branch=main');
  for (const [path, text] of Object.entries(FILES)) change(path, text);
  commit();
  git('switch', '--quiet', '--create', 'work');
  return { git, change, commit, run };
}

test.for([
  ['docs/setup.md', []],
  ['src/reboot/README.md', []],
  ['src/reboot/rules.ts', [REBOOT, EVERYTHING]],
  ['src/rebooted.ts', [EVERYTHING]],
  ['src/member/new.sh', [SHELLS]],
  ['package-lock.json', []],
  ['test/support/unused.ts', []],
  ['test/tools/lab/host/up.sh', [REBOOT]],
  ['test/fixtures/frames/one', [REBOOT]],
  [SHELLS, [SHELLS]],
] as const)('a change of %s affects %j, the most specific first', ([path, tests]) => {
  const { change, run } = createRepository();
  change(path);
  expect(run()).toMatchObject({ status: 0, tests });
});

test('a test that has changed itself comes first, with its usual time', () => {
  const { change, run } = createRepository();
  change('src/reboot/rules.ts');
  change(EVERYTHING);
  expect(run()).toMatchObject({ tests: [EVERYTHING, REBOOT], stdout: expect.stringMatching(/^ +~\d+ min {2}test/) });
});

test('a file that was moved affects the tests of its old path, and its new path is reported as not covered', () => {
  const { git, commit, run } = createRepository();
  git('mv', 'src/reboot/rules.ts', 'src/rules.ts');
  commit();
  expect(run()).toMatchObject({ tests: [REBOOT, EVERYTHING], stderr: expect.stringContaining('\n  src/rules.ts') });
});

test('a deleted helper affects the tests that use it', () => {
  const { git, run } = createRepository();
  git('rm', '--quiet', 'test/support/cluster.ts');
  expect(run().tests).toEqual([REBOOT]);
});

test('an unknown base is refused', () => {
  expect(createRepository().run('mian')).toMatchObject({ status: 2, tests: [] });
});

describe.skipIf(!existsSync(join(ROOT, '.git')))('in this repository', () => {
  test('every test file outside the gate covers something, and only paths that exist', () => {
    const tree = readWorkingTree();
    const tests = tree.slowTests;
    expect(tests).not.toEqual([]);
    expect(tests.filter((file) => tree.listCovered([file]).length === 0)).toEqual([]);
    expect(tree.listCovered(tests).filter((pattern) => selectFiles(tree.files, [pattern]).length === 0)).toEqual([]);
  });

  test('the release check and the table of times name only files that exist', () => {
    const { files } = readWorkingTree();
    const selected = Object.values(SELECTIONS).flatMap((selection) => Object.keys(selection.files));
    const timed = Object.keys({ ...measured, ...estimated }).filter((name) => name.includes('/'));
    expect([...selected, ...timed].filter((file) => !files.includes(file))).toEqual([]);
  });
});
