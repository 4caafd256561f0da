/** Generates docs/lockstep.1 from the manual of the command line. `npm run readme` writes it. */
import { ALL_COMMANDS } from '../../../src/cli/help/service-syntax.ts';
import { formatOption, GLOBAL_OPTIONS, parseSyntax } from '../../../src/cli/help/command-syntax.ts';
import type { CommandSyntax } from '../../../src/cli/help/command-syntax.ts';
import { GLOBAL_USAGE, HELP_ENTRY, MAN_PAGE, VERSION_BRIEF } from '../../../src/messages/cli/manual.ts';

/** Escapes the characters that roff would interpret or replace with typographic ones (groff_man_style(7)). */
function escape(text: string): string {
  return text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replaceAll("'", '\\(aq')
    .replaceAll('"', '\\(dq')
    .replaceAll('~', '\\(ti')
    .replace(/^\./, '\\&.');
}

/** Sets literal words in bold and placeholders in italics, and keeps each bracketed part on one line. */
function formatSyntax(syntax: string): string {
  return syntax
    .replaceAll(/[^\s[\]|]+/g, (word) => `\\f${/^[A-Z]/.test(word) ? 'I' : 'B'}${escape(word)}\\fR`)
    .replaceAll(/\[.*?\]/g, (part) => part.replaceAll(' ', '\\ '));
}

function formatItem(term: string, description: string): readonly string[] {
  return ['.TP', term, escape(description)];
}

function formatList(rows: readonly (readonly [string, string])[]): readonly string[] {
  return rows.flatMap(([term, description]) => formatItem(`\\fB${escape(term)}\\fR`, description));
}

function formatCommand({ spelling, usage, description, options }: CommandSyntax): readonly string[] {
  const own = options.filter(({ help }) => !GLOBAL_OPTIONS.some((global) => global.help === help));
  const items = own.flatMap((option) => formatItem(formatSyntax(formatOption(option)), option.help));
  return [
    ...formatItem(formatSyntax(`${spelling} ${usage}`), description),
    ...(items.length === 0 ? [] : ['.RS', ...items, '.RE']),
  ];
}

export function formatManPage(): string {
  return [
    '.\\" Generated from src/messages/cli/manual.ts by "npm run readme".',
    '.TH LOCKSTEP 1 "" "Lockstep" "Lockstep Manual"',
    '.nh',
    '.ad l',
    '.SH NAME',
    `lockstep \\- ${escape(MAN_PAGE.purpose)}`,
    '.SH SYNOPSIS',
    formatSyntax(`lockstep ${GLOBAL_USAGE} COMMAND [ARGUMENT...]`),
    '.SH DESCRIPTION',
    MAN_PAGE.description.map(escape).join('\n.PP\n'),
    '.SH OPTIONS',
    escape(MAN_PAGE.globalOptions),
    ...GLOBAL_OPTIONS.flatMap((option) => formatItem(formatSyntax(formatOption(option)), option.help)),
    '.SH COMMANDS',
    ...[...ALL_COMMANDS, parseSyntax('help', HELP_ENTRY)].flatMap(formatCommand),
    ...formatList([['--version', VERSION_BRIEF]]),
    '.SH EXIT STATUS',
    ...formatList(MAN_PAGE.exitStatus),
    '.SH ENVIRONMENT',
    ...formatList(MAN_PAGE.environment),
    '.SH FILES',
    ...formatList(MAN_PAGE.files),
    '.SH EXAMPLES',
    ...formatList(MAN_PAGE.examples),
    '.SH SEE ALSO',
    escape(MAN_PAGE.seeAlso),
    '',
  ].join('\n');
}
