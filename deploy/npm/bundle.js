/**
 * Bundles the CLI's larger commands in place. Most of their startup time otherwise goes to resolving and reading several
 * hundred small modules. `bundle.js FOLDER FILE…` bundles other programs that use Lockstep's source into FOLDER.
 */
import { hash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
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
const SCRIPT_PACKAGES = ['fast-string-width', 'p-limit', 'croner', 'node-ssh', 'ssh2'];
const { dependencies, optionalDependencies } = JSON.parse(readFileSync(`${ROOT}package.json`, 'utf8'));

/** Keeps `import.meta.url` pointing at each module's own compiled file, next to which it looks for other files. */
const keepModuleUrls = (folder) => ({
  name: 'keep-module-urls',
  setup(bundler) {
    bundler.onLoad({ filter: /\.[jt]s$/ }, ({ path }) => {
      const isSource = path.endsWith('.ts');
      const compiled = isSource ? join(ROOT, 'dist', relative(ROOT, path)).replace(/ts$/, 'js') : path;
      const url = `new URL(${JSON.stringify(relative(folder, compiled))}, import.meta.url).href`;
      return { contents: readFileSync(path, 'utf8').replaceAll('import.meta.url', url), loader: isSource ? 'ts' : 'js' };
    });
  },
});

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
    // V8 keeps the source in memory. Names stay as they are, for stack traces.
    minifyWhitespace: true,
    lineLimit: 200,
    // `yaml` is CommonJS, and requires built-in modules.
    banner: {
      js: "import { createRequire as bundleRequire } from 'node:module';\nconst require = bundleRequire(import.meta.url);",
    },
    plugins: [keepModuleUrls(CHUNKS)],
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
 * Node.js reads ASCII several times faster than UTF-8, and V8 keeps it in half the memory. esbuild escapes every other
 * character except in comments, regular expressions and tagged templates, of which the last must therefore be lowered.
 */
function escapeNonAscii(code) {
  return code.replaceAll(/[\u0080-\uffff]/g, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/**
 * Makes a command one CommonJS script, whose bytecode `src/cli/shared/compile-cache.ts` can keep. A module in it is still
 * evaluated only when it is first needed. `sideEffects` in package.json drops every module whose exports it does not use.
 */
async function bundleScript(entry) {
  const script = entry.replace(/js$/, 'cjs');
  const names = Object.keys(await import(pathToFileURL(entry).href));
  const { outputFiles } = await build({
    entryPoints: [entry],
    write: false,
    bundle: true,
    format: 'cjs',
    platform: 'node',
    mainFields: ['module', 'main'],
    external: [...listExternal([...BUNDLED_PACKAGES, ...SCRIPT_PACKAGES]), 'cpu-features'],
    define: { 'import.meta.url': 'bundleUrl' },
    // V8 checks the Unicode properties in a regular expression literal while it parses, even if the code never runs.
    supported: { 'dynamic-import': false, 'template-literal': false, 'regexp-unicode-property-escapes': false },
    plugins: [keepModuleUrls(CHUNKS), keepNativeModules],
    logLevel: 'warning',
  });
  const source = `((module, require, __dirname, bundleUrl, saveCache) => {${escapeNonAscii(outputFiles[0].text)}\n})`;
  const loader = `import { loadBundle } from '../shared/compile-cache.js';

const script = new URL('${basename(script)}', import.meta.url);

export const { ${names.join(', ')} } = loadBundle(script, '${hash('sha256', source)}');
`;
  writeFileSync(script, source);
  writeFileSync(entry, loader);
}

const keepDynamicImports = {
  name: 'keep-dynamic-imports',
  setup(bundler) {
    bundler.onResolve({ filter: /^\./ }, ({ kind }) => (kind === 'dynamic-import' ? { external: true } : null));
  },
};

/** Every command starts with the entry point, which then loads only that command. */
async function bundleEntryPoint(entry) {
  await build({
    entryPoints: [entry],
    outfile: entry,
    allowOverwrite: true,
    bundle: true,
    format: 'esm',
    platform: 'node',
    plugins: [keepModuleUrls(dirname(entry)), keepDynamicImports],
    logLevel: 'warning',
  });
}

const COMMANDS = [
  'admin/doctor',
  'console/console',
  'console/demo',
  'console/rehearsal',
  'init/init',
  'init/update-program',
  'service/start',
];
/** These are so short that loading their code is most of their time. */
const SCRIPT_COMMANDS = ['console/service', 'help/completion', 'help/help', 'query/query'];

const toPath = (command) => join(FOLDER, `${command}-command.js`);

if (PROGRAMS.length > 0) await bundle(PROGRAMS);
else {
  await bundle(COMMANDS.map(toPath));
  for (const command of SCRIPT_COMMANDS) await bundleScript(toPath(command));
  await bundleEntryPoint(`${FOLDER}.js`);
}
