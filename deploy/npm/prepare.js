/**
 * Compiles Lockstep into `dist`. npm runs this after an install in a checkout, and before it packs one or takes one from a git URL.
 * An install without the development packages has no compiler: what was built before stays as it is.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

const NOT_BUILT = `Lockstep is not built yet, and the compiler is not installed.
Next: npm ci, which builds it; after that "npm ci --omit=dev" leaves out what only development needs.
`;

/** npm hands "global" on to the install in its clone, which then has no packages, and links that clone where Lockstep should stand. */
const NOT_FROM_GIT = `npm can't build Lockstep from a git URL with -g.
Next: clone it, and there: npm ci && npm run package && npm install -g ./lockstep-*.tgz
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
  const argv = [compiler, '-p', 'tsconfig.build.json'];
  return spawnSync(process.execPath, argv, { cwd: ROOT, stdio: 'inherit' }).status ?? 1;
}

const compiler = findCompiler();
if (compiler !== null) process.exitCode = compile(compiler);
else if (!existsSync(join(ROOT, 'dist', 'src', 'cli.js'))) {
  process.stderr.write(process.env.npm_config_global === 'true' ? NOT_FROM_GIT : NOT_BUILT);
  process.exitCode = 1;
}
