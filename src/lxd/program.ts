/**
 * Assembles the member program from the shell files in `member/`. A line `. lib/NAME.sh` at the top level of a file is
 * an include: the included file is placed before it, once. The same files give both forms of the program: the complete
 * `lockstep-member` that is installed on a member, and the short script for one call in `shell` access mode.
 *
 * A file `scripts/NAME.sh` is a script of its own. Including it defines the function `print_NAME_script`.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { sha256 } from '../domain/common/canonical-json.ts';
import type { MemberCall } from '../domain/plan/member-call.ts';
import { formatCallWords, PROGRAM_NAME } from './call.ts';

export const PROGRAM_PATH = `/usr/local/bin/${PROGRAM_NAME}`;

const SOURCE_DIR = new URL('./member/', import.meta.url);
const SCRIPT_DIR = 'scripts/';
const INCLUDE = /^\. ([a-z/-]+\.sh)\n/gm;
const COMMENT_OR_INDENT = /^[ \t]*(?:#.*)?\n|^[ \t]+/gm;
const SYSTEM_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

interface SourceFile {
  /** The path below `member/`. */
  readonly name: string;
  readonly includes: readonly string[];
  /** The text without its includes. */
  readonly text: string;
  /** `text` without comments and indentation. */
  readonly code: string;
}

interface Program {
  readonly steps: readonly string[];
  readonly otherCommands: readonly string[];
  readonly files: ReadonlyMap<string, SourceFile>;
  readonly codeHash: string;
}

let loaded: Program | null = null;

/** Reads all files once, so that replacing the package under a running Lockstep cannot mix two versions. */
function loadProgram(): Program {
  if (loaded !== null) return loaded;
  const names = readdirSync(SOURCE_DIR, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.sh'))
    .sort();
  const files = names.map(readSourceFile);
  const listCommands = (folder: string): readonly string[] =>
    names.filter((name) => name.startsWith(folder)).map((name) => name.slice(folder.length, -'.sh'.length));
  loaded = {
    steps: listCommands('steps/'),
    otherCommands: listCommands('commands/'),
    files: new Map(files.map((file) => [file.name, file])),
    codeHash: sha256(JSON.stringify(files.map(({ name, includes, code }) => [name, includes, code]))),
  };
  return loaded;
}

function readSourceFile(name: string): SourceFile {
  const source = readFileSync(new URL(name, SOURCE_DIR), 'utf8').replaceAll('\r\n', '\n');
  const text = name.startsWith(SCRIPT_DIR) ? embedScript(name, source) : source.replace(INCLUDE, '');
  return { name, includes: [...source.matchAll(INCLUDE)].map(([, path = '']) => path), text, code: minify(text) };
}

/** The interpreter line is printed separately, because it would be removed as a comment. */
function embedScript(name: string, source: string): string {
  const id = name.slice(SCRIPT_DIR.length, -'.sh'.length).replaceAll('-', '_');
  return `print_${id}_script() {\n  echo '#!/bin/sh'\n  cat <<'END_OF_SCRIPT'\n${source}END_OF_SCRIPT\n}\n`;
}

/** Removes comment lines, blank lines and indentation. No string or here-document in `member/` may depend on them. */
function minify(text: string): string {
  return text.replace(COMMENT_OR_INDENT, '');
}

/** Returns the given files and everything that they include, each after its includes. */
function resolveFiles(names: readonly string[]): readonly SourceFile[] {
  const { files } = loadProgram();
  const ordered = new Map<string, SourceFile>();
  const visit = (name: string): void => {
    const file = files.get(name);
    if (file === undefined) throw new Error(`the member program has no file ${name}`);
    if (ordered.has(name)) return;
    file.includes.forEach(visit);
    ordered.set(name, file);
  };
  names.forEach(visit);
  return [...ordered.values()];
}

function getCommandFile(command: string): string {
  return `${loadProgram().steps.includes(command) ? 'steps' : 'commands'}/${command}.sh`;
}

/** Returns the SHA-256 (hex) of the program's code. Comments and indentation do not affect it. */
export function getCodeHash(): string {
  return loadProgram().codeHash;
}

export function listProgramCommands(): readonly string[] {
  const { steps, otherCommands } = loadProgram();
  return [...otherCommands, ...steps];
}

function formatConstants(commands: readonly string[]): string {
  const { steps, otherCommands, codeHash } = loadProgram();
  const select = (names: readonly string[]): string => names.filter((name) => commands.includes(name)).join(' ');
  return `CODE_HASH=${codeHash}\nSTEPS='${select(steps)}'\nOTHER_COMMANDS='${select(otherCommands)}'\n`;
}

/** Builds the script that serves one call in `shell` access mode. It contains only the files that the call needs. */
export function buildCallScript(call: MemberCall): string {
  const words = formatCallWords(call);
  const files = resolveFiles(['core/shell-access.sh', getCommandFile(call.command)]);
  const code = `${formatConstants([call.command])}${files.map((file) => file.code).join('')}main "$@"\n`;
  const { timeout } = call.args;
  // Some shells write a here-document to disk. The probe has no `timeout`, so it also works on a full disk.
  if (timeout === undefined) return `set -- ${words}\n${code}`;
  return `timeout -k 5 ${formatTimeout(timeout)} sh -s -- ${words} <<'LOCKSTEP'\n${code}LOCKSTEP\n`;
}

function formatTimeout(seconds: string): string {
  if (!/^[1-9]\d{0,4}$/.test(seconds)) throw new Error('invalid timeout for the member program');
  return seconds;
}

export interface ProgramOptions {
  /** The Lockstep version, which `lockstep-member --version` prints. */
  readonly version: string;
  /** For a simulated member: its root directory, and the PATH with its fake tools. */
  readonly sandbox?: { readonly root: string; readonly path: string };
}

/**
 * Builds `lockstep-member` as it is installed on a member, with all comments. A shell parses a script as it goes, so the
 * probe comes first, and does not pay for the other commands.
 */
export function buildInstalledProgram({ version, sandbox }: ProgramOptions): string {
  const commands = listProgramCommands();
  const ofProbe = resolveFiles(['core/forced-command.sh', 'core/installed.sh', getCommandFile('probe')]);
  const others = resolveFiles(commands.map(getCommandFile)).filter((file) => !ofProbe.includes(file));
  const root = sandbox?.root ?? '';
  return [
    '#!/bin/sh\n',
    `VERSION=${quote(version)}\n`,
    `PROGRAM=${quote(`${root}${PROGRAM_PATH}`)}\n`,
    `LOCKSTEP_ROOT=${quote(root)} PATH=${quote(sandbox?.path ?? SYSTEM_PATH)} LC_ALL=C\n`,
    'export LOCKSTEP_ROOT PATH LC_ALL\n',
    formatConstants(commands),
    ...ofProbe.map(formatSection),
    '\nif [ "${1:-}" = probe ]; then main "$@"; exit; fi\n',
    ...others.map(formatSection),
    '\nmain "$@"\n',
  ].join('');
}

function formatSection({ name, text }: SourceFile): string {
  return `\n# ---- ${name}\n${text}`;
}

function quote(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`;
}
