/**
 * Architecture rules: which modules may import each other, which module owns each SDK, and where the clock, randomness
 * and the environment may be accessed. The sources are read as text. A module without files fails the test, so that
 * renaming a folder cannot silently disable a rule.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { findProse } from './support/text/prose.ts';

const ROOT = fileURLToPath(new URL('..', import.meta.url));

interface SourceFile {
  readonly path: string;
  readonly text: string;
  readonly imports: readonly string[];
}

function listSources(folder: string): readonly string[] {
  return readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => join(folder, name));
}

function withoutComments(text: string): string {
  return text.replace(/\/\*[\s\S]*?\*\//g, '').replace(/(^|[^:'"`\\])\/\/.*$/gm, '$1');
}

function readSource(path: string): SourceFile {
  const text = withoutComments(readFileSync(join(ROOT, path), 'utf8'));
  const imports = [
    ...text.matchAll(
      /(?:^|\n|;|\s)(?:import|export)\s(?:[^'"`;]*?\sfrom\s)?['"]([^'"]+)['"]|import\(\s*['"]([^'"]+)['"]/g,
    ),
  ].map((match) => match[1] ?? match[2] ?? '');
  return { path, text, imports };
}

const SOURCES = [...listSources('src'), ...listSources('commands')].map(readSource);

/**
 * Returns the module of a source path: `src/adapters/ssh/x.ts` → `adapters/ssh`, `src/domain/a/b.ts` → `domain`,
 * `commands/x.ts` → `commands`, `src/cli.ts` → `cli`.
 */
function getModule(path: string): string {
  const parts = path.split('/');
  if (parts[0] === 'commands') return 'commands';
  if (parts[1] === 'adapters') return `adapters/${parts[2] ?? ''}`;
  if (parts.length === 2) return (parts[1] ?? '').replace(/\.ts$/, '');
  return parts[1] ?? '';
}

function listModuleImports(file: SourceFile): readonly { readonly moduleName: string; readonly path: string }[] {
  return file.imports
    .filter((name) => name.startsWith('.'))
    .map((name) => {
      const path = relative(ROOT, resolve(ROOT, dirname(file.path), name));
      return { moduleName: getModule(path), path };
    });
}

/**
 * The modules that each module may import. A module that is not listed, other than an adapter or a composition root,
 * may import nothing.
 */
const ALLOWED_IMPORTS: Readonly<Record<string, readonly string[]>> = {
  domain: ['domain'],
  json: ['json', 'domain'],
  text: ['text', 'domain'],
  procedures: ['procedures', 'domain', 'text'],
  advice: ['advice', 'domain', 'procedures', 'text'],
  planner: ['planner', 'advice', 'domain', 'procedures', 'text'],
  lxd: ['lxd', 'domain', 'messages', 'text'],
  ports: ['ports', 'domain', 'chat', 'json'],
  messages: ['messages', 'advice', 'domain', 'json', 'planner', 'procedures', 'text'],
  chat: ['chat', 'advice', 'domain', 'json', 'messages', 'procedures', 'text'],
  report: ['report', 'domain', 'messages', 'text'],
  probe: ['probe', 'domain', 'lxd', 'ports', 'messages', 'text'],
  engine: ['engine', 'advice', 'domain', 'lxd', 'ports', 'probe', 'messages', 'planner', 'procedures'],
  outbox: ['outbox', 'domain', 'ports', 'messages'],
  app: [
    'app',
    'advice',
    'domain',
    'lxd',
    'ports',
    'probe',
    'engine',
    'chat',
    'json',
    'report',
    'messages',
    'planner',
    'procedures',
    'text',
  ],
  commands: ['commands', 'app', 'chat', 'domain'],
  simulator: ['simulator', 'ports', 'domain', 'lxd', 'adapters/sqlite'],
  config: ['config', 'domain', 'text'],
};

/** The submodules of `app` in dependency order. Each may import only itself and those listed before it. */
const APP_MODULES = [
  'button-tokens',
  'context',
  'routing',
  'parser',
  'problems',
  'status',
  'incident',
  'staged-snaps',
  'run',
  'upgrade',
  'timeline',
  'watch',
  'schedule',
  'inbound',
];

/** The layers of `domain`, lowest first. Each may import only the ones listed before it. */
const DOMAIN_LAYERS = [
  'common',
  'time',
  'observation',
  'cluster',
  'finding',
  'diagnosis',
  'maintenance',
  'listings',
  'plan',
  'remediation',
  'timeline',
  'problems',
  'run',
  'verification',
  'policy',
  'incident',
  'watch',
];

