/**
 * The rules of direction: who may import whom, which SDK lives in which folder, and where time, randomness and the environment
 * may be touched. Reads the sources as text; a rule that saw no file fails, so that a renamed folder can't switch a rule off.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { proseIn } from './support/prose.ts';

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

/** `src/adapters/ssh/x.ts` → `adapters/ssh`; `src/domain/a/b.ts` → `domain`; `commands/x.ts` → `commands`; `src/cli.ts` → `cli`. */
function roomOf(path: string): string {
  const parts = path.split('/');
  if (parts[0] === 'commands') return 'commands';
  if (parts[1] === 'adapters') return `adapters/${parts[2] ?? ''}`;
  if (parts.length === 2) return (parts[1] ?? '').replace(/\.ts$/, '');
  return parts[1] ?? '';
}

function importedRooms(file: SourceFile): readonly { readonly room: string; readonly path: string }[] {
  return file.imports
    .filter((name) => name.startsWith('.'))
    .map((name) => {
      const path = relative(ROOT, resolve(ROOT, dirname(file.path), name));
      return { room: roomOf(path), path };
    });
}

/** The table of the design, row by row. A room that is missing here is refused. */
const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  domain: ['domain'],
  lxd: ['lxd', 'domain', 'messages'],
  ports: ['ports', 'domain', 'chat'],
  messages: ['messages', 'domain'],
  chat: ['chat', 'domain', 'messages'],
  report: ['report', 'domain', 'messages'],
  probe: ['probe', 'domain', 'lxd', 'ports', 'messages'],
  engine: ['engine', 'domain', 'lxd', 'ports', 'probe', 'messages'],
  outbox: ['outbox', 'domain', 'ports', 'messages'],
  app: ['app', 'domain', 'lxd', 'ports', 'probe', 'engine', 'chat', 'report', 'messages'],
  commands: ['commands', 'app', 'chat', 'domain'],
  simulator: ['simulator', 'ports', 'domain', 'lxd', 'adapters/sqlite'],
  config: ['config', 'domain', 'messages'],
};

/** The rooms of `app`: each knows only those before it. */
const APP_ROOMS = [
  'context',
  'parser',
  'status',
  'incident',
  'staging',
  'run',
  'upgrade',
  'timeline',
  'watch',
  'inbound',
];

const ADAPTERS_MAY = ['ports', 'domain', 'lxd', 'chat', 'app', 'messages'];
/** What the chat platforms share. */
const KIT = 'adapters/chat-common';
const KIT_FOR = ['adapters/slack', 'adapters/discord'];
const COMPOSITION = ['bootstrap', 'cli'];

function allowedFor(room: string): readonly string[] | 'everything' {
  if (COMPOSITION.includes(room)) return 'everything';
  if (room.startsWith('adapters/')) return [...ADAPTERS_MAY, room, ...(KIT_FOR.includes(room) ? [KIT] : [])];
  return MAY_IMPORT[room] ?? [];
}

/** SDK → the folders that may import it. */
const SDK_ROOMS: Readonly<Record<string, readonly string[]>> = {
  '@slack/': ['adapters/slack'],
  'discord.js': ['adapters/discord'],
  'node-ssh': ['adapters/ssh'],
  ssh2: ['adapters/ssh', 'simulator'],
  'better-sqlite3': ['adapters/sqlite'],
  pino: ['adapters/system'],
  yaml: ['config'],
  'prom-client': ['adapters/metrics'],
  '@resvg/': ['adapters/image'],
  'dejavu-fonts-ttf': ['adapters/image'],
};

const NONDETERMINISM =
  /\bDate\.now\b|\bnew Date\(\s*\)|\bperformance\.now\b|\bsetTimeout\b|\bsetInterval\b|\bsetImmediate\b|\bAbortSignal\.timeout\b|\brandomUUID\b|\brandomBytes\b|\bMath\.random\b|\bprocess\.hrtime\b/;

