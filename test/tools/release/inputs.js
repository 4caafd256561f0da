/** Finds the files that decide the result of a test. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path/posix';

/** The test files that the gate does not run. */
const SLOW_TESTS = ['long', 'root', 'lab', 'qualification', 'production', 'vm', 'storage'].map(
  (suite) => `test/*.${suite}.test.ts`,
);

/** A relative import, the path of a URL, or a path from the repository's root. */
const REFERENCE = "(['`](\\.\\.?|test)/|URL\\(['`])[^'`$*]*";
const CODE = /\.[jt]s$/;

/** Returns the lines that git prints. Exit code 1 means that a search found nothing. */
export function git(...args) {
  const argv = ['-c', 'safe.directory=*', '-c', 'core.quotePath=false', ...args];
  const { status, stdout, stderr, error } = spawnSync('git', argv, { encoding: 'utf8', maxBuffer: 2 ** 28 });
  if (status !== 0 && status !== 1) throw new Error(`git ${args[0]} failed: ${error?.message ?? stderr.trim()}`);
  return stdout.split('\n').filter((line) => line !== '');
}

/** A pattern names a file or a folder, and `*` matches any characters, including `/`. Manual pages never match. */
export function selectFiles(files, patterns) {
  const expressions = patterns.map((pattern) => pattern.replaceAll(/[^\w*/-]/g, '\\$&').replaceAll('*', '.*'));
  const matcher = new RegExp(`^(?:${expressions.join('|')})(?:/|$)`);
  return files.filter((file) => matcher.test(file) && !file.endsWith('.md'));
}

export function readWorkingTree() {
  const files = git('ls-files', '--cached', '--others', '--exclude-standard').filter((file) => existsSync(file));
  const data = selectFiles(files, ['test']).filter((file) => !CODE.test(file));
  const references = searchTests(REFERENCE);
  const coverage = searchTests('^( |/\\*)\\* @covers .*');
  const directInputs = new Map();

  /** Scripts and goldens are found at run time, so code depends on all data in its folder. */
  function listDirectInputs(file) {
    if (!directInputs.has(file)) {
      const paths = (references.get(file) ?? []).map((reference) => resolveReference(file, reference));
      const inTest = [dirname(file), ...paths].filter((path) => path.startsWith('test/'));
      directInputs.set(file, [...inTest.filter((path) => CODE.test(path)), ...selectFiles(data, inTest)]);
    }
    return directInputs.get(file);
  }

  return {
    files,
    slowTests: selectFiles(files, SLOW_TESTS),

    /** Returns the patterns in the `@covers` lines of these test files. */
    listCovered(tests) {
      const lines = tests.flatMap((file) => coverage.get(file) ?? []);
      return lines.flatMap((line) =>
        line
          .replace(/ \*\/$/, '')
          .trim()
          .split(/\s+/)
          .slice(2),
      );
    },

    /** Returns these files, and everything under `test` that they use. */
    listTestInputs(entries) {
      const found = new Set(entries);
      for (const file of found) {
        if (CODE.test(file)) for (const input of listDirectInputs(file)) found.add(input);
      }
      return [...found];
    },
  };
}

function resolveReference(file, reference) {
  const path = reference.replace(/^.*['`]/, '');
  return join(path.startsWith('test/') ? '.' : dirname(file), path, '.');
}

/** Maps each TypeScript file under `test` to its matches. */
function searchTests(expression) {
  const options = ['--null', '--only-matching', '--no-line-number', '--no-column', '--no-color', '-E'];
  const matches = new Map();
  for (const line of git('grep', ...options, '-e', expression, '--untracked', '--', 'test/*.ts')) {
    const [file, match] = line.split('\0');
    matches.set(file, [...(matches.get(file) ?? []), match]);
  }
  return matches;
}
