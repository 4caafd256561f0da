/** Formats `lockstep help`: the overview, the help for one command and the full reference for the manual. */
import { keepTogether, wrap } from '../adapters/console/word-wrap.ts';
import { SCENARIOS } from '../simulator/scenarios.ts';
import {
  MANUAL,
  formatMoreHelpHint,
  OPTIONS,
  formatOtherCommands,
  formatScenarioList,
} from '../messages/cli/manual.ts';

const INDENT = 6;
/** Maximum line width in the manual. */
const MANUAL_WIDTH = 120;

/** Formats the command overview, which is short enough for a small window. */
export function formatCliOverview(width: number): string {
  const names = MANUAL.map(({ usage }) => /^[a-z]+(?: [a-z]+)?(?= )/.exec(usage)?.[0] ?? usage);
  const column = Math.max(...names.map((name) => name.length));
  return [
    'lockstep <command>',
    '',
    ...MANUAL.flatMap(({ brief }, index) => wrapWithPrefix(`  ${(names[index] ?? '').padEnd(column)}  `, brief, width)),
    '',
    ...wrap(formatMoreHelpHint(), width),
    ...formatScenarioNames(width),
    '',
  ].join('\n');
}

/** Formats the help for one command, or returns null if there is no such command. */
export function formatCliCommandHelp(name: string, width: number): string | null {
  const command = MANUAL.find(({ usage }) => usage.split(' ')[0] === name);
  if (command === undefined) return null;
  const { usage, brief, more } = command;
  const options = Object.entries(OPTIONS).filter(([option]) => usage.includes(`[${option}]`));
  const others = MANUAL.filter((other) => other !== command).map((other) => other.usage.split(' ')[0] ?? '');
  return [
    ...wrapWithPrefix(
      'lockstep ',
      usage.replace(/\[.+?\]/g, (option) => keepTogether(option, width)),
      width,
    ),
    '',
    ...wrap(more === undefined ? brief : `${brief} ${more}`, width),
    '',
    ...formatList(options, width),
    ...(name === 'console' ? [...formatScenarioNames(width), ''] : []),
    ...(name === 'rehearsal'
      ? formatList(
          SCENARIOS.map((scenario) => [scenario.name, scenario.summary]),
          width,
        )
      : []),
    ...wrap(formatOtherCommands(others), width),
    '',
  ].join('\n');
}

/** Formats the reference of all commands for the manual. */
export function usageText(): string {
  const all = MANUAL.flatMap(({ usage, brief, more }) => [
    `  ${usage}`,
    ...wrapWithPrefix(' '.repeat(INDENT), more === undefined ? brief : `${brief} ${more}`, MANUAL_WIDTH),
  ]);
  return ['lockstep <command>', '', ...all, '  help [command], --version'].join('\n');
}

/** Lists only the scenario names, because their descriptions would fill a window. */
function formatScenarioNames(width: number): readonly string[] {
  return wrap(formatScenarioList(SCENARIOS.map(({ name }) => name)), width);
}

function formatList(rows: readonly (readonly [string, string])[], width: number): readonly string[] {
  if (rows.length === 0) return [];
  const column = Math.max(...rows.map(([name]) => name.length));
  return [
    ...rows.flatMap(([name, description]) => wrapWithPrefix(`  ${name.padEnd(column)}  `, description, width)),
    '',
  ];
}

/**
 * Wraps `text` with a hanging indent after `prefix`. If that leaves too little room, the text starts on the line below
 * the prefix.
 */
function wrapWithPrefix(prefix: string, text: string, width: number): readonly string[] {
  const isNarrow = width - prefix.length < 30;
  const indent = ' '.repeat(isNarrow ? INDENT : prefix.length);
  const lines = wrap(text, width - indent.length);
  if (isNarrow && prefix.trim() !== '') return [prefix.trimEnd(), ...lines.map((line) => indent + line)];
  return lines.map((line, index) => (index === 0 ? prefix : indent) + line);
}
