/**
 * Bundles the code behind `lockstep status` and the other read-only commands, in place. Most of their startup time
 * otherwise goes to resolving and reading several hundred small modules.
 */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const FOLDER = `${ROOT}dist/src/cli`;
const CHUNK_PREFIX = 'query-chunk-';

/** Every command loads these two, which have some 150 modules. They remain dependencies, with their licenses. */
const BUNDLED_PACKAGES = ['yaml', 'zod'];
const { dependencies, optionalDependencies } = JSON.parse(readFileSync(`${ROOT}package.json`, 'utf8'));

/** Keeps `import.meta.url` pointing at each module's own file, next to which it looks for other files. */
const keepModuleUrls = {
  name: 'keep-module-urls',
  setup(bundler) {
    bundler.onLoad({ filter: /\.js$/ }, ({ path }) => {
      const url = `new URL(${JSON.stringify(relative(FOLDER, path))}, import.meta.url).href`;
      return { contents: readFileSync(path, 'utf8').replaceAll('import.meta.url', url) };
    });
  },
};

for (const name of readdirSync(FOLDER)) if (name.startsWith(CHUNK_PREFIX)) rmSync(`${FOLDER}/${name}`);
await build({
  entryPoints: [`${FOLDER}/query-command.js`],
  outdir: FOLDER,
  allowOverwrite: true,
  chunkNames: `${CHUNK_PREFIX}[hash]`,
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
