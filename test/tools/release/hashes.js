/**
 * `hashes.js COMMIT [RELEASE]` prints a line for each part of `.ci/full`: its name, the hash of the source, the hash of
 * its tests, and `due`, or `unchanged` if it need not run because both hashes are those of RELEASE.
 */
import { createHash } from 'node:crypto';
import { git, RUNNER, readTree, SOURCE, selectFiles } from './inputs.js';

/** These define the commands of every part. */
const SCRIPTS = ['.ci/full', '.ci/lib.sh'];

/** `entries` are the files that a part starts. With `isConditional`, its source is only what those files cover. */
const PARTS = {
  gate: { entries: ['test', '.ci', '*.json', '.env.example'] },
  long: { entries: [RUNNER, 'test/*.long.test.ts', 'test/*.sampled.test.ts'] },
  explorer: { entries: ['test/tools/explorer/cli.ts'] },
  kill: { entries: ['test/tools/matrix/cli.ts', 'test/tools/soak/cli.ts'] },
  install: { entries: [RUNNER, 'test/*.root.test.ts'] },
  lab: { entries: [RUNNER, 'test/*.lab.test.ts'] },
  qualification: { entries: [RUNNER, 'test/*.qualification.test.ts'], isConditional: true },
  production: { entries: [RUNNER, 'test/*.production.test.ts'], isConditional: true },
  vm: { entries: [RUNNER, 'test/*.vm.test.ts'], isConditional: true },
};

/** Returns a function that computes a part's two hashes on this commit. */
function openCommit(commit) {
  const tree = readTree(commit);
  // Each line has a file's mode, content hash and path.
  const lines = git('ls-tree', '-r', commit);

  function hashFiles(files) {
    const wanted = new Set(files);
    const listing = lines.filter((line) => wanted.has(line.split('\t')[1])).join('\n');
    return createHash('sha256').update(listing).digest('hex').slice(0, 12);
  }

  return ({ entries, isConditional }) => {
    const tests = selectFiles(tree.files, entries);
    const source = selectFiles(tree.files, isConditional ? tree.listCovered(tests) : SOURCE);
    return `${hashFiles(source)} ${hashFiles([...SCRIPTS, ...tree.listTestInputs(tests)])}`;
  };
}

const [hashCommit, hashRelease] = process.argv.slice(2).map(openCommit);
for (const [name, part] of Object.entries(PARTS)) {
  const hashes = hashCommit(part);
  const isUnchanged = part.isConditional && hashRelease?.(part) === hashes;
  console.log(`${name} ${hashes} ${isUnchanged ? 'unchanged' : 'due'}`);
}
