/** Builds the scripts that `member-setup` and `service-setup` print for a root shell. */
import { readFileSync } from 'node:fs';
import { quoteForShell } from './shell-hints.ts';

interface RootScript {
  /** The command that prints it. */
  readonly command: string;
  readonly version: string;
  readonly variables: Readonly<Record<string, string>>;
  /** The shell file that defines `main`. */
  readonly source: URL;
  /** Further function definitions. */
  readonly functions: string;
}

/** The script is one brace group, which a shell reads to its end before it runs any of it. A truncated copy does nothing. */
export function buildRootScript({ command, version, variables, source, functions }: RootScript): string {
  return [
    '#!/bin/sh\n{\n',
    `# Printed by "lockstep ${command}" of Lockstep ${version}. It contains no secrets.\n`,
    ...Object.entries(variables).map(([name, value]) => `${name}='${value.replaceAll("'", `'\\''`)}'\n`),
    `\n${readShellFile(source)}`,
    `\n${readShellFile(new URL('root-script.sh', import.meta.url))}`,
    functions,
    '\nrun_script </dev/null\n}\n',
  ].join('');
}

/** Formats a function whose commands are lists of words. */
export function formatShellFunction(name: string, commands: readonly (readonly string[])[]): string {
  const lines = commands.map((words) => `  ${words.map(quoteForShell).join(' ')}\n`);
  return `\n${name}() {\n${lines.length === 0 ? '  :\n' : lines.join('')}}\n`;
}

function readShellFile(url: URL): string {
  return readFileSync(url, 'utf8').replaceAll('\r\n', '\n');
}
