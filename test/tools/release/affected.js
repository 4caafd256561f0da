/** Implements `npm run affected`. The list goes to standard output, and everything else to standard error. */
import { git, readTree, SOURCE, selectFiles } from './inputs.js';

const USAGE = `Usage: npm run affected -- [BASE]

Lists the test files on real daemons that cover a changed source file, or whose own code has changed.
It compares the working tree with the commit at which this branch left BASE. Default: main.`;

const SUITES = ['lab', 'qualification', 'production'];

function refuse(reason) {
  console.error(`${reason}\n${USAGE}`);
  process.exit(2);
}

function listChanges(base) {
  const [commit] = git('rev-parse', '--verify', '--quiet', '--end-of-options', `${base}^{commit}`);
  if (commit === undefined) refuse(`There is no branch or commit "${base}".`);
  return [
    ...git('diff', '--name-only', '--no-renames', '--merge-base', commit),
    ...git('ls-files', '--others', '--exclude-standard'),
  ];
}

function printAffected(base) {
  const changes = listChanges(base);
  const tree = readTree(null);
  const tests = SUITES.flatMap((suite) => selectFiles(tree.files, [`test/*.${suite}.test.ts`]));
  const affected = tests.filter((test) => {
    const inputs = [...tree.listCovered([test]), ...tree.listTestInputs([test])];
    return selectFiles(changes, inputs).length > 0;
  });
  for (const test of affected) console.log(test);
  console.error(
    `Files changed since ${base}: ${changes.length}. Test files affected: ${affected.length} of ${tests.length}.`,
  );

  const covered = selectFiles(changes, tree.listCovered(tests));
  const uncovered = selectFiles(changes, SOURCE).filter((file) => !covered.includes(file));
  if (uncovered.length > 0) console.error(['No @covers line names these changed files:', ...uncovered].join('\n  '));
}

const args = process.argv.slice(2);
if (args.includes('--help') || args.includes('-h')) console.log(USAGE);
else if (args.length > 1) refuse('Give at most one BASE.');
else printAffected(args[0] ?? 'main');
