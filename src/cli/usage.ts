/** The texts of `lockstep help`: every command in a line, one command in full, and all of them for the manual. */
import { unbroken, wrap } from '../adapters/console/columns.ts';
import { SCENARIOS } from '../simulator/scenarios.ts';
import { MANUAL, moreHelpWords, OPTIONS, otherCommandsWords, scenariosWords } from '../messages/cli/manual.ts';

const INDENT = 6;
/** No line of the manual is wider. */
const MANUAL_WIDTH = 120;

/** Short enough for a small window. */
export function overview(width: number): string {
  const names = MANUAL.map(({ usage }) => /^[a-z]+(?: [a-z]+)?(?= )/.exec(usage)?.[0] ?? usage);
  const column = Math.max(...names.map((name) => name.length));
  return [
    'lockstep <command>',
    '',
    ...MANUAL.flatMap(({ brief }, index) => hanging(`  ${(names[index] ?? '').padEnd(column)}  `, brief, width)),
    '',
    ...wrap(moreHelpWords(), width),
    ...scenarioNames(width),
    '',
  ].join('\n');
}

/** Null for what is no command. */
export function commandUsage(name: string, width: number): string | null {
  const command = MANUAL.find(({ usage }) => usage.split(' ')[0] === name);
  if (command === undefined) return null;
  const { usage, brief, more } = command;
  const options = Object.entries(OPTIONS).filter(([option]) => usage.includes(`[${option}]`));
  const others = MANUAL.filter((other) => other !== command).map((other) => other.usage.split(' ')[0] ?? '');
  return [
    ...hanging(
      'lockstep ',
      usage.replace(/\[.+?\]/g, (option) => unbroken(option, width)),
      width,
    ),
    '',
    ...wrap(more === undefined ? brief : `${brief} ${more}`, width),
    '',
    ...listed(options, width),
    ...(name === 'console' ? [...scenarioNames(width), ''] : []),
    ...(name === 'rehearsal'
      ? listed(
          SCENARIOS.map((scenario) => [scenario.name, scenario.summary]),
          width,
        )
      : []),
    ...wrap(otherCommandsWords(others), width),
    '',
  ].join('\n');
}

/** All of it, for the manual. */
export function usageText(): string {
  const all = MANUAL.flatMap(({ usage, brief, more }) => [
    `  ${usage}`,
    ...hanging(' '.repeat(INDENT), more === undefined ? brief : `${brief} ${more}`, MANUAL_WIDTH),
  ]);
  return ['lockstep <command>', '', ...all, '  help [command], --version'].join('\n');
}

/** What each is takes a window of its own. */
function scenarioNames(width: number): readonly string[] {
  return wrap(scenariosWords(SCENARIOS.map(({ name }) => name)), width);
}

function listed(rows: readonly (readonly [string, string])[], width: number): readonly string[] {
  if (rows.length === 0) return [];
  const column = Math.max(...rows.map(([name]) => name.length));
  return [...rows.flatMap(([name, says]) => hanging(`  ${name.padEnd(column)}  `, says, width)), ''];
}

/** What comes after the first line stands below its text, or below the name where that leaves too little room. */
function hanging(before: string, text: string, width: number): readonly string[] {
  const isNarrow = width - before.length < 30;
  const indent = ' '.repeat(isNarrow ? INDENT : before.length);
  const lines = wrap(text, width - indent.length);
  if (isNarrow && before.trim() !== '') return [before.trimEnd(), ...lines.map((line) => indent + line)];
  return lines.map((line, index) => (index === 0 ? before : indent) + line);
}
