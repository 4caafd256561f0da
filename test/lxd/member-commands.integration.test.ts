/**
 * Extracts the external commands from the member program and verifies that they match the list that `doctor` checks.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { buildCall } from '../../src/lxd/call.ts';
import { MEMBER_COMMANDS } from '../../src/lxd/member-commands.ts';
import { buildCallScript, buildInstalledProgram } from '../../src/lxd/program.ts';
import { readShellConstant } from '../support/member/probe.ts';

const SOURCE_DIR = new URL('../../src/lxd/member/', import.meta.url);
/** Every file of the member program, and the script that starts it with a time limit in `shell` access mode. */
const PROGRAM_FILES: readonly string[] = [
  ...readdirSync(SOURCE_DIR, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.sh'))
    .map((name) => readFileSync(new URL(name, SOURCE_DIR), 'utf8')),
  buildCallScript(buildCall('version', { timeout: 1 })),
];

/** The commands that the program calls but `MEMBER_COMMANDS` omits, for the reasons given there. */
const UNLISTED = [
  'apt-cache',
  'apt-config',
  'apt-get',
  'chown',
  'dmsetup',
  'dpkg',
  'dpkg-deb',
  'dpkg-query',
  'find',
  'lvs',
  'lxc',
  'lxd',
  'modinfo',
  'snap',
  'ss',
  'sshd',
  'sudo',
  'systemd-run',
  'unsquashfs',
  'zfs',
  'zpool',
];
const LISTED = MEMBER_COMMANDS.map(({ name }) => name);

/** Shell keywords and builtins that appear in command position. `eval` is left out because no script may use it. */
const SHELL_BUILTIN =
  /^(?:case|esac|fi|for|done|break|continue|return|exit|exec|echo|printf|read|set|unset|shift|trap|umask|export|wait|command|cd|in|true|false|kill|test)$/;
const KEYWORD = '(?:then|do|else|if|elif|while|until)';
/** The words of a command or function that runs the rest of its arguments as a command. */
const WRAPPER = String.raw`(?:(?:capture_part \S+ \S+|print_store_frame \S+|run_storage_tool \S+|timeout (?:-k \S+ )?\S+|env|exec) +)`;
const ASSIGNMENT = String.raw`[A-Za-z_]+=(?:"[^"$]*"|[^\s"$();]*)[ \t]+`;
const COMMAND = new RegExp(
  String.raw`(?:^|[\n;&|(){])\s*(?:${KEYWORD}\s+|!\s+|${ASSIGNMENT})*(${WRAPPER}*)(?!${KEYWORD}\b)([a-z][a-z0-9_-]*)(?=[\s;)"&|]|$)`,
  'g',
);

function listFunctions(script: string): readonly string[] {
  return [...script.matchAll(/^\s*([a-z0-9_]+)\(\) /gm)].map(([, name = '']) => name);
}

/**
 * Removes comments and replaces quoted text with Q. The commands that a double-quoted string substitutes are kept, in
 * parentheses.
 */
function stripQuotes(script: string): string {
  const open: string[] = [];
  let result = '';
  for (let at = 0; at < script.length; at += 1) {
    const char = script.charAt(at);
    const isQuoted = open.at(-1) === '"';
    if (char === '\\') {
      at += 1;
      if (!isQuoted && script[at] !== '\n') result += 'Q';
    } else if (char === '"') {
      if (isQuoted) open.pop();
      else open.push('"');
      if (!isQuoted) result += 'Q';
    } else if (script.startsWith('$(', at)) {
      open.push('(');
      result += '$(';
      at += 1;
    } else if (isQuoted) continue;
    else if (char === "'" || (char === '#' && /^\s?$/.test(script.charAt(at - 1)))) {
      at = char === '#' ? script.indexOf('\n', at) - 1 : script.indexOf("'", at + 1);
      if (at < 0) throw new Error('unterminated quote or comment');
      if (char === "'") result += 'Q';
    } else {
      if (char === '(') open.push('(');
      if (char === ')') open.pop();
      result += char;
    }
  }
  if (open.length > 0) throw new Error(`unterminated ${open.join('')}`);
  return result;
}

/** Strips everything but commands and their arguments. */
function stripNonCommands(script: string): string {
  const withoutExpansions = script
    .replace(/<<(?!'LOCKSTEP')'?([A-Z]+)'?( &)?\n[\s\S]*?\n\1\n/g, '\n')
    .replace(/\$\{(?:[^{}]|\$\{[^{}]*\})*\}/g, 'V');
  return stripQuotes(withoutExpansions)
    .replace(/\$\(\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)\)/g, (sum) =>
      (sum.slice(3).match(/\$\([^()]*\)/g) ?? ['N']).join(''),
    )
    .replace(/(\bcase [^\n]*? in|;;)(\s+)(?!esac\b)[^\s()]+(?: +[^\s()]+)*\)/g, '$1$2;');
}

function listCommands(script: string): readonly string[] {
  return [...stripNonCommands(script).matchAll(COMMAND)].flatMap(([, before = '', word = '']) => [
    ...(before.match(/\b(?:timeout|env)\b/g) ?? []),
    word,
  ]);
}

/** Returns the sorted names that the scripts call and that are neither builtins nor their own functions. */
function listExternalCommands(scripts: readonly string[]): readonly string[] {
  // A function that wraps the command of its own name still needs that command.
  const isWrapper = (name: string): boolean => scripts.some((script) => script.includes(`command ${name} `));
  const functions = new Set(scripts.flatMap(listFunctions).filter((name) => !isWrapper(name)));
  const called = scripts.flatMap(listCommands).filter((word) => !functions.has(word) && !SHELL_BUILTIN.test(word));
  return [...new Set(called)].sort();
}

test('lists exactly the commands that the member program calls', () => {
  // Some functions are defined only when the program is assembled.
  const assembled = listFunctions(buildInstalledProgram({ version: '1' })).filter((name) => name.endsWith('_script'));
  const called = listExternalCommands(PROGRAM_FILES).filter((name) => ![...UNLISTED, ...assembled].includes(name));
  expect(called).toEqual([...LISTED].sort());
});

test('lists the same commands that the probe looks for', () => {
  expect(readShellConstant('EXPECTED_COMMANDS').split(/\s+/)).toEqual(LISTED);
});

test.each([
  ['plain', 'perl -e 1\n'],
  ['after a pipe', 'cat x | perl\n'],
  ['in a substitution', 'x="$(perl -e "$y")"\n'],
  ['in arithmetic', 'x=$(($(perl -e 1) + 1))\n'],
  ['under timeout', 'timeout -k 1 5 perl x\n'],
  ['on a continuation line', 'timeout -k 1 5 \\\n  perl x\n'],
  ['after exec', 'A=b exec perl x\n'],
  ['in a branch', 'if [ -n "$ROOT" ]; then perl "$1"; fi\n'],
  ['in a case', 'case $1 in\n  a | b) perl ;;\nesac\n'],
  ['after a comment with an apostrophe', "# It's here.\nperl # That's all.\n"],
  ['as a part of the probe', 'capture_part files 4 perl x &\n'],
])('detects a new command: %s', (_, script) => {
  expect(listCommands(script)).toContain('perl');
});

test.each([
  ['a comment', '# run it; perl\n'],
  ['a string', 'echo "a; perl \\"x\\"" \'\nperl\'\n'],
  ['a case pattern', 'case $1 in\n  sed | perl) : ;;\n  awk) : ;;\nesac\n'],
  ['a continued argument list', 'echo a \\\n  perl\n'],
])('ignores a name in %s', (_, script) => {
  expect(listExternalCommands([script])).toEqual([]);
});