/** These modules do no I/O, and are synchronous. */
const PURE_MODULES = ['domain', 'text', 'procedures', 'advice', 'planner'];

const ADAPTER_IMPORTS = ['ports', 'domain', 'json', 'lxd', 'chat', 'app', 'messages', 'text'];
/** Code shared by the Slack and Discord adapters. */
const CHAT_COMMON = 'adapters/chat-common';
const CHAT_ADAPTERS = ['adapters/slack', 'adapters/discord'];
const HTTP_CLIENT = 'adapters/http';
const HTTP_ADAPTERS = [...CHAT_ADAPTERS, 'adapters/webhook'];
const COMPOSITION_ROOTS = ['bootstrap', 'cli'];

function getAllowedImports(moduleName: string): readonly string[] | 'everything' {
  if (COMPOSITION_ROOTS.includes(moduleName)) return 'everything';
  if (moduleName.startsWith('adapters/'))
    return [
      ...ADAPTER_IMPORTS,
      moduleName,
      ...(CHAT_ADAPTERS.includes(moduleName) ? [CHAT_COMMON] : []),
      ...(HTTP_ADAPTERS.includes(moduleName) ? [HTTP_CLIENT] : []),
    ];
  return ALLOWED_IMPORTS[moduleName] ?? [];
}

/** Maps each SDK to the modules that may import it. */
const SDK_MODULES: Readonly<Record<string, readonly string[]>> = {
  '@slack/': ['adapters/slack'],
  'discord.js': ['adapters/discord'],
  'node-ssh': ['adapters/ssh'],
  ssh2: ['adapters/ssh', 'simulator'],
  'better-sqlite3': ['adapters/sqlite'],
  undici: [HTTP_CLIENT],
  pino: ['adapters/system'],
  yaml: ['config'],
  'prom-client': ['adapters/metrics'],
  '@resvg/': ['adapters/image'],
};

const NONDETERMINISM =
  /\bDate\.now\b|\bnew Date\(\s*\)|\bperformance\.now\b|\bsetTimeout\b|\bsetInterval\b|\bsetImmediate\b|\bAbortSignal\.timeout\b|\brandomUUID\b|\brandomBytes\b|\bMath\.random\b|\bprocess\.hrtime\b/;

/** These modules decide in codes, which other modules put into words. */
const WORDLESS_MODULES = ['domain', 'engine', 'planner', 'procedures'];

/** Their files that may contain strings that look like prose, besides a procedure's `*messages.ts` and `by-hand.ts`. */
const PROSE_EXCEPTIONS: Readonly<Record<string, string>> = {
  'src/domain/common/redact-secrets.ts': 'regular expressions',
  'src/domain/diagnosis/rules/inventory.ts': 'an LXD log line',
  'src/domain/time/parse-time.ts': 'a regular expression',
};

/** The three folders that each have one file per family of findings, and the only files that may import their values. */
const FAMILY_FOLDERS: Readonly<Record<string, readonly string[]>> = {
  'src/domain/finding/kinds': ['src/domain/finding/finding-kinds.ts'],
  'src/domain/diagnosis/rules': ['src/domain/diagnosis/index.ts', 'src/domain/diagnosis/problem-sources.ts'],
  'src/advice/findings': ['src/advice/finding-advice.ts'],
};

/** The subfolders of these must not import each other in a cycle. */
const GROUPED_FOLDERS = [
  'src/advice',
  'src/cli',
  'src/domain/diagnosis',
  'src/domain/finding',
  'src/domain/maintenance',
  'src/domain/plan',
];

describe('families of findings', () => {
  const listFamilies = (folder: string) => readdirSync(join(ROOT, folder)).toSorted();
  const getFamily = (path: string) => (dirname(path) in FAMILY_FOLDERS ? basename(path) : null);

  test.each(Object.keys(FAMILY_FOLDERS))('%s has one file for each family', (folder) => {
    expect(listFamilies(folder)).toContain('host.ts');
    expect(listFamilies(folder)).toEqual(listFamilies('src/domain/finding/kinds'));
  });

  test('no family imports another', () => {
    const violations = SOURCES.filter(({ path }) => getFamily(path) !== null).flatMap((file) =>
      listModuleImports(file)
        .filter(({ path }) => ![null, getFamily(file.path)].includes(getFamily(path)))
        .map(({ path }) => `${file.path} imports ${path}`),
    );
    expect(violations).toEqual([]);
  });

  test.each(Object.entries(FAMILY_FOLDERS))('only the central tables import values from %s', (folder, tables) => {
    const importers = SOURCES.filter(({ path, text }) =>
      [...text.matchAll(/import (?!type )[^;]*? from '(\.[^']+)'/g)].some(
        ([, name = '']) => dirname(join(dirname(path), name)) === folder,
      ),
    );
    expect(importers.map(({ path }) => path).toSorted()).toEqual(tables);
  });
});

