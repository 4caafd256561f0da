/**
 * Bundles the CLI's larger commands in place. Most of their startup time otherwise goes to resolving and reading several
 * hundred small modules. `bundle.js FOLDER FILE…` bundles other programs that use Lockstep's source into FOLDER.
 */
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const [FOLDER = `${ROOT}dist/src/cli`, ...PROGRAMS] = process.argv.slice(2);

/**
 * Every command loads these two, which have some 150 modules. They remain dependencies, with their licenses. Zod's unused
 * parts are dropped only if every file imports it with `import * as z`.
 */
const BUNDLED_PACKAGES = ['yaml', 'zod'];
const { dependencies, optionalDependencies } = JSON.parse(readFileSync(`${ROOT}package.json`, 'utf8'));

/** Keeps `import.meta.url` pointing at each module's own compiled file, next to which it looks for other files. */
const keepModuleUrls = {
  name: 'keep-module-urls',
  setup(bundler) {
    bundler.onLoad({ filter: /\.[jt]s$/ }, ({ path }) => {
      const isSource = path.endsWith('.ts');
      const compiled = isSource ? join(ROOT, 'dist', relative(ROOT, path)).replace(/ts$/, 'js') : path;
      const url = `new URL(${JSON.stringify(relative(FOLDER, compiled))}, import.meta.url).href`;
      return { contents: readFileSync(path, 'utf8').replaceAll('import.meta.url', url), loader: isSource ? 'ts' : 'js' };
    });
  },
};

async function bundle(chunkPrefix, entryPoints) {
  mkdirSync(FOLDER, { recursive: true });
  for (const name of readdirSync(FOLDER)) if (name.startsWith(chunkPrefix)) rmSync(join(FOLDER, name));
  await build({
    entryPoints,
    outdir: FOLDER,
    allowOverwrite: true,
    chunkNames: `${chunkPrefix}[hash]`,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    external: Object.keys({ ...dependencies, ...optionalDependencies }).filter(
      (name) => !BUNDLED_PACKAGES.includes(name),
    ),
    // `yaml` is CommonJS, and requires built-in modules.
    banner: {
      js: "import { createRequire as bundleRequire } from 'node:module';\nconst require = bundleRequire(import.meta.url);",
    },
    plugins: [keepModuleUrls],
    logLevel: 'warning',
  });
}

const listEntries = (...commands) => commands.map((name) => join(FOLDER, `${name}-command.js`));

if (PROGRAMS.length > 0) await bundle('chunk-', PROGRAMS);
else {
  await bundle('chunk-', listEntries('console', 'start', 'service', 'help', 'completion', 'demo', 'doctor', 'init', 'rehearsal'));
  // `status` and the other read-only commands start faster if their chunks are not split for the commands above.
  await bundle('query-chunk-', listEntries('query'));
}