/** Sentences are made in `src/messages` and nowhere else. Text that nobody reads as one, by file or folder, and why it is there. */
const NO_SENTENCES: Readonly<Record<string, string>> = {
  'src/messages/': 'they are made here',
  'src/lxd/probe/': 'what the shell of a member runs',
  'src/lxd/shell/': 'what the shell of a member runs',
  'src/lxd/steps/': 'what the shell of a member runs',
  'src/lxd/staging.ts': 'what the shell of a member runs',
  'src/lxd/sessions.ts': 'what the shell of a member runs',
  'src/lxd/member-commands.ts': 'names of commands',
  'src/lxd/parse/sudo.ts': 'what sudo says',
  'src/domain/diagnosis/contradictions.ts': 'a line of the log of LXD',
  'src/domain/time/parse-time.ts': 'a regular expression',
  'src/adapters/metrics/registry.ts': 'the help of a metric, beside its name',
  'src/adapters/ssh/connection.ts': 'what ssh2 says of a failure',
  'src/adapters/ssh/host-keys.ts': 'what ssh2 says of a failure',
  'src/adapters/ssh/run-command.ts': 'what ssh2 says of a failure',
  'src/adapters/discord/permissions.ts': 'what Discord calls its permissions',
  'src/report/html-page.ts': 'a style sheet and a script',
  'src/report/schema.ts': 'the published JSON Schema, each description beside its field',
  'src/simulator/': 'it imitates what LXD and snapd say',
};

