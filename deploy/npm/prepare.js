/**
 * Compiles Lockstep into `dist`. npm runs this after an install in a checkout, and before packing or installing from a git URL.
 * An install without development dependencies has no compiler, so it keeps the existing build.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

const NOT_BUILT = `Lockstep is not built yet, and the compiler is not installed.
Next: run "npm ci" to build it, then "npm ci --omit=dev" to remove the development dependencies.
`;

/** npm passes "global" to the install in its temporary clone, so the clone gets no dependencies and is linked as the installed package. */
const NOT_FROM_GIT = `npm cannot build Lockstep from a git URL with -g.
Next: clone the repository and run this in it: npm ci && npm run package && npm install -g ./lockstep-*.tgz
`;

function findCompiler() {
  try {
    const home = dirname(createRequire(import.meta.url).resolve('typescript/package.json'));
    return join(home, 'bin', 'tsc');
  } catch {
    return null;
  }
}

function compile(compiler) {
  rmSync(join(ROOT, 'dist'), { recursive: true, force: true });
  return (
    runNode([compiler, '-p', 'tsconfig.build.json']) ||
    runNode(['deploy/npm/assemble.js']) ||
    runNode(['deploy/npm/bundle.js'])
  );
}

function runNode(argv) {
  return spawnSync(process.execPath, argv, { cwd: ROOT, stdio: 'inherit' }).status ?? 1;
}

const compiler = findCompiler();
if (compiler !== null) process.exitCode = compile(compiler);
else if (!existsSync(join(ROOT, 'dist', 'src', 'cli.js'))) {
  process.stderr.write(process.env.npm_config_global === 'true' ? NOT_FROM_GIT : NOT_BUILT);
  process.exitCode = 1;
}