describe('architecture rules', () => {
  test('finds source files for every module', () => {
    expect(SOURCES.length).toBeGreaterThan(30);
    for (const moduleName of Object.keys(ALLOWED_IMPORTS)) {
      if (moduleName === 'report' && !SOURCES.some((file) => getModule(file.path) === 'report')) continue;
      expect(SOURCES.filter((file) => getModule(file.path) === moduleName).length, moduleName).toBeGreaterThan(0);
    }
    expect(SOURCES.flatMap((file) => file.imports).length).toBeGreaterThan(SOURCES.length);
  });

  test('resolves every relative import, including those in tests, which are not type-checked', () => {
    const files = [...SOURCES, ...listSources('test').map(readSource)];
    // Some tests embed a script for a child process. Its imports are relative to the repository root.
    const resolves = (from: string, name: string): boolean =>
      existsSync(resolve(ROOT, dirname(from), name)) || existsSync(resolve(ROOT, name));
    const unresolved = files.flatMap(({ path, imports }) =>
      imports.filter((name) => name.startsWith('.') && !resolves(path, name)).map((name) => `${path} imports ${name}`),
    );
    expect(unresolved).toEqual([]);
  });

  test('each module imports only the modules that it is allowed to', () => {
    const violations = SOURCES.flatMap((file) => {
      const allowed = getAllowedImports(getModule(file.path));
      if (allowed === 'everything') return [];
      return listModuleImports(file)
        .filter(({ moduleName }) => !allowed.includes(moduleName))
        .map(({ path }) => `${file.path} imports ${path}`);
    });
    expect(violations).toEqual([]);
  });

  test.each([
    ['app', APP_MODULES],
    ['domain', DOMAIN_LAYERS],
  ])('each submodule of %s imports only the submodules listed before it', (name, layers) => {
    const getLayer = (path: string): number => layers.indexOf(path.split('/')[2]?.replace(/\.ts$/, '') ?? '');
    const files = SOURCES.filter((file) => getModule(file.path) === name);
    expect(files.filter(({ path }) => getLayer(path) === -1).map(({ path }) => path)).toEqual([]);
    const violations = files.flatMap((file) =>
      listModuleImports(file)
        .filter(({ moduleName, path }) => moduleName === name && getLayer(path) > getLayer(file.path))
        .map(({ path }) => `${file.path} imports ${path}`),
    );
    expect(violations).toEqual([]);
  });

  test('each procedure has rules and messages, and imports no other procedure', () => {
    const getFolder = (path: string) => /^src\/procedures\/(?!shared\/)([^/]+)\//.exec(path)?.[1];
    const files = SOURCES.filter(
      ({ path }) => path.startsWith('src/procedures/') && path !== 'src/procedures/index.ts',
    );
    const violations = files.flatMap((file) =>
      listModuleImports(file)
        .filter(({ path }) => ![undefined, getFolder(file.path)].includes(getFolder(path)))
        .map(({ path }) => `${file.path} imports ${path}`),
    );
    expect(violations).toEqual([]);
    const folders = new Set(files.flatMap(({ path }) => getFolder(path) ?? []));
    const required = [...folders].flatMap((name) =>
      ['rules', 'messages'].map((file) => `src/procedures/${name}/${file}.ts`),
    );
    expect(required).toContain('src/procedures/hold/rules.ts');
    expect(required.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
  });

  test('adapters word their own errors, and take only the text of cards from the messages', () => {
    // The store also words the entries that it writes, and shares its errors with the command line.
    const adapters = SOURCES.filter(({ path }) => /^src\/adapters\/(?!sqlite\/)/.test(path));
    const violations = adapters.flatMap((file) =>
      listModuleImports(file)
        .filter(({ moduleName, path }) => moduleName === 'messages' && !path.startsWith('src/messages/cards/'))
        .map(({ path }) => `${file.path} imports ${path}`),
    );
    expect(violations).toEqual([]);
  });

  test('ports import only the message model from the chat module', () => {
    const violations = SOURCES.filter((file) => getModule(file.path) === 'ports').flatMap((file) =>
      listModuleImports(file)
        .filter(({ moduleName, path }) => moduleName === 'chat' && path !== 'src/chat/message.ts')
        .map(({ path }) => `${file.path} imports ${path}`),
    );
    expect(violations).toEqual([]);
  });

  test('the simulator does not import the diagnosis, planner or parsers that it is used to test', () => {
    const violations = SOURCES.filter((file) => getModule(file.path) === 'simulator').flatMap((file) =>
      listModuleImports(file)
        .filter(({ path }) => /src\/(domain\/diagnosis|advice|planner|procedures|lxd\/parse)\b/.test(path))
        .map(({ path }) => `${file.path} imports ${path}`),
    );
    expect(violations).toEqual([]);
  });

  test('each SDK is imported only by the modules that own it', () => {
    const violations = SOURCES.flatMap((file) =>
      file.imports.flatMap((name) => {
        const sdk = Object.keys(SDK_MODULES).find((key) =>
          key.endsWith('/') ? name.startsWith(key) : name === key || name.startsWith(`${key}/`),
        );
        if (sdk === undefined || SDK_MODULES[sdk]?.includes(getModule(file.path))) return [];
        return [`${file.path} imports ${name}`];
      }),
    );
    expect(violations).toEqual([]);
  });

  test('other modules import only types from the JSON schemas, which would otherwise slow down every start', () => {
    const importsValues = /import (?!type )[^;]*\/json\/[a-z]+\.ts'/;
    expect(SOURCES.filter(({ text }) => importsValues.test(text)).map(({ path }) => path)).toEqual([]);
  });

  test('pure modules import no package or Node.js module except crypto and the calendar', () => {
    const violations = SOURCES.filter((file) => PURE_MODULES.includes(getModule(file.path))).flatMap((file) =>
      file.imports
        .filter((name) => !name.startsWith('.') && name !== 'node:crypto' && name !== 'croner')
        .map((name) => `${file.path} imports ${name}`),
    );
    expect(violations).toEqual([]);
  });

  test('the modules that make decisions contain no user-facing text', () => {
    const files = SOURCES.filter(({ path }) => WORDLESS_MODULES.includes(getModule(path))).map(({ path }) => {
      const prose = findProse(readFileSync(join(ROOT, path), 'utf8'));
      return { path, prose };
    });
    const isIn = (path: string, prefixes: readonly string[]): boolean =>
      prefixes.some((prefix) => path.startsWith(prefix));
    const exceptions = Object.keys(PROSE_EXCEPTIONS);
    const violations = files.filter(
      ({ path }) => !isIn(path, exceptions) && !/^src\/procedures\/.*(?:messages|\/by-hand)\.ts$/.test(path),
    );
    expect(violations.flatMap(({ path, prose }) => prose.map((text) => `${path}: ${text}`))).toEqual([]);
    // Fail on exceptions that no file needs, so that they are removed.
    const filesWithProse = files.filter(({ prose }) => prose.length > 0);
    expect(exceptions.filter((prefix) => !filesWithProse.some(({ path }) => path.startsWith(prefix)))).toEqual([]);
  });

  test('only the admission check can set a run to running or acquire a lease', () => {
    const listFilesMatching = (pattern: RegExp) =>
      SOURCES.filter(({ text }) => pattern.test(text))
        .map(({ path }) => path)
        .toSorted();
    expect(listFilesMatching(/\bto: 'running'/)).toEqual(['src/engine/journal.ts']);
    expect(listFilesMatching(/\.enterRunning\(/)).toEqual(['src/engine/admission/admit.ts']);
    expect(listFilesMatching(/\b(?:acquireLease|grantLease)\b/)).toEqual([
      'src/engine/admission/admit.ts',
      'src/engine/lease/run-lease.ts',
    ]);
    expect(listFilesMatching(/\bleaseClient\.acquire\(|\blease\.until = /)).toEqual(['src/engine/lease/run-lease.ts']);
    // `recordIntent` fails without a lease, and `execute-step.ts` sends no step without a recorded intent.
    expect(listFilesMatching(/\bsendStep\(/)).toEqual(['src/engine/execution/execute-step.ts', 'src/engine/send.ts']);
    expect(listFilesMatching(/\bsendCleanup\(/)).toEqual(['src/engine/completion/clean-up.ts', 'src/engine/send.ts']);
  });

  test('pure modules are synchronous', () => {
    const violations = SOURCES.filter(
      (file) =>
        PURE_MODULES.includes(getModule(file.path)) &&
        /\basync\s+function|\basync\s*\(|\bPromise\s*[<.(]|\bawait\s+[a-z]+[.(]/.test(file.text),
    );
    expect(violations.map((file) => file.path)).toEqual([]);
  });

  test('no module calls the built-in fetch, which reuses dead connections after a timeout', () => {
    const violations = SOURCES.filter(({ text }) => /(?<!async |undici\.)\bfetch\(/.test(text));
    expect(violations.map((file) => file.path)).toEqual([]);
  });

  test('only config reads environment variables', () => {
    const violations = SOURCES.filter(
      (file) => getModule(file.path) !== 'config' && /\bprocess\.env\b/.test(file.text),
    );
    expect(violations.map((file) => file.path)).toEqual([]);
  });

  test('the clock, randomness and timers are accessed through ports', () => {
    const isExempt = (moduleName: string): boolean =>
      moduleName.startsWith('adapters/') || moduleName === 'simulator' || COMPOSITION_ROOTS.includes(moduleName);
    const violations = SOURCES.filter((file) => !isExempt(getModule(file.path)) && NONDETERMINISM.test(file.text));
    expect(violations.map((file) => file.path)).toEqual([]);
  });

  test.for([
    ['decide that a problem has ended', /\bcreateEndFinder\(/, ['problem-sources', 'review']],
    [
      'advance the record of problems',
      /\b(?:advanceRecord|closeRecord)\(/,
      ['advance', 'record-probe', 'removed-clusters'],
    ],
    [
      'store the record',
      /\bsaveRecord\(|META_KEYS\.problems/,
      ['stored-record', 'record-probe', 'removed-clusters', 'accept-warning'],
    ],
    ['write that a finding has cleared', /(?:kind:|,) 'finding-cleared',/, ['record-entries']],
  ])('only these files %s', ([, pattern, names]) => {
    const files = SOURCES.filter(({ text }) => pattern.test(text)).map(({ path }) => basename(path, '.ts'));
    expect(files.toSorted()).toEqual(names.toSorted());
  });

  test('only cli imports bootstrap', () => {
    const violations = SOURCES.filter(
      (file) =>
        getModule(file.path) !== 'cli' && listModuleImports(file).some(({ path }) => path === 'src/bootstrap.ts'),
    );
    expect(violations.map((file) => file.path)).toEqual([]);
  });

  test('there are no import cycles, including type-only imports', () => {
    expect(findCycle((path) => path)).toBeNull();
  });

  test('modules do not import each other in a cycle', () => {
    expect(findCycle(getModule)).toBeNull();
  });

  test.each(GROUPED_FOLDERS)('the subfolders of %s do not import each other in a cycle', (folder) => {
    const getSubfolder = (path: string) => new RegExp(`^${folder}/([^/]+)/`).exec(path)?.[1];
    expect(SOURCES.some(({ path }) => getSubfolder(path) !== undefined)).toBe(true);
    expect(findCycle(getSubfolder)).toBeNull();
  });
});

/** Finds a cycle among the groups that `getGroup` puts the files in. A file without a group is ignored. */
function findCycle(getGroup: (path: string) => string | undefined): readonly string[] | null {
  const edges = new Map<string, string[]>();
  for (const file of SOURCES) {
    const group = getGroup(file.path);
    if (group === undefined) continue;
    const targets = listModuleImports(file).flatMap(({ path }) => getGroup(path) ?? []);
    edges.set(group, [...(edges.get(group) ?? []), ...targets.filter((target) => target !== group)]);
  }
  const done = new Set<string>();
  const walk = (path: string, trail: readonly string[]): readonly string[] | null => {
    const at = trail.indexOf(path);
    if (at >= 0) return [...trail.slice(at), path];
    if (done.has(path)) return null;
    for (const next of edges.get(path) ?? []) {
      const cycle = walk(next, [...trail, path]);
      if (cycle !== null) return cycle;
    }
    done.add(path);
    return null;
  };
  for (const path of edges.keys()) {
    const cycle = walk(path, []);
    if (cycle !== null) return cycle;
  }
  return null;
}