describe('rules of direction', () => {
  test('every file of src and commands was read', () => {
    expect(SOURCES.length).toBeGreaterThan(30);
    for (const room of Object.keys(MAY_IMPORT)) {
      if (room === 'report' && !SOURCES.some((file) => roomOf(file.path) === 'report')) continue;
      expect(SOURCES.filter((file) => roomOf(file.path) === room).length, room).toBeGreaterThan(0);
    }
    expect(SOURCES.flatMap((file) => file.imports).length).toBeGreaterThan(SOURCES.length);
  });

  test('every relative import leads to a file, in tests too, which nobody type-checks', () => {
    const files = [...SOURCES, ...listSources('test').map(readSource)];
    // A text for another process stands in some tests: it is read from the root.
    const leads = (from: string, name: string): boolean =>
      existsSync(resolve(ROOT, dirname(from), name)) || existsSync(resolve(ROOT, name));
    const lost = files.flatMap(({ path, imports }) =>
      imports.filter((name) => name.startsWith('.') && !leads(path, name)).map((name) => `${path} imports ${name}`),
    );
    expect(lost).toEqual([]);
  });

  test('each room imports only from the rooms that it may', () => {
    const wrong = SOURCES.flatMap((file) => {
      const allowed = allowedFor(roomOf(file.path));
      if (allowed === 'everything') return [];
      return importedRooms(file)
        .filter(({ room }) => !allowed.includes(room))
        .map(({ path }) => `${file.path} imports ${path}`);
    });
    expect(wrong).toEqual([]);
  });

  test('a room of the app knows only those before it', () => {
    const appRoomOf = (path: string): number => APP_ROOMS.indexOf(/^src\/app\/([a-z]+)\//.exec(path)?.[1] ?? '');
    const files = SOURCES.filter((file) => roomOf(file.path) === 'app');
    expect(files.filter(({ path }) => appRoomOf(path) === -1).map(({ path }) => path)).toEqual([]);
    const wrong = files.flatMap((file) =>
      importedRooms(file)
        .filter(({ room, path }) => room === 'app' && appRoomOf(path) > appRoomOf(file.path))
        .map(({ path }) => `${file.path} imports ${path}`),
    );
    expect(wrong).toEqual([]);
  });

  test('ports see types of the message model only', () => {
    const wrong = SOURCES.filter((file) => roomOf(file.path) === 'ports').flatMap((file) =>
      importedRooms(file)
        .filter(({ room, path }) => room === 'chat' && path !== 'src/chat/message.ts')
        .map(({ path }) => `${file.path} imports ${path}`),
    );
    expect(wrong).toEqual([]);
  });

  test('a rehearsal shares neither diagnosis, planner nor parsers with what it tests', () => {
    const wrong = SOURCES.filter((file) => roomOf(file.path) === 'simulator').flatMap((file) =>
      importedRooms(file)
        .filter(({ path }) => /src\/(domain\/(diagnosis|planner|strategies)|lxd\/parse)\b/.test(path))
        .map(({ path }) => `${file.path} imports ${path}`),
    );
    expect(wrong).toEqual([]);
  });

  test('each SDK is imported in one folder', () => {
    const wrong = SOURCES.flatMap((file) =>
      file.imports.flatMap((name) => {
        const sdk = Object.keys(SDK_ROOMS).find((key) =>
          key.endsWith('/') ? name.startsWith(key) : name === key || name.startsWith(`${key}/`),
        );
        if (sdk === undefined || SDK_ROOMS[sdk]?.includes(roomOf(file.path))) return [];
        return [`${file.path} imports ${name}`];
      }),
    );
    expect(wrong).toEqual([]);
  });

  test('domain knows no node module but crypto', () => {
    const wrong = SOURCES.filter((file) => roomOf(file.path) === 'domain').flatMap((file) =>
      file.imports
        .filter((name) => !name.startsWith('.') && name !== 'node:crypto')
        .map((name) => `${file.path} imports ${name}`),
    );
    expect(wrong).toEqual([]);
  });

  test('sentences are made in words alone', () => {
    const files = SOURCES.filter(({ path }) => path.startsWith('src/')).map(({ path }) => {
      const prose = proseIn(readFileSync(join(ROOT, path), 'utf8'));
      return { path, prose };
    });
    const isIn = (path: string, places: readonly string[]): boolean => places.some((place) => path.startsWith(place));
    const known = Object.keys(NO_SENTENCES);
    const wrong = files.filter(({ path }) => !isIn(path, known));
    expect(wrong.flatMap(({ path, prose }) => prose.map((text) => `${path}: ${text}`))).toEqual([]);
    // An exception that nothing needs any more goes.
    const needed = files.filter(({ prose }) => prose.length > 0);
    expect(known.filter((place) => !needed.some(({ path }) => path.startsWith(place)))).toEqual([]);
  });

  test('the admission check is the only way into running, and the only source of a lease', () => {
    const using = (pattern: RegExp) =>
      SOURCES.filter(({ text }) => pattern.test(text))
        .map(({ path }) => path)
        .toSorted();
    expect(using(/\bto: 'running'/)).toEqual(['src/engine/journal.ts']);
    expect(using(/\.enterRunning\(/)).toEqual(['src/engine/admission/admit.ts']);
    expect(using(/\b(?:acquireLease|grantLease)\b/)).toEqual([
      'src/engine/admission/admit.ts',
      'src/engine/lease/run-lease.ts',
    ]);
    expect(using(/\bleaseClient\.acquire\(|\blease\.until = /)).toEqual(['src/engine/lease/run-lease.ts']);
    // `recordIntent` refuses without a lease, and `step.ts` sends nothing without it.
    expect(using(/\bsendStep\(/)).toEqual(['src/engine/execution/execute-step.ts', 'src/engine/send.ts']);
    expect(using(/\bsendCleanup\(/)).toEqual(['src/engine/completion/clean-up.ts', 'src/engine/send.ts']);
  });

  test('domain is synchronous', () => {
    const wrong = SOURCES.filter(
      (file) =>
        roomOf(file.path) === 'domain' &&
        /\basync\s+function|\basync\s*\(|\bPromise\s*[<.(]|\bawait\s+[a-z]+[.(]/.test(file.text),
    );
    expect(wrong.map((file) => file.path)).toEqual([]);
  });

  test('the environment is read in config alone', () => {
    const wrong = SOURCES.filter((file) => roomOf(file.path) !== 'config' && /\bprocess\.env\b/.test(file.text));
    expect(wrong.map((file) => file.path)).toEqual([]);
  });

  test('clock, randomness and timers come from the ports', () => {
    const free = (room: string): boolean =>
      room.startsWith('adapters/') || room === 'simulator' || COMPOSITION.includes(room);
    const wrong = SOURCES.filter((file) => !free(roomOf(file.path)) && NONDETERMINISM.test(file.text));
    expect(wrong.map((file) => file.path)).toEqual([]);
  });

  test('only cli imports main', () => {
    const wrong = SOURCES.filter(
      (file) => roomOf(file.path) !== 'cli' && importedRooms(file).some(({ path }) => path === 'src/bootstrap.ts'),
    );
    expect(wrong.map((file) => file.path)).toEqual([]);
  });

  test('there are no cycles, types included', () => {
    expect(findCycle()).toBeNull();
  });
});

function findCycle(): readonly string[] | null {
  const edges = new Map(SOURCES.map((file) => [file.path, importedRooms(file).map(({ path }) => path)]));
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
