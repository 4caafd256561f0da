/** Implements `npm run affected`. The list goes to standard output, and everything else to standard error. */
import { readFileSync } from 'node:fs';
import { git, readWorkingTree, selectFiles } from './inputs.js';

const USAGE = `Usage: npm run affected -- [BASE]

Lists the test files outside the gate that cover a changed source file, or whose own code has changed. The most specific
come first, with their usual minutes; ~ marks an estimate. Run them with .ci/full FILE...
It compares the working tree with the commit at which this branch left BASE. Default: origin/main, or else main.`;

/** What the product is built from. */
const SOURCE = ['src', 'commands', 'deploy', 'package*.json', 'tsconfig*.json', '.npmrc'];
const RUNNER = 'test/vitest.config.ts';

/** The minutes of a whole file beside the others of its suite. A file without an entry has that of its suite. */
const USUAL_MINUTES = JSON.parse(readFileSync(new URL('usual-minutes.json', import.meta.url), 'utf8'));

function refuse(reason) {
  console.error(`${reason}\n${USAGE}`);
  process.exit(2);
}

function findCommit(name) {
  return git('rev-parse', '--verify', '--quiet', '--end-of-options', `${name}^{commit}`)[0];
}

function listChanges(base) {
  const commit = findCommit(base);
  if (commit === undefined) refuse(`There is no branch or commit "${base}".`);
  const [ancestor] = git('merge-base', 'HEAD', commit);
  if (ancestor === undefined) refuse(`"${base}" has no commit in common with this branch.`);
  return [
    ...git('diff', '--name-only', '--no-renames', ancestor),
    ...git('ls-files', '--others', '--exclude-standard'),
  ];
}

function formatMinutes(test) {
  const { measured, estimated } = USUAL_MINUTES;
  const suite = test.split('.').at(-3);
  return String(measured[test] ?? `~${estimated[test] ?? estimated[suite] ?? '?'}`);
}

/**
 * Returns the affected tests, the most specific first. A test is as specific as its narrowest link to the change: a
 * `@covers` pattern that matches few files, or test code that few other tests use. A test that has changed itself is first.
 */
function rankAffected(tree, changes) {
  const inputs = new Map(tree.slowTests.map((test) => [test, new Set(tree.listTestInputs([test, RUNNER]))]));
  const users = new Map(changes.map((file) => [file, tree.slowTests.filter((test) => inputs.get(test).has(file))]));

  function measureBreadth(test) {
    if (changes.includes(test)) return 0;
    const patterns = tree.listCovered([test]).filter((pattern) => selectFiles(changes, [pattern]).length > 0);
    const sharing = [...users.values()].filter((tests) => tests.includes(test));
    return Math.min(
      ...patterns.map((pattern) => selectFiles(tree.files, [pattern]).length / tree.files.length),
      ...sharing.map((tests) => tests.length / tree.slowTests.length),
    );
  }

  return tree.slowTests
    .map((test) => ({ test, breadth: measureBreadth(test) }))
    .filter(({ breadth }) => Number.isFinite(breadth))
    .toSorted((first, second) => first.breadth - second.breadth)
    .map(({ test }) => test);
}

function printAffected(base) {
  const changes = listChanges(base);
  const tree = readWorkingTree();
  const tests = tree.slowTests;
  const affected = rankAffected(tree, changes);
  for (const test of affected) console.log(`${formatMinutes(test).padStart(4)} min  ${test}`);
  console.error(
    `Files changed since ${base}: ${changes.length}. Test files affected: ${affected.length} of ${tests.length}.`,
  );

  const covered = selectFiles(changes, tree.listCovered(tests));
  const uncovered = selectFiles(changes, SOURCE).filter((file) => !covered.includes(file));
  if (uncovered.length > 0) {
    console.error(['No @covers line names these changed files:', ...uncovered].join('\n  '));
    console.error('If a test outside the gate depends on one, add its path to that test.');
  }
  if (changes.length === 0) console.error('If your change is already on that branch, name an earlier commit as BASE.');
}

const args = process.argv.slice(2);
if (args.includes('--help') || args.includes('-h')) console.log(USAGE);
else if (args.length > 1) refuse('Give at most one BASE.');
else printAffected(args[0] ?? (findCommit('origin/main') === undefined ? 'main' : 'origin/main'));
