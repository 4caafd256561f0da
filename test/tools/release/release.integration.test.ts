/** Runs the release tools on a small repository, and checks the `@covers` lines of this one. */
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ROOT } from '../../support/runner/build.ts';
import { makeTemporaryDirectory } from '../../support/system/temporary-directory.ts';
import { readTree, selectFiles } from './inputs.js';

const REBOOT = 'test/suites/reboot.lab.test.ts';
const SHELLS = 'test/suites/shells.qualification.test.ts';
const ALWAYS_DUE = ['gate', 'long', 'explorer', 'kill', 'install', 'lab'];
const FILES = {
  'src/reboot/rules.ts': 'rules',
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
  function run(tool, ...args) {
    const result = spawnSync(process.execPath, [fileURLToPath(new URL(tool, import.meta.url)), ...args], options);
    return { ...result, lines: result.stdout.match(/.+/g) ?? [] };
  }
  git('init', '--quiet', '--initial-branch=main');
  for (const [path, text] of Object.entries(FILES)) change(path, text);
  commit();
  git('switch', '--quiet', '--create', 'work');
  return { git, change, commit, run };
}

const listNames = (lines) => lines.map((line) => line.split(' ')[0]);

test.for([
  ['docs/setup.md', [], []],
  ['src/reboot/README.md', [], []],
  ['src/reboot/rules.ts', ALWAYS_DUE, [REBOOT]],
  ['src/rebooted.ts', ALWAYS_DUE, []],
  ['src/member/new.sh', [...ALWAYS_DUE, 'qualification'], [SHELLS]],
  ['package-lock.json', ALWAYS_DUE, []],
  ['test/support/unused.ts', ['gate'], []],
  ['test/tools/lab/host/up.sh', ['gate', 'lab'], [REBOOT]],
  ['test/fixtures/frames/one', ['gate', 'lab'], [REBOOT]],
  [SHELLS, ['gate', 'qualification'], [SHELLS]],
  ['biome.json', ['gate'], []],
  ['.ci/full', [...ALWAYS_DUE, 'qualification', 'production', 'vm'], []],
] as const)('a change of %s voids %j and affects %j', ([path, voided, affected]) => {
  const { change, commit, run } = createRepository();
  const before = run('hashes.js', 'main', 'main').lines;
  change(path);
  expect(run('affected.js')).toMatchObject({ status: 0, lines: affected });
  commit();
  const after = run('hashes.js', 'HEAD', 'main').lines;
  expect(listNames(after.filter((line) => !before.includes(line)))).toEqual(voided);
  expect(listNames(after.filter((line) => line.endsWith(' due')))).toEqual([...new Set([...ALWAYS_DUE, ...voided])]);
});

test('without a release to compare with, every part is due', () => {
  expect(createRepository().run('hashes.js', 'HEAD').lines).toEqual(Array(9).fill(expect.stringMatching(/ due$/)));
});

test('a file that was moved affects the tests of its old path, and its new path is reported as not covered', () => {
  const { git, commit, run } = createRepository();
  git('mv', 'src/reboot/rules.ts', 'src/rules.ts');
  commit();
  expect(run('affected.js')).toMatchObject({ lines: [REBOOT], stderr: expect.stringContaining('\n  src/rules.ts') });
});

test('a deleted helper affects the tests that use it', () => {
  const { git, run } = createRepository();
  git('rm', '--quiet', 'test/support/cluster.ts');
  expect(run('affected.js').lines).toEqual([REBOOT]);
});

test('an unknown base is refused', () => {
  expect(createRepository().run('affected.js', 'mian')).toMatchObject({ status: 2, lines: [] });
});

describe.skipIf(!existsSync(join(ROOT, '.git')))('in this repository', () => {
  test('every test file on real daemons covers something, and only paths that exist', () => {
    const tree = readTree(null);
    const tests = tree.files.filter((file) => /\.(?:lab|qualification|production|vm)\.test\.ts$/.test(file));
    expect(tests).not.toEqual([]);
    expect(tests.filter((file) => tree.listCovered([file]).length === 0)).toEqual([]);
    expect(tree.listCovered(tests).filter((pattern) => selectFiles(tree.files, [pattern]).length === 0)).toEqual([]);
  });
});
