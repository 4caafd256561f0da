/**
 * Bundles the CLI's larger commands in place. Most of their startup time otherwise goes to resolving and reading several
 * hundred small modules. `bundle.js FOLDER FILE…` bundles other programs that use Lockstep's source into FOLDER.
 */
import { hash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const [FOLDER = `${ROOT}dist/src/cli`, ...PROGRAMS] = process.argv.slice(2);
/** The CLI's commands are each in a subfolder. Its chunks are too, so that a relative URL is the same in all bundled files. */
const CHUNKS = PROGRAMS.length > 0 ? FOLDER : join(FOLDER, 'chunks');

/**
 * Every command loads these two, which have some 150 modules. They remain dependencies, with their licenses. Zod's unused
 * parts are dropped only if every file imports it with `import * as z`.
 */
const BUNDLED_PACKAGES = ['yaml', 'zod'];
/** `status` needs these too, and a CommonJS script cannot load the first two on every supported Node.js. */
const QUERY_PACKAGES = ['fast-string-width', 'p-limit', 'node-ssh', 'ssh2'];
const { dependencies, optionalDependencies } = JSON.parse(readFileSync(`${ROOT}package.json`, 'utf8'));

/** Keeps `import.meta.url` pointing at each module's own compiled file, next to which it looks for other files. */
const keepModuleUrls = {
  name: 'keep-module-urls',
  setup(bundler) {
    bundler.onLoad({ filter: /\.[jt]s$/ }, ({ path }) => {
      const isSource = path.endsWith('.ts');
      const compiled = isSource ? join(ROOT, 'dist', relative(ROOT, path)).replace(/ts$/, 'js') : path;
      const url = `new URL(${JSON.stringify(relative(CHUNKS, compiled))}, import.meta.url).href`;
      return { contents: readFileSync(path, 'utf8').replaceAll('import.meta.url', url), loader: isSource ? 'ts' : 'js' };
    });
  },
};

const listExternal = (bundled) =>
  Object.keys({ ...dependencies, ...optionalDependencies }).filter((name) => !bundled.includes(name));

async function bundle(entryPoints) {
  mkdirSync(CHUNKS, { recursive: true });
  for (const name of readdirSync(CHUNKS)) if (name.startsWith('chunk-')) rmSync(join(CHUNKS, name));
  await build({
    entryPoints,
    outdir: FOLDER,
    allowOverwrite: true,
    chunkNames: join(relative(FOLDER, CHUNKS), 'chunk-[hash]'),
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    external: listExternal(BUNDLED_PACKAGES),
    // `yaml` is CommonJS, and requires built-in modules.
    banner: {
      js: "import { createRequire as bundleRequire } from 'node:module';\nconst require = bundleRequire(import.meta.url);",
    },
    plugins: [keepModuleUrls],
    logLevel: 'warning',
  });
}

/** ssh2 looks for its optional native modules next to its own files. */
const keepNativeModules = {
  name: 'keep-native-modules',
  setup(bundler) {
    bundler.onResolve({ filter: /\.node$/ }, ({ resolveDir, path }) => ({
      path: join(resolveDir, path).split('/node_modules/').at(-1),
      external: true,
    }));
  },
};

/**
 * `status` and the other read-only commands are one CommonJS script, whose bytecode `src/cli/query/compile-cache.ts` can keep.
 * A module in it is still evaluated only when it is first needed.
 */
async function bundleQueries() {
  const [entry, script] = [join(FOLDER, 'query/query-command.js'), join(FOLDER, 'query/queries.cjs')];
  await build({
    entryPoints: [entry],
    outfile: script,
    bundle: true,
    format: 'cjs',
    platform: 'node',
    mainFields: ['module', 'main'],
    external: [...listExternal([...BUNDLED_PACKAGES, ...QUERY_PACKAGES]), 'cpu-features'],
    define: { 'import.meta.url': 'bundleUrl' },
    supported: { 'dynamic-import': false },
    plugins: [keepModuleUrls, keepNativeModules],
    logLevel: 'warning',
  });
  const loader = `import { loadBundle } from './compile-cache.js';

const bundle = loadBundle(new URL('queries.cjs', import.meta.url), '${hash('sha256', readFileSync(script))}');

export const { runStatus } = bundle.exports;

export async function queryCommand(name, args) {
  const exitCode = await bundle.exports.queryCommand(name, args);
  // With code 3, it may have ended before most of its code was compiled.
  if (name === 'status' && exitCode !== 3) bundle.saveCache();
  return exitCode;
}
`;
  writeFileSync(entry, loader);
}

const COMMANDS = [
  'admin/doctor',
  'console/console',
  'console/demo',
  'console/rehearsal',
  'console/service',
  'help/completion',
  'help/help',
  'init/init',
  'service/start',
];

if (PROGRAMS.length > 0) await bundle(PROGRAMS);
else {
  await bundle(COMMANDS.map((name) => join(FOLDER, `${name}-command.js`)));
  await bundleQueries();
}
