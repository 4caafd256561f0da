/** Implements `npm run affected`. The list goes to standard output, and everything else to standard error. */
import { git, RUNNER, readTree, SOURCE, selectFiles } from './inputs.js';

const USAGE = `Usage: npm run affected -- [BASE]

Lists the test files on real daemons that cover a changed source file, or whose own code has changed.
It compares the working tree with the commit at which this branch left BASE. Default: origin/main, or else main.`;

const SUITES = ['lab', 'qualification', 'production', 'vm'];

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

function printAffected(base) {
  const changes = listChanges(base);
  const tree = readTree(null);
  const tests = SUITES.flatMap((suite) => selectFiles(tree.files, [`test/*.${suite}.test.ts`]));
  const affected = tests.filter((test) => {
    const inputs = [...tree.listCovered([test]), ...tree.listTestInputs([test, RUNNER])];
    return selectFiles(changes, inputs).length > 0;
  });
  for (const test of affected) console.log(test);
  console.error(
    `Files changed since ${base}: ${changes.length}. Test files affected: ${affected.length} of ${tests.length}.`,
  );

  const covered = selectFiles(changes, tree.listCovered(tests));
  const uncovered = selectFiles(changes, SOURCE).filter((file) => !covered.includes(file));
  if (uncovered.length > 0) {
    console.error(['No @covers line names these changed files:', ...uncovered].join('\n  '));
    console.error(
      'If a test on real daemons depends on one, add its path to that test. Otherwise test:long is enough.',
    );
  }
  if (changes.length === 0) console.error('If your change is already on that branch, name an earlier commit as BASE.');
}

const args = process.argv.slice(2);
if (args.includes('--help') || args.includes('-h')) console.log(USAGE);
else if (args.length > 1) refuse('Give at most one BASE.');
else printAffected(args[0] ?? (findCommit('origin/main') === undefined ? 'main' : 'origin/main'));
